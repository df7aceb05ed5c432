/*
 * The part of the cluster state that holds the speakers' Pods and their latest reports. A speaker is "silent" while it does not
 * answer the controller's polls. One that refuses them is not silent: it runs, and only its report is unknown.
 */
import { isEqual } from "#core/equal/mod.ts";
import { Cell, Index, Table } from "#core/table/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { AnnouncerIndex } from "./announcers.ts";
import { egressFaultsSince } from "./egress_faults.ts";
import { MoveHistory } from "./move_history.ts";
import type { OwnPod } from "./own_pods.ts";
import { shiftedReport } from "./report_times.ts";
import type { ReportedChanges } from "./reported_rows.ts";
import type { Instant, SpeakerState } from "./shapes/mod.ts";
import { significantFields } from "./significant_fields.ts";
import { TrafficHistory } from "./traffic_history.ts";

/** The fields of a speaker's Pod that the controller uses. */
export interface SpeakerPodView extends OwnPod {
  readonly namespace?: string;
  readonly podIP?: string;
  /** Whether the Pod's arguments have `--ignore-exclude-lb`. This is used only for a speaker that does not report its flags. */
  readonly ignoresExcludeLabel?: true;
  readonly terminationGraceMs?: number;
  /** When the grace period of a Pod that is being deleted ends. */
  readonly endsAt?: WallMs;
}

/** Why a speaker refuses the controller's polls: the controller has no token for it, or the speaker does not accept that token. */
export const speakerRefusals = ["token-missing", "token-refused"] as const;
export type SpeakerRefusal = (typeof speakerRefusals)[number];

/** A speaker's Pod has changed, the speaker has sent or refused a report, or a poll has failed. `pod` is the Pod's name. */
export type ReportEvent =
  | { readonly type: "speakerPod"; readonly pod: string; readonly view?: SpeakerPodView }
  | { readonly type: "speakerState"; readonly pod: string; readonly state: SpeakerState }
  | { readonly type: "speakerRefused"; readonly pod: string; readonly why: SpeakerRefusal }
  | {
      readonly type: "speakerSilent";
      readonly pod: string;
      readonly problem: string;
      readonly since?: Instant;
    };

/** What the controller knows about one speaker, from the creation of its Pod to its deletion. */
export interface ReportingSpeaker {
  readonly node: string;
  readonly pod: SpeakerPodView;
  readonly addedAt: Instant;
  /** The speaker's last report, which is kept while the speaker does not answer. */
  readonly state?: SpeakerState;
  readonly lastSeen?: Instant;
  /** Since when the speaker has reported each fault of egress, by `egressFaultKey`. */
  readonly egressFaults?: ReadonlyMap<string, Instant>;
  /** Since when the speaker has not answered, and the error. */
  readonly silent?: { readonly at: Instant; readonly problem: string };
  /** Set while the speaker answers, but refuses to report. */
  readonly refusal?: SpeakerRefusal;
}

const unchanged: ReportedChanges = { addresses: new Set(), services: new Set() };

