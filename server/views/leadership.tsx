/** @jsxImportSource hono/jsx */

import type { LeadershipView } from "#core/report/mod.ts";
import { Mark } from "./parts/mark.tsx";
import { t } from "./reader.ts";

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
