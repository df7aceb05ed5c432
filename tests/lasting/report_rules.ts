/** Rules 7 and 8: the client's log decides whether the state and the recorded outages of a Service are true. */
import type { Health, OutageRow } from "#core/report/mod.ts";
import { shortestOutageSeconds } from "#tools/promises.ts";
import { speakersOf } from "../network/shapes.ts";
import type { ReportRound } from "./report_round.ts";
import { codesOf, type Network } from "./rules.ts";
import { type Past, requestEveryMs, type States, type Status } from "./site.ts";
import type { WatchedService } from "./workload.ts";

const windowMs = 10_000;
const judgedMs = 3 * windowMs;
/** The least precision that the manual states. It applies to a start or an end that nobody has observed. */
const unobservedMs = 60_000;

interface Span {
  readonly from: number;
  readonly to: number;
}

function lostShare(lost: readonly number[], { from, to }: Span): number {
  return (lost.filter((at) => at >= from && at < to).length * requestEveryMs) / (to - from);
}

/** What the commands have said during that span. */
export interface Reading extends Span, Pick<Status, "exitCode" | "problems">, Pick<States, "healths"> {}

interface Subject {
  readonly round: ReportRound;
  readonly network: Network;
  readonly service: WatchedService;
  readonly startedAt: number;
  /** When each failed request began. */
  readonly lost: readonly number[];
  /** When a request would have failed if the router had chosen another next hop for it. */
  readonly deadPaths?: readonly number[];
}

/** The row of docs/promises.md, "Losses that no node observes", that a round can draw: only one speaker works, so no port is checked. */
function isUnobserved({ round: { fault, mistake }, network: { shape }, service }: Subject): boolean {
  if (!fault || !mistake?.name.endsWith("wrong-port") || mistake.service.name !== service.name) return false;
  const speakers = speakersOf(shape);
  return speakers.length > 1 && speakers.filter((node) => !fault.nodes.includes(node)).length < 2;
}

/** Rule 7. Returns the first reading that contradicts the client, if there is one. */
export function statesAgree(subject: Subject, readings: readonly Reading[]): string[] {
  const {
    round,
    service: { name },
    startedAt,
    lost,
  } = subject;
  const violations = readings
    .filter(({ from }) => from >= startedAt)
    .flatMap((reading) => {
      const wrong =
        contradiction(reading, reading.healths[name], lost) ??
        // After a fault's repair, the check needs its usual time to find a mistake that the fault has hidden.
        (round.fault && round.mistake ? undefined : unreported(reading, lost));
      const seconds = Math.round((reading.from - startedAt) / 1_000);
      return wrong ? `rule 7: after ${seconds} s, ${name} ${wrong} (${codesOf(reading)})` : [];
    });
  return violations.slice(0, 1);
}

/** The windows of the given time before the reading. */
function windowsBefore({ from }: Span, durationMs: number): Span[] {
  return Array.from({ length: durationMs / windowMs }, (_, index) => ({
    from: from - (index + 1) * windowMs,
    to: from - index * windowMs,
  }));
}

/** The client's experience must also have outlasted the reading, which may otherwise have seen its end. */
function hasFailedFor(durationMs: number, reading: Span, lost: readonly number[]): boolean {
  return (
    windowsBefore(reading, durationMs).every((span) => lostShare(lost, span) > 0.1) &&
    lostShare(lost, { from: reading.to + windowMs / 2, to: reading.to + windowMs }) > 0
  );
}

function contradiction(
  reading: Span,
  health: Health | undefined,
  lost: readonly number[],
): string | undefined {
  if (health === "answers" && hasFailedFor(judgedMs, reading, lost))
    return "has failed requests for 30 s, and is green";
  const isServed = lostShare(lost, { from: reading.from - judgedMs, to: reading.to + windowMs }) === 0;
  return isServed && health === "down" ? "has failed no request for 30 s, and is down" : undefined;
}

/** A Service that is merely not checked is not green, but `status` must still name its problem. A partial loss may take longer. */
function unreported(reading: Reading, lost: readonly number[]): string | undefined {
  const isTotal = lostShare(lost, { from: reading.from - judgedMs, to: reading.from }) >= 0.9;
  const dueMs = isTotal ? judgedMs : shortestOutageSeconds.partial * 1_000;
  if (reading.exitCode + reading.problems.length > 0 || !hasFailedFor(dueMs, reading, lost)) return undefined;
  return `has failed requests for ${dueMs / 1_000} s, and nothing needs attention`;
}

