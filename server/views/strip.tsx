/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { Contact, LeadershipView, Overview } from "#core/report/mod.ts";
import { downCount, topics } from "#core/report/shapes/mod.ts";
import { utcText } from "../i18n/mod.ts";
import { region } from "./hx.ts";
import { Age, Mark, type Tone } from "./parts/inline.tsx";
import { safeModePath } from "./paths.ts";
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
      <span id="stream" hx-morph-skip class="mark" data-tone="idle">
        <i aria-hidden="true" />
        <span>{t("stream.static")}</span>
      </span>
    </div>
  );
}

/** The banners above every page. They share one region, which is usually empty, so that one request refreshes them all. */
export function Banners({ contact: { cachedSince }, isSafeMode }: { contact: Contact; isSafeMode: boolean }) {
  return (
    <div {...region("cached", "/cached", topics, 1_000)}>
      {cachedSince === undefined ? null : <CachedBanner cachedSince={cachedSince} />}
      {isSafeMode ? <SafeModeBanner /> : null}
    </div>
  );
}

function SafeModeBanner() {
  return (
    <div class="banner" role="status">
      <Mark tone="info" word={<a href={safeModePath}>{t("safeMode.isOn")}</a>} />
      <span>{t("safeMode.meaning")}</span>
    </div>
  );
}

/** While the API server is away, the data is old. */
function CachedBanner({ cachedSince }: { cachedSince: Instant }) {
  return (
    <div class="banner" role="status">
      <Mark tone="critical" word={t("cached.since", { since: utcText(cachedSince) })} />
      <span class="number">
        <Age at={cachedSince} />
      </span>
      <span>{t("cached.meaning")}</span>
    </div>
  );
}

/** Shown on every page while leader election is not in its usual state. */
export function LeadershipMark({ leadership }: { leadership: LeadershipView }) {
  const notice = noticeOf(leadership);
  if (!notice) return null;
  return (
    <span id="leadership" title={leadership.problem}>
      <Mark tone={notice.tone} word={t(notice.word)} />
    </span>
  );
}

/** The overview's explanation of {@link LeadershipMark}. */
export function LeadershipLine({ leadership }: { leadership: LeadershipView }) {
  const { self, problem } = leadership;
  const notice = noticeOf(leadership);
  if (!notice) return null;
  return (
    <p class="trouble" id="leadership-line">
      {t(notice.sentence, { self })}
      {problem === undefined ? null : <> {problem}</>}
    </p>
  );
}

const notices = {
  shadow: { tone: "info", word: "leadership.shadow", sentence: "leadership.isShadow" },
  alone: { tone: "warning", word: "leadership.alone", sentence: "leadership.isAlone" },
  waiting: { tone: "warning", word: "leadership.unknown", sentence: "leadership.isWaiting" },
  taking: { tone: "warning", word: "leadership.taking", sentence: "leadership.isTaking" },
  withoutLeader: { tone: "warning", word: "leadership.nobody", sentence: "leadership.isWithoutLeader" },
  refused: { tone: "warning", word: "leadership.refused", sentence: "leadership.isRefused" },
} as const;
type Notice = (typeof notices)[keyof typeof notices];

/** A standby that follows a leader needs no notice, because its visitors need not act. */
function noticeOf({ role, leader, self, isOnly, problem }: LeadershipView): Notice | undefined {
  if (role === "leader" || role === "sole") return undefined;
  if (role !== "standby") return notices[role];
  // The replica waits for the Lease of its own previous run, so it is not a standby.
  if (isOnly || leader === self) return notices.taking;
  if (leader === undefined) return notices.withoutLeader;
  return problem === undefined ? undefined : notices.refused;
}
