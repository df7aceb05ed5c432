import { isEqual } from "#core/cluster/mod.ts";
import type { StandInRequest } from "#core/delivery/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerAction } from "../events.ts";

/** A choice reads every address that this node announces. */
const choiceGapMs = 1_000;

/** Keeps the data plane's request for a stand-in up to date, for the case that this speaker is killed. */
export class AdvanceRequest {
  /** Only they notice in time that the heartbeats have stopped. */
  #watchers: readonly string[] = [];
  #sent: StandInRequest | undefined;
  #isOutdated = false;
  #chosenAt: SteadyMs = -Infinity;

  constructor(
    private readonly choose: (watchers: readonly string[]) => StandInRequest | undefined,
    private readonly actions: SpeakerAction[],
  ) {}

  setWatchers(watchers: readonly string[]): void {
    this.#isOutdated ||= !isEqual(watchers, this.#watchers);
    this.#watchers = watchers;
  }

  /** Something that the choice depends on has changed. */
  changed(): void {
    this.#isOutdated ||= this.#watchers.length > 0;
  }

  nextDeadline(): SteadyMs {
    return this.#isOutdated ? this.#chosenAt + choiceGapMs : Infinity;
  }

  tick(now: SteadyMs): void {
    this.#isOutdated = false;
    this.#chosenAt = now;
    const [before, standIn] = [this.#sent, this.choose(this.#watchers)];
    if (isEqual(standIn, before)) return;
    this.#sent = standIn;
    this.actions.push({ do: "ask-in-advance", standIn });
    if (standIn?.node === before?.node) return;
    const message = standIn ? "a stand-in is asked in advance" : "no stand-in is asked in advance";
    this.actions.push({ do: "log", level: "info", message, fields: { standIn: standIn?.node } });
  }
}
