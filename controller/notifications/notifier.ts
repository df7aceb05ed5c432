import { Deadline, sleep } from "#clock/mod.ts";
import {
  type IncidentNotice,
  IncidentNotices,
  type IncidentRecord,
  incidentsOf,
  noticedSinceMs,
  withPreventable,
} from "#core/incidents/mod.ts";
import { contactOf } from "#core/report/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { WebhookAnswer } from "#server/ports.ts";
import type { Context, Spawning } from "../context.ts";
import type { ControllerOptions } from "../options.ts";
import type { Message } from "./message.ts";
import { post, readUrl } from "./receiver.ts";

const lookEveryMs = 2_000;
const retry = { firstMs: 2_000, longestMs: 60_000, totalMs: 30 * 60_000 };
/** A receiver that has failed for this long is a problem. */
const failingMs = 60_000;
/** A change of the leader takes less time than this. */
const relievedMs = 120_000;
/** If more messages wait, the oldest ones are dropped. */
const waitingMax = 100;

interface NotifierContext extends Pick<Context, "clock" | "loop" | "log" | "signal">, Spawning {
  readonly options: Pick<ControllerOptions, "notificationLanguage" | "consoleUrl">;
  readonly leadership: { readonly leads: boolean };
}

/**
 * Tells the admin of incidents. The leader sends the messages. Without an API server nobody leads, so every controller sends then. What
 * was sent is not stored, so a new leader repeats the messages about the ongoing incidents.
 */
export class Notifier {
  readonly #looking: Deadline;
  readonly #waiting: { message: Message; endsAt: SteadyMs }[] = [];
  #notices = new IncidentNotices();
  #lookedAt: SteadyMs = 0;
  #isSending = false;
  /** Why the URL could not be read when it was last looked at. */
  #unreadable: string | undefined;

  constructor(
    private readonly context: NotifierContext,
    private readonly urlFile: string,
    private readonly record: () => IncidentRecord,
  ) {
    this.#looking = new Deadline(context.clock, context.signal, () => this.#look());
    this.#looking.within(lookEveryMs);
    context.spawn(this.#watchUrl());
  }

  /** Sends one message, without a second attempt. */
  async test(): Promise<WebhookAnswer> {
    const { clock, options, signal } = this.context;
    const { testMessage } = await import("./message.ts");
    const { isAccepted, text } = await post(
      this.urlFile,
      testMessage(clock.now(), options),
      clock.now(),
      signal,
    );
    if (isAccepted) this.#report(undefined);
    return { isAccepted, text };
  }

  /** A missing Secret is a problem before the first incident. */
  async #watchUrl(): Promise<void> {
    const { clock, leadership, signal } = this.context;
    while (!signal.aborted) {
      const url = await readUrl(this.urlFile);
      const unreadable = url instanceof URL ? undefined : url.text;
      if (leadership.leads && (unreadable ?? this.#unreadable) !== undefined) this.#report(unreadable);
      this.#unreadable = unreadable;
      await sleep(clock, failingMs / 4, signal);
    }
  }

  #look(): void {
    const { clock, loop, leadership, spawn } = this.context;
    this.#looking.within(lookEveryMs);
    const { api, cachedSince } = contactOf(loop.state);
    if (!leadership.leads && api.connected && cachedSince === undefined) return;
    // Another controller has sent meanwhile, and has told the end of what this one began.
    if (clock.steady() - this.#lookedAt > relievedMs) this.#notices = new IncidentNotices();
    this.#lookedAt = clock.steady();
    const now = clock.now();
    const notices = this.#notices.due(incidentsOf(this.record(), { since: now - noticedSinceMs }), now);
    if (notices.length > 0) spawn(this.#send(notices));
  }

  async #send(notices: readonly IncidentNotice[]): Promise<void> {
    const { clock, loop, options, signal } = this.context;
    // The translations take memory, so they are loaded for the first message.
    const { messageOf } = await import("./message.ts");
    for (const notice of notices) {
      const incident = withPreventable(notice.incident, loop.state);
      const message = messageOf({ ...notice, incident }, clock.now(), options);
      this.#waiting.push({ message, endsAt: clock.steady() + retry.totalMs });
    }
    this.#waiting.splice(0, this.#waiting.length - waitingMax);
    if (this.#isSending) return;
    this.#isSending = true;
    // One at a time, so that an end never arrives before its start.
    for (let next = this.#waiting.shift(); next && !signal.aborted; next = this.#waiting.shift())
      await this.#deliver(next.message, next.endsAt);
    this.#isSending = false;
  }

  async #deliver(message: Message, endsAt: SteadyMs): Promise<void> {
    const { clock, log, signal } = this.context;
    const startedAt = clock.steady();
    for (let pauseMs = retry.firstMs; ; pauseMs = Math.min(2 * pauseMs, retry.longestMs)) {
      const {
        isAccepted,
        isFinal,
        text,
        retryAfterMs = 0,
      } = await post(this.urlFile, message, clock.now(), signal);
      if (signal.aborted) return;
      if (isAccepted) return this.#report(undefined);
      const waitMs = Math.max(pauseMs, retryAfterMs);
      const isLost = isFinal || clock.steady() + waitMs > endsAt;
      if (isLost || clock.steady() - startedAt >= failingMs) this.#report(text);
      if (isLost) return log.warn("a notification was not delivered", { id: message.id, answer: text });
      await sleep(clock, waitMs, signal);
    }
  }

  #report(failure: string | undefined): void {
    const { loop } = this.context;
    if (failure !== loop.state.latest("notifications")?.failure)
      loop.send({ type: "notifications", failure });
  }
}
