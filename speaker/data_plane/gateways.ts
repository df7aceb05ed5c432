import { GatewaySchedule, gatewayRequest, linksToAskOn, type Owned } from "#core/l2/mod.ts";
import { addressInField, type IpAddress, type Mac, parseAddresses } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type DefaultRoute, defaultRoutes } from "#io/mod.ts";
import type { Frames } from "./frames.ts";
import type { Port } from "./port.ts";
import type { Ports } from "./ports.ts";

/** How often the routing table is read at most, because a node may have thousands of routes. */
const readEveryMs = 5_000;
/** A request that has no room in the budget is looked at again after this time at the latest. */
const postponedMaxMs = 1_050;

/**
 * Tells the default gateways the MAC of an address that has moved, by an ARP or NDP request for the gateway that has this
 * address as its sender. A router that ignores gratuitous announcements still learns from such a request.
 */
export class Gateways {
  readonly schedule = new GatewaySchedule<Owned>();
  #routes: readonly DefaultRoute[] = [];
  #readAt: SteadyMs = -Infinity;

  constructor(
    private readonly ports: Ports,
    private readonly frames: Frames,
    /** Returns the MAC to tell, or undefined if there is nothing to tell any more. */
    private readonly macOf: (entry: Owned, port: Port) => Mac | undefined,
  ) {}

  tick(now: SteadyMs): void {
    for (const entry of this.schedule.takeDue(now)) {
      const address = addressInField(entry.bytes);
      const ports = linksToAskOn(address, this.ports.carrying(entry));
      const at = Math.max(...ports.map((port) => roomAt(port, now)));
      if (at > now) {
        this.schedule.postpone(entry, Math.min(at, now + postponedMaxMs));
        continue;
      }
      for (const port of ports) {
        const mac = this.macOf(entry, port);
        if (!mac) continue;
        for (const gateway of this.#gatewaysOn(port, now))
          this.frames.send(port, gatewayRequest(port.macText, mac, address, gateway), "ask the gateway", now);
      }
    }
  }

  #gatewaysOn(port: Port, now: SteadyMs): IpAddress[] {
    if (now >= this.#readAt + readEveryMs) {
      this.#routes = defaultRoutes();
      this.#readAt = now;
    }
    const texts = this.#routes.flatMap(({ device, gateway }) => (device === port.name ? gateway : []));
    return parseAddresses([...new Set(texts)]).filter(({ family }) => family === port.protocol.family);
  }
}

/** The gratuitous frames come first, because all hosts learn from them. */
function roomAt({ budget, schedule }: Port, now: SteadyMs): SteadyMs {
  return budget?.roomAt("announcement", 1 + schedule.owedFrames, now) ?? now;
}
