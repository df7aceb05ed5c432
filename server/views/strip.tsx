/** @jsxImportSource hono/jsx */

import type { Contact, LeadershipView, Overview } from "#core/report/mod.ts";
import { downCount, topics } from "#core/report/shapes/mod.ts";
import { utcText } from "../i18n/mod.ts";
import { region } from "./hx.ts";
import { Age, Mark, type Tone } from "./parts/inline.tsx";
import { t } from "./reader.ts";

/** The same on every page: what needs attention, how many Services are down, and whether the page is live. */
export function Strip({ overview }: { overview: Overview }) {
  const { services, problems, leadership } = overview;
  const alarms = problems.filter((item) => item.severity !== "info");
  const tone: Tone =
    alarms.find(({ severity }) => severity === "critical")?.severity ?? alarms[0]?.severity ?? "good";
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

/** Shown on every page while the API server is away, because the data is old. Otherwise an empty placeholder. */
export function CachedBanner({ contact: { cachedSince } }: { contact: Contact }) {
  const place = region("cached", "/cached", topics, 1_000);
  if (cachedSince === undefined) return <div {...place} />;
  const since = utcText(cachedSince);
  return (
    <div {...place} class="banner" role="status">
      <Mark tone="critical" word={t("cached.since", { since })} />
      <span class="number">
        <Age at={cachedSince} />
      </span>
      <span>{t("cached.meaning")}</span>
    </div>
  );
}

/** Shown on every page of a replica that is not simply the leader, because another one acts. */
export function LeadershipMark({ leadership }: { leadership: LeadershipView }) {
  const { role, leader, problem } = leadership;
  if (role === "leader" || role === "sole") return null;
  const isLed =
    role === "shadow" || (role === "standby" && leader !== undefined && !isReclaimingLease(leadership));
  return (
    <span id="leadership" title={problem}>
      <Mark tone={isLed ? "info" : "warning"} word={t(wordOf(leadership), { leader: leader ?? "" })} />
    </span>
  );
}

/** The replica waits for the Lease of its own previous run, so it is not a standby. */
function isReclaimingLease({ role, leader, self, isOnly }: LeadershipView): boolean {
  return role === "standby" && (isOnly === true || leader === self);
}

function wordOf(leadership: LeadershipView) {
  const { role, leader } = leadership;
  if (isReclaimingLease(leadership)) return "leadership.taking";
  if (role === "alone") return "leadership.alone";
  if (role === "waiting") return "leadership.unknown";
  if (role === "shadow") return "leadership.shadow";
  return leader === undefined ? "leadership.nobody" : "leadership.standby";
}

/** Shown on the overview unless this controller is simply the leader. */
export function LeadershipLine({ leadership }: { leadership: LeadershipView }) {
  const { role, self, leader = "", problem } = leadership;
  if (role === "sole" || role === "leader") return null;
  const sentence = {
    standby: leader === "" ? "leadership.isWithoutLeader" : "leadership.isStandby",
    alone: "leadership.isAlone",
    waiting: "leadership.isWaiting",
    shadow: "leadership.isShadow",
  } as const;
  return (
    <p class="muted" id="leadership-line">
      {t(isReclaimingLease(leadership) ? "leadership.isTaking" : sentence[role], { self, leader })}
      {problem === undefined ? null : <> {problem}</>}
    </p>
  );
}
