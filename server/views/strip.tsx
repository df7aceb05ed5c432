/** @jsxImportSource hono/jsx */

import type { Overview } from "#core/report/mod.ts";
import { downCount } from "#core/report/shapes/mod.ts";
import { topics } from "../topics.ts";
import { region } from "./hx.ts";
import { LeadershipMark } from "./leadership.tsx";
import { Mark, type Tone } from "./parts/mark.tsx";
import { t } from "./reader.ts";

/** The same on every page: what needs attention, how many Services are down, and whether the page is live. */
export function Strip({ overview }: { overview: Overview }) {
  const { services, problems, leadership } = overview;
  const alarms = problems.filter((item) => item.severity !== "info");
  const tone: Tone = alarms.length === 0 ? "good" : alarms.some(isCritical) ? "critical" : "warning";
  const alarm = alarms.length === 0 ? t("strip.calm") : t("strip.attention", { count: alarms.length });
  return (
    <div class="strip" {...region("strip", "/strip", topics, 1_000)} data-alarm={alarm}>
      <a href="/">
        <Mark tone={tone} word={alarm} />
      </a>
      <a href="/services" class="number">
        {t("strip.services", { down: downCount(services), total: services.total })}
      </a>
      {leadership === undefined ? null : <LeadershipMark leadership={leadership} />}
      <span
        id="stream"
        hx-morph-skip
        class="mark"
        data-tone="idle"
        data-on={t("stream.live")}
        data-off={t("stream.waiting")}
        data-stale={t("stream.stale", { time: "{time}" })}
      >
        <i aria-hidden="true" />
        <span>{t("stream.static")}</span>
      </span>
    </div>
  );
}

function isCritical(item: { severity: string }): boolean {
  return item.severity === "critical";
}
