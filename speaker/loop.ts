/*
 * The event loop of the speaker. It feeds events to the speaker's core one by one, carries out the resulting actions,
 * and sends a tick when the core's next deadline passes.
 */
import { type Clock, Deadline, momentOf } from "#clock/mod.ts";
import type { Speaker, SpeakerAction, SpeakerEvent } from "#core/speaker/mod.ts";

/** The events that wait for the speaker's loop, in the order in which they happened. */
export class Inbox {
  readonly #events: SpeakerEvent[] = [];
  #arrival = Promise.withResolvers<void>();
  #isClosed = false;

  readonly send = (event: SpeakerEvent): void => {
    if (this.#isClosed) return;
    this.#events.push(event);
    this.#arrival.resolve();
  };

  /** Waits for events, and returns all that have arrived; none after {@link close}. */
  async receive(): Promise<SpeakerEvent[]> {
    this.#arrival = Promise.withResolvers();
    if (this.#events.length === 0 && !this.#isClosed) await this.#arrival.promise;
    return this.#events.splice(0);
  }

  close(): void {
    this.#isClosed = true;
    this.#arrival.resolve();
  }
}

/** Runs until the inbox is closed. `onStateChange` is called when the state that the speaker reports has changed. */
export async function runLoop(
  speaker: Speaker,
  inbox: Inbox,
  clock: Clock,
  carryOut: (action: SpeakerAction) => void,
  onStateChange?: (isUrgent: boolean) => void,
): Promise<void> {
  const closed = new AbortController();
  const deadline = new Deadline(clock, closed.signal, () => inbox.send({ type: "tick" }));
  for (let events = await inbox.receive(); events.length > 0; events = await inbox.receive()) {
    for (const event of events) for (const action of speaker.apply(event, momentOf(clock))) carryOut(action);
    const time = momentOf(clock);
    const tickAt = speaker.nextDeadline(time);
    const change = speaker.takeStateChange();
    if (change) onStateChange?.(change === "urgent");
    // A timer that is due stays, so that a stream of events cannot put the tick off.
    if (tickAt <= time.steadyMs) deadline.within(0);
    else deadline.set(tickAt);
  }
  closed.abort();
}
