/** @jsxImportSource hono/jsx */
/** What the page about safe mode and its preview both show. */

import type { JSX } from "hono/jsx/jsx-runtime";
import { safeModeName } from "#core/cluster/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { Code, Section } from "../parts/blocks.tsx";
import { ownNamespace, t } from "../reader.ts";

/** The command that has the same effect as the console's button. */
export function SafeModeCommand({ isOn }: { isOn: boolean }): JSX.Element {
  return (
    <Code
      text={shell`kubectl ${isOn ? "create" : "delete"} configmap ${safeModeName} -n ${ownNamespace()}`}
    />
  );
}

const turnedOff = ["checks", "cordons", "failover", "forwarding", "pods"] as const;
const staying = ["metallb", "features", "annotations"] as const;

export function SafeModeScope(): JSX.Element {
  return (
    <div class="columns">
      <Section name="turned-off" title={t("safeMode.off.title")}>
        <ul class="calm sentences">
          {turnedOff.map((what) => (
            <li>{t(`safeMode.off.${what}`)}</li>
          ))}
        </ul>
      </Section>
      <Section name="staying" title={t("safeMode.stays.title")}>
        <ul class="calm sentences">
          {staying.map((what) => (
            <li>{t(`safeMode.stays.${what}`)}</li>
          ))}
        </ul>
      </Section>
    </div>
  );
}
