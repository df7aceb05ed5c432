/*
 * The speaker's part that remembers when other speakers or their nodes were gone, and reports these absences. The controller
 * builds its incidents from them, even for a time in which it was down itself.
 *
 * A node that returns within the failover delay is never declared dead, but its clients have failed. Its silence is an absence too.
 */
import type { Absence, SpeakerState } from "#core/cluster/mod.ts";
import { type Moment, momentAt, waitingDelayMs } from "#core/time/mod.ts";
import { type Inputs, optionalPart, type ViewOf } from "../part.ts";

const absencesMax = 64;
/**
 * The last heartbeat, the speaker's failure and the node's death belong to one fault if they are this close together.
 * The longer time applies while this node is isolated, because it then takes longer to decide on each.
 */
const sameFaultMs = { usual: 5_000, isolated: 15_000 };

interface KnownAbsence extends Pick<Absence, "node" | "isNodeDead"> {
  readonly started: Moment;
  readonly ended?: Moment;
}

const inputs = {
  needs: ["members", "deadNodes", "silentNodes", "isIsolated"],
  consults: ["reported", "takeoverDelayMs", "lossyNetworks"],
} as const satisfies Inputs;
type AbsencesView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "absences". core/speaker/part.ts explains parts and their inputs. */
export const absencesPart = optionalPart({
  inputs,
  from: "joining",
  staysInSafeMode: true,
  create: () => new Absences(),
});

class Absences {
  #ended: readonly KnownAbsence[] = [];
  readonly #open = new Map<string, KnownAbsence>();
  /**
   * The nodes that were dead, and whose speaker is not back yet. A booting node answers before its speaker, which is no
   * second fault.
   */
  readonly #booting = new Set<string>();

  report({ now }: AbsencesView): Partial<SpeakerState> {
    const ageOf = ({ steadyMs }: Moment): number => Math.max(0, Math.round(now.steadyMs - steadyMs));
    const all = [...this.#ended, ...this.#open.values()].slice(-absencesMax);
    return {
      absences: all.map(({ started, ended, ...rest }) => ({
        ...rest,
        startedAt: Math.round(started.wallMs),
        startedMsAgo: ageOf(started),
        ...(ended && { endedAt: Math.round(ended.wallMs), endedMsAgo: ageOf(ended) }),
      })),
    };
  }

  decide(view: AbsencesView): void {
    const { members, reported, deadNodes, isIsolated, settings, now } = view;
    const delayMs = settings.takeoverDelayMs === "auto" ? waitingDelayMs : settings.takeoverDelayMs;
    // Without a delay, the ring's verdict comes first. A node that loses packets itself may just have lost the answers.
    const recordsSilence = view.takeoverDelayMs > 0 && view.lossyNetworks.length === 0;
    for (const node of this.#open.keys()) if (!members.get(node)) this.#end(node, now);
    for (const node of this.#booting)
      if (!members.get(node) && !reported.last(node)) this.#booting.delete(node);
    for (const { node, state, by, lastHeardAt = 0 } of members.list()) {
      const open = this.#open.get(node);
      const silentSince = view.silentNodes.get(node);
      if (silentSince !== undefined) {
        const started = momentAt(now.wallMs - (now.steadyMs - silentSince), now);
        if (!open && recordsSilence) this.#open.set(node, { node, started, isNodeDead: true });
        continue;
      }
      const isNodeDead = (state !== "alive" && deadNodes.has(node)) || undefined;
      if (isNodeDead) this.#booting.add(node);
      if (state === "alive") this.#booting.delete(node);
      // A state `by` "pod" is only a guess from the speaker's Pod, because no failure detector has heard of that
      // speaker yet. It is no evidence of a failure.
      const isGone = isNodeDead || (state === "dead" && by !== "pod" && !this.#booting.has(node));
      if (isGone && open && open.isNodeDead === isNodeDead) continue;
      const earliest = open?.started ?? momentAt(lastHeardAt, now);
      const waitedMs = open ? 0 : delayMs;
      const isSameFault =
        now.steadyMs - earliest.steadyMs - waitedMs < (isIsolated ? sameFaultMs.isolated : sameFaultMs.usual);
      if (!isGone || !isSameFault) this.#end(node, now);
      if (!isGone) continue;
      this.#open.set(node, { node, started: isSameFault ? earliest : now, isNodeDead });
    }
  }

  #end(node: string, now: Moment): void {
    const open = this.#open.get(node);
    if (!open) return;
    this.#open.delete(node);
    this.#ended = [...this.#ended, { ...open, ended: now }].slice(-absencesMax);
  }
}