/** The speakers' Pods, and what each speaker reports. */
export class SpeakerReports {
  readonly announcers = new AnnouncerIndex();
  #moves = new MoveHistory();
  #traffic = new TrafficHistory();
  /** A derived value that reads through this index is recomputed after every report, even if only counters have changed. */
  readonly measured = new Index();
  readonly #speakers = new Table<ReportingSpeaker>((a, b) =>
    isEqual(significantFieldsOf(a), significantFieldsOf(b)),
  );
  readonly #deletedAt = new Cell<WallMs>(-Infinity);

  get moves(): MoveHistory {
    return this.measured.read(this.#moves);
  }

  get traffic(): TrafficHistory {
    return this.measured.read(this.#traffic);
  }

  all(): ReportingSpeaker[] {
    return [...this.#speakers.values()];
  }

  get(pod: string): ReportingSpeaker | undefined {
    return this.#speakers.get(pod);
  }

  /** The nodes whose speakers answer, but refuse to report. */
  refusingNodes(): Set<string> {
    return new Set(this.all().flatMap(({ node, refusal }) => (refusal ? node : [])));
  }

  /** When the Pod of a speaker that had reported its interfaces was last deleted. */
  get deletedAt(): Instant {
    return this.#deletedAt.get();
  }

  /** Forgets all reports, and keeps only the Pods. */
  dropReports(): void {
    for (const { node, pod, addedAt } of this.all()) this.#speakers.put(pod.name, { node, pod, addedAt });
    this.announcers.clear();
    this.#moves = new MoveHistory();
    this.#traffic = new TrafficHistory();
    this.measured.changed();
  }

  /** Keeps the ages of all times when the controller's clock has been set. */
  shift(byMs: number): void {
    this.#moves.shift(byMs);
    for (const speaker of this.all()) {
      const { node, pod, addedAt, lastSeen, silent } = speaker;
      const state = speaker.state && shiftedReport(speaker.state, byMs);
      if (state && this.announcers.stateOf(node) === speaker.state) this.announcers.set(node, state);
      this.#speakers.put(pod.name, {
        ...{ ...speaker, state, addedAt: addedAt + byMs },
        lastSeen: lastSeen && lastSeen + byMs,
        silent: silent && { ...silent, at: silent.at + byMs },
      });
    }
  }

  apply(event: ReportEvent, now: Instant): ReportedChanges & { areFactsChanged: boolean } {
    const before = this.#speakers.get(event.pod);
    const after = speakerAfter(before, event, now);
    this.#speakers.put(event.pod, after);
    this.measured.changed();
    if (before?.state?.facts && !after?.state) this.#deletedAt.set(now);
    const [previous, current] = [reportOf(before), reportOf(after)];
    const areFactsChanged = !isEqual(factsOf(before), factsOf(after));
    if (current && current !== previous) {
      const added = new Set(current.moves).difference(new Set(before?.state?.moves));
      this.moves.add(current, [...added]);
      this.traffic.add(before?.state, current);
      return { ...this.announcers.set(current.node, current), areFactsChanged };
    }
    // A newer Pod on the same node may answer already.
    const isOver = previous && !current && this.announcers.stateOf(previous.node) === previous;
    return { ...(isOver ? this.announcers.set(previous.node, undefined) : unchanged), areFactsChanged };
  }
}

function significantFieldsOf(speaker: ReportingSpeaker): object {
  return { ...speaker, lastSeen: undefined, state: speaker.state && significantFields(speaker.state) };
}

function speakerAfter(
  known: ReportingSpeaker | undefined,
  event: ReportEvent,
  now: Instant,
): ReportingSpeaker | undefined {
  if (event.type === "speakerPod") {
    const { view: pod } = event;
    if (!pod) return undefined;
    if (known && known.pod.podIP === pod.podIP && known.pod.nodeName === pod.nodeName)
      return { ...known, pod };
    return { node: pod.nodeName ?? pod.name, pod, addedAt: now };
  }
  if (!known) return undefined;
  if (event.type === "speakerRefused")
    return { node: known.node, pod: known.pod, addedAt: known.addedAt, refusal: event.why };
  const silent = (problem: string, at = known.silent?.at ?? now): ReportingSpeaker => ({
    ...known,
    silent: { at, problem },
    refusal: undefined,
  });
  if (event.type === "speakerSilent") return silent(event.problem, event.since);
  const { state } = event;
  // A machine that has joined again under another name has the address of its old Pod.
  if (state.node !== (known.pod.nodeName ?? state.node))
    return silent(`the speaker on ${state.node} answers at its address`);
  const isSameRun = known.state?.startedAt === state.startedAt;
  const egressFaults = egressFaultsSince(state, isSameRun ? known.egressFaults : undefined, now);
  return {
    ...known,
    node: state.node,
    state,
    lastSeen: now,
    silent: undefined,
    refusal: undefined,
    egressFaults,
  };
}

/** The speaker's current report. It is undefined while the speaker does not answer, because the last one may no longer be true. */
export function reportOf(speaker: ReportingSpeaker | undefined): SpeakerState | undefined {
  return speaker?.silent ? undefined : speaker?.state;
}

/** What a speaker contributes to the facts about nodes and about the configuration. */
function factsOf(speaker: ReportingSpeaker | undefined): unknown {
  const state = reportOf(speaker);
  const members = state?.members
    .map((member) => `${member.node} ${member.state} ${member.isNodeDead}`)
    .join();
  const reported = state && [
    state.facts,
    state.flags,
    state.issues,
    state.gateways,
    state.returnPath,
    !state.netAdmin,
    members,
  ];
  return (
    speaker && [speaker.pod.ignoresExcludeLabel, speaker.pod.terminationGraceMs, speaker.refusal, reported]
  );
}
