import { type IpAddress, sameAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { RouterMessage } from "./router_message.ts";

/** RFC 4861 §10: RTR_SOLICITATION_INTERVAL, MAX_RTR_SOLICITATIONS, MIN_DELAY_BETWEEN_RAS, initial advertisements. */
const solicitEveryMs = 4_000;
const promptSolicitations = 3;
const advertiseGapMs = 3_000;
const promptAdvertisements = 3;
/** Interval of advertisements, as in FRR, and of solicitations while no router is known. */
const steadyEveryMs = 10_000;
/** A router that was silent for this long may have been replaced by another one. */
const silenceMs = 25_000;

/**
 * Finds the router at the other end of a link by its Router Advertisements, and schedules ours, so that it finds us.
 * The link should connect two routers: of several the first one is used, until it is silent.
 */
export class RouterDiscovery {
  #neighbour: { readonly address: IpAddress; heardAt: SteadyMs } | undefined;
  #others = 0;
  #solicited = 0;
  #advertised = 0;
  #solicitAt: SteadyMs;
  #advertiseAt: SteadyMs;
  #advertisedAt: SteadyMs = Number.NEGATIVE_INFINITY;

  constructor(now: SteadyMs) {
    this.#solicitAt = now;
    this.#advertiseAt = now;
  }

  get neighbour(): IpAddress | undefined {
    return this.#neighbour?.address;
  }

  /** True if there is more than one router on the link. */
  get isCrowded(): boolean {
    return this.#others > 0;
  }

  /** The messages to send now. */
  tick(now: SteadyMs): RouterMessage["type"][] {
    const messages: RouterMessage["type"][] = [];
    if (!this.#neighbour && now >= this.#solicitAt) {
      messages.push("solicitation");
      this.#solicited++;
      this.#solicitAt = now + (this.#solicited < promptSolicitations ? solicitEveryMs : steadyEveryMs);
    }
    if (now >= this.#advertiseAt) {
      messages.push("advertisement");
      this.#advertised++;
      this.#advertisedAt = now;
      this.#advertiseAt = now + (this.#advertised < promptAdvertisements ? advertiseGapMs : steadyEveryMs);
    }
    return messages;
  }

  /** Handles a message; returns the neighbour if it changed. */
  receive({ type, source }: RouterMessage, now: SteadyMs): IpAddress | undefined {
    if (type === "solicitation") {
      this.#advertiseAt = Math.min(this.#advertiseAt, Math.max(now, this.#advertisedAt + advertiseGapMs));
      return undefined;
    }
    const known = this.#neighbour;
    if (known && sameAddress(known.address, source)) {
      known.heardAt = now;
      return undefined;
    }
    if (known && now - known.heardAt < silenceMs) {
      this.#others++;
      return undefined;
    }
    this.#neighbour = { address: source, heardAt: now };
    this.#others = 0;
    // A new router gets an advertisement at once.
    this.#advertiseAt = Math.min(this.#advertiseAt, Math.max(now, this.#advertisedAt + advertiseGapMs));
    return source;
  }
}
