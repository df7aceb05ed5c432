import type { SteadyMs } from "#core/time/mod.ts";
import { udpSampleRate } from "#io/mod.ts";
import type { Timed } from "./loop.ts";
import type { Problems } from "./problems.ts";

/** This many rejected datagrams within the window are a flood. Misconfigured peers send far fewer. */
const floodDatagrams = 512;
const windowMs = 250;
/** How often to check whether a flood is over. */
const reviewMs = 5_000;

/**
 * Detects a flood on a UDP socket. Rejecting its datagrams is not enough: once the socket is full, the kernel drops the
 * peers' datagrams too. So during a flood the socket gets a strict filter, which passes datagrams with a random number
 * that peers have learnt from this node, and a sample of the others.
 */
export class FloodGuard implements Timed {
  #rejected = 0;
  #countedSince: SteadyMs = -Infinity;
  #reviewAt: SteadyMs = Infinity;

  /** `what` names the socket in messages. `attach` replaces its filter. */
  constructor(
    private readonly what: string,
    private readonly problems: Problems,
    private readonly attach: (isStrict: boolean) => void,
  ) {}

  get #isFlooded(): boolean {
    return this.#reviewAt !== Infinity;
  }

  /** Counts a datagram that the socket's owner has rejected. */
  rejected(now: SteadyMs): void {
    if (!this.#isFlooded && now - this.#countedSince > windowMs) this.#restartCount(now);
    if (++this.#rejected >= floodDatagrams && !this.#isFlooded) this.#set(true, now);
  }

  /** Call it when the strict filter has to pass other numbers. */
  renew(now: SteadyMs): void {
    if (this.#isFlooded) this.#set(true, now);
  }

  nextDeadline(): SteadyMs {
    return this.#reviewAt;
  }

  tick(now: SteadyMs): void {
    if (this.#reviewAt > now) return;
    const perWindow = (this.#rejected * udpSampleRate * windowMs) / (now - this.#countedSince);
    this.#set(perWindow >= floodDatagrams / 2, now);
  }

  #restartCount(now: SteadyMs): void {
    this.#rejected = 0;
    this.#countedSince = now;
  }

  #set(isFlooded: boolean, now: SteadyMs): void {
    this.#restartCount(now);
    this.#reviewAt = isFlooded ? now + reviewMs : Infinity;
    const attach = (): void => {
      this.attach(isFlooded);
      if (isFlooded)
        this.problems.report(`${this.what} is flooded with invalid datagrams; the kernel drops them`, now);
    };
    this.problems.attempt(now, attach, `${this.what} keeps its old filter`);
  }
}
