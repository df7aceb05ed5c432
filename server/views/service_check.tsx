/** @jsxImportSource hono/jsx */

import { serviceAnnotations } from "#core/config/mod.ts";
import type { EgressNode, ServiceDetail, ServiceTry } from "#core/report/mod.ts";
import { egressText } from "../explanation.ts";
import { annotate } from "../ports.ts";
import { HiddenFields, RequestId } from "./actions/change_button.tsx";
import { postTo } from "./hx.ts";
import { Age, Mark, Sentence, type Tone } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { may, now, t, words } from "./reader.ts";

/** A step that fails may be a policy that admits only clients. If it is a fault, the state says so. */
const tones: Record<ServiceTry["verdict"], Tone> = { passed: "good", failed: "warning", skipped: "idle" };

/** Repeats the delivery check. That changes nothing, so it has no preview. */
export function CheckButton({ service: { namespace, name, tries = [] } }: { service: ServiceDetail }) {
  const target = { kind: "Service", namespace, name } as const;
  if (!tries.some(({ why }) => why.code !== "proof.safe-mode") || !may("patch", target)) return null;
  const change = annotate(target, { [serviceAnnotations.probe.name]: new Date(now()).toISOString() });
  return (
    <form class="inline" {...postTo("/apply")}>
      <HiddenFields fields={{ change: JSON.stringify(change), done: "probe" }} />
      <RequestId />
      <button type="submit">{t("check.now")}</button>
    </form>
  );
}

/** The steps of the last delivery check. */
export function ServiceCheck({ tries = [], isFolded }: Pick<ServiceDetail, "tries"> & { isFolded: boolean }) {
  return (
    <ListTable<ServiceTry>
      section="check"
      isFolded={isFolded}
      caption={t("check.title")}
      rows={tries}
      columns={[
        column.state(t("check.result"), 11, ({ verdict }) => (
          <Mark tone={tones[verdict]} word={t(`check.${verdict}`)} />
        )),
        column.long(t("check.step"), "rest", ({ why }) => <Sentence text={words.reason(why)} />),
        column.number(t("column.age"), 8, ({ at }) => <Age at={at} />),
      ]}
    />
  );
}

const egressTones: Record<EgressNode["result"], Tone> = {
  answered: "good",
  unproven: "idle",
  unreported: "idle",
  failed: "warning",
};

export function ServiceEgress({ egress }: Pick<ServiceDetail, "egress">) {
  if (!egress) return null;
  return (
    <ListTable<EgressNode>
      section="egress"
      isFolded
      caption={t("egress.title")}
      rows={egress.nodes}
      empty={
        <p>
          <Sentence text={egress.why ? words.reason(egress.why) : t("egress.noPods")} />
        </p>
      }
      columns={[
        column.state(t("check.result"), 11, ({ result }) => (
          <Mark tone={egressTones[result]} word={t(`egress.${result}`)} />
        )),
        column.text(t("column.node"), 12, ({ node }) => node),
        column.address(t("egress.source"), 15, ({ address }) => address),
        column.long(t("egress.details"), "rest", (row) => egressText(row, words) || "–"),
      ]}
    />
  );
}