/** Rule 8: each recorded outage has failed requests, and each longer series of failed requests has an outage. */
export function outagesAgree(subject: Subject, { incidents, availability }: Past): string[] {
  const { service, startedAt, lost, deadPaths = [] } = subject;
  const seconds = (at: number): string => `${((at - startedAt) / 1_000).toFixed(1)} s`;
  const outages = incidents
    .flatMap((each) => each.outages)
    .filter(({ endedAt = Infinity }) => endedAt > startedAt);
  const invented = outages.filter(
    (outage) => !isNoticed(outage, lost) && !(outage.isPartial && isNoticed(outage, deadPaths)),
  );
  const uncounted = availability.periods.filter(({ state }) => state === "unknown");
  const explaining = [...outages.map((outage) => spanOf(outage, 1)), ...uncounted];
  const unexplained = lost.filter(
    (at) => at >= startedAt && !explaining.some(({ from, to }) => from <= at && at <= to),
  );
  const missed = seriesIn(unexplained).filter(
    (span) => !isUnobserved(subject) && span.to - span.from >= shortestMs(subject, lostShare(lost, span)),
  );
  return [
    ...invented.map(
      ({ code, startedAt: from, endedAt = Date.now() }) =>
        `has the outage ${code} from ${seconds(from)} to ${seconds(endedAt)}, which the client's log lacks`,
    ),
    ...missed.map(
      ({ from, to }) => `failed requests from ${seconds(from)} to ${seconds(to)}, and has no outage then`,
    ),
    ...countsBeforeFirstAnswer(subject, availability),
  ].map((text) => `rule 8: ${service.name} ${text}`);
}

/** The longest time that the outage can have lasted if `sign` is 1, and the shortest one if it is -1. */
function spanOf(
  { startedAt, endedAt = Date.now(), startWithinMs, endWithinMs }: OutageRow,
  sign: 1 | -1,
): Span {
  const [startMs, endMs] = [startWithinMs, endWithinMs].map((ms) => ms ?? (sign > 0 ? unobservedMs : 0));
  return { from: startedAt - sign * startMs, to: endedAt + sign * endMs };
}

/** Whether the client has failed during the outage, and in every 30 s of it. An outage that "may have" hit some clients need not concern it. */
function isNoticed(outage: OutageRow, lost: readonly number[]): boolean {
  if (
    outage.isPartial &&
    /^(network\.(no-gateway|shared-fault)|failover\.unconfirmed|ingress\.dead-backends)$/.test(outage.code)
  )
    return true;
  const { from, to } = spanOf(outage, -1);
  const edges = [from, ...lost.filter((at) => at > from && at < to), to];
  const longestGapMs = Math.max(...edges.slice(1).map((at, index) => at - edges[index]));
  return (
    lostShare(lost, spanOf(outage, 1)) > 0 && longestGapMs < (outage.isPartial ? 3 * windowMs : windowMs)
  );
}

/** Groups the failed requests that are close together, and keeps the groups in which more than a tenth of the requests have failed. */
function seriesIn(lost: readonly number[]): Span[] {
  const all: Span[] = [];
  for (const at of lost) {
    const from = at - all.at(-1)?.to < 3_000 ? all.pop().from : at;
    all.push({ from, to: at + requestEveryMs });
  }
  return all.filter((span) => lostShare(lost, span) > 0.1);
}

function shortestMs({ round: { fault } }: Subject, share: number): number {
  const { failover, objects, check, partial } = shortestOutageSeconds;
  if (share < 0.9) return partial * 1_000;
  const isNodeGone = fault?.damage.off !== undefined || fault?.name === "no-carrier";
  return 1_000 * (isNodeGone ? failover : fault ? check : objects);
}

function countsBeforeFirstAnswer(
  { round: { mistake }, service, lost }: Subject,
  { periods }: Past["availability"],
): string[] {
  if (!mistake?.name.startsWith("new-") || mistake.service.name !== service.name) return [];
  const { to: firstAnswerAt } = seriesIn(lost).reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
  const counted = periods.find(({ state, from }) => state !== "unknown" && from < firstAnswerAt - windowMs);
  return counted ? [`counts as ${counted.state} before its first answer`] : [];
}
