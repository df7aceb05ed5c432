/** @jsxImportSource hono/jsx */

import type { MembershipSummary } from "#core/report/mod.ts";
import { Mark } from "./parts/mark.tsx";
import { t, words } from "./reader.ts";

/** How the speakers watch each other: whether failures are detected at once, and whether the extras are in force. */
export function Membership({ summary }: { summary: MembershipSummary }) {
  const { extras, ringBlocked, takeover } = summary;
  const [first] = ringBlocked;
  return (
    <section aria-labelledby="membership-title">
      <h2 id="membership-title">{t("membership.title")}</h2>
      <div class="calm">
        <p>
          <Mark
            tone={first === undefined ? "good" : "warning"}
            word={`${t(first === undefined ? "membership.well" : "severity.warning")}:`}
          />{" "}
          {first === undefined
            ? t("membership.calm")
            : t("membership.blocked", { count: ringBlocked.length, port: String(first.port) })}
        </p>
        {first === undefined ? null : <p class="muted">{ringBlocked.map(({ node }) => node).join(", ")}</p>}
        {takeover === undefined ? null : (
          <p>
            <Mark
              tone={takeover.why.code === "takeover.kept" ? "good" : "info"}
              word={t(takeover.delayMs > 0 ? "membership.delayed" : "membership.atOnce", {
                seconds: takeover.delayMs / 1_000,
              })}
            />{" "}
            {words.reason(takeover.why)}.
          </p>
        )}
        <p>
          <Mark
            tone={extras.inForce ? "good" : "info"}
            word={`${t(extras.inForce ? "membership.well" : "severity.info")}:`}
          />{" "}
          {extras.inForce
            ? t("membership.extrasOn")
            : t("membership.extrasOff", { count: extras.silent.length })}
        </p>
        {extras.inForce ? null : <p class="muted">{extras.silent.join(", ")}</p>}
      </div>
    </section>
  );
}
