import { type Destination, neighbourPort } from "#core/delivery/mod.ts";
import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { EventOf } from "../events.ts";
import type { Yields } from "../part.ts";

type Report = EventOf<"other-hosts">;

/** No request of the delivery check has this ID, so it ignores the reply counts. */
const controlId = 2 ** 30;
/** A control request whose report has not arrived after this time is lost. */
const lostAfterMs = 2_000;
/** A host counts as a proxy for this long after its last answer, so that lost frames raise no conflict. */
const proxyMs = 300_000;

interface ControlRequest {
  sentAt: SteadyMs;
  /** The reports that wait for its result, by address. */
  readonly held: Map<string, Report & { readonly since: SteadyMs }>;
}

export class ProxyArpCheck {
  /** The control requests, by this node's address. */
  readonly #requests = new Map<string, ControlRequest>();
  readonly #answeredAt = new Map<Mac, SteadyMs>();

  isProxy(mac: Mac, now: SteadyMs): boolean {
    return now - (this.#answeredAt.get(mac) ?? -Infinity) < proxyMs;
  }

  /** Whether an earlier report about the address has waited in vain for a control request. */
  isOverdue(address: string, now: SteadyMs): boolean {
    return this.#requests.values().some(({ held }) => now - (held.get(address)?.since ?? now) >= lostAfterMs);
  }

  /** Keeps the report until the checking node has asked for this node's own address. */
  *hold(report: Report, own: Omit<Destination, "port">, now: SteadyMs): Yields {
    const request = this.#requests.getOrInsert(own.address, { sentAt: -Infinity, held: new Map() });
    request.held.set(report.address, { ...report, since: request.held.get(report.address)?.since ?? now });
    if (now - request.sentAt < lostAfterMs) return;
    request.sentAt = now;
    // With `hasConflict`, the checking node also reports that no other host has answered.
    const destination = { ...own, port: neighbourPort, hasConflict: true } as const;
    yield {
      do: "send-checks",
      requests: [{ id: controlId, by: report.by, packets: [{ destination, syns: 0, acks: 0 }] }],
    };
  }

  /** Takes the result of a control request, and returns the reports that have waited for it. Any other report changes nothing. */
  takeHeld({ address, macs }: Report, now: SteadyMs): Report[] {
    const request = this.#requests.get(address);
    if (!request) return [];
    // The entry stays, because the answer of a second router arrives in a later report.
    this.#requests.set(address, { sentAt: -Infinity, held: new Map() });
    for (const mac of this.#answeredAt.keys()) if (!this.isProxy(mac, now)) this.#answeredAt.delete(mac);
    for (const mac of macs) this.#answeredAt.set(mac, now);
    return [...request.held.values()];
  }
}
