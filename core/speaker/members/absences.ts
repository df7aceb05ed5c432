import type { Absence, SpeakerState } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Part, View } from "../part.ts";

const absencesMax = 64;
/** The last heartbeat, the verdict on the speaker and that on its node belong to one fault if they are this close.
 * A node that hears nobody takes longer for its verdicts. */
const sameFaultMs = { usual: 5_000, cutOff: 15_000 };

/** Remembers when other nodes were gone. The controller makes incidents of it, also if it was gone itself. */
export class Absences implements Part {
  readonly from = "joining";
  #ended: readonly Absence[] = [];
  readonly #open = new Map<string, Absence>();
  /** A node that boots answers before its speaker does. That is no second fault. */
  readonly #booting = new Set<string>();

  report(): Partial<SpeakerState> {
    return { absences: [...this.#ended, ...this.#open.values()].slice(-absencesMax) };
  }

  decide({ members, deadNodes, isCutOff, now: { wallMs: now } }: View): void {
    for (const node of this.#open.keys()) if (!members.get(node)) this.#end(node, now);
    for (const { node, state, by, lastHeardAt = 0 } of members.list()) {
      const open = this.#open.get(node);
      const isNodeDead = (state !== "alive" && deadNodes.has(node)) || undefined;
      if (isNodeDead) this.#booting.add(node);
      if (state === "alive") this.#booting.delete(node);
      const isGone = isNodeDead || (state === "dead" && by !== "pod" && !this.#booting.has(node));
      if (isGone && open && open.isNodeDead === isNodeDead) continue;
      const earliest = open?.startedAt ?? lastHeardAt;
      const isSameFault = now - earliest < (isCutOff ? sameFaultMs.cutOff : sameFaultMs.usual);
      if (!isGone || !isSameFault) this.#end(node, now);
      if (!isGone) continue;
      this.#open.set(node, { node, startedAt: Math.round(isSameFault ? earliest : now), isNodeDead });
    }
  }

  #end(node: string, now: WallMs): void {
    const open = this.#open.get(node);
    if (!open) return;
    this.#open.delete(node);
    this.#ended = [...this.#ended, { ...open, endedAt: Math.round(now) }].slice(-absencesMax);
  }
}
