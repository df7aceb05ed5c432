/*
 * The part "isolation" of the speaker. It tells the data plane when this node reaches no other node. The data plane
 * then stops answering ARP and NDP for an address if another speaker answers for it (core/l2/giving_way.ts).
 *
 * If two nodes cannot reach each other, the one that still works should keep the addresses. ARP cannot tell which one
 * that is, because it needs no route. This part therefore connects to the default gateway by TCP.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { Isolation } from "#core/l2/mod.ts";
import { isLinkLocal, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { log } from "../events.ts";
import { type Handlers, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";

/** The gateway is asked like a node, under a name that no node can have. */
const gatewayName = "default gateway";
/** A refused connection is an answer too. A firewall that drops packets to closed ports usually has one of these open. */
const gatewayPorts = [53, 443];
const askEveryMs = 5_000;
const answerWithinMs = 500;

const inputs = {
  needs: ["members", "config", "deadNodes", "reported", "isIsolated"],
  consults: ["defaultGateways", "takeoverDelayMs"],
} as const satisfies Inputs;
type IsolationView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "isolation". core/speaker/part.ts explains parts and their inputs. */
export const isolationPart = optionalPart({
  inputs,
  // The driver of that feature also asks the gateway. Without it, a working gateway would seem to be unreachable.
  requires: ["dead-nodes"],
  whenStopped: { actions: () => [{ do: "set-isolation", isolation: undefined }] },
  create: () => new IsolationCheck(),
});

class IsolationCheck {
  /** Undefined while the node is not alone. */
  #askedAt: SteadyMs | undefined;
  #hasAnswer = false;
  #dueAt: SteadyMs = Infinity;
  #isolation: Isolation | undefined;

  readonly handles: Handlers<IsolationView> = {
    "node-answered": ({ node }) => {
      if (node !== gatewayName) return;
      this.#hasAnswer = true;
      this.#dueAt = -Infinity;
    },
  };

  nextDeadline(): SteadyMs {
    return this.#dueAt;
  }

  *decide(view: IsolationView): Yields {
    const now = view.now.steadyMs;
    if (!isAlone(view)) {
      this.#askedAt = undefined;
      this.#dueAt = Infinity;
      return yield* this.#tell(undefined);
    }
    if (this.#askedAt === undefined || now >= this.#askedAt + askEveryMs) {
      this.#askedAt = now;
      this.#hasAnswer = false;
      // A TTL of 1 keeps the packet from reaching the gateway through a tunnel.
      const targets = askedGateways(view).flatMap((address) =>
        gatewayPorts.map((port) => ({ address, port, ttl: 1 })),
      );
      if (targets.length > 0) yield { do: "ask-node", node: gatewayName, targets };
    }
    const isKnown = this.#hasAnswer || now >= this.#askedAt + answerWithinMs;
    this.#dueAt = this.#askedAt + (isKnown ? askEveryMs : answerWithinMs);
    if (isKnown) yield* this.#tell(this.#find(view));
  }

  #find(view: IsolationView): Isolation | undefined {
    const { members, deadNodes, reported, tables, takeoverDelayMs } = view;
    const lost = members.list().filter(({ state }) => state !== "left");
    const isGatewayUnreachable = isCutOff(view) || (askedGateways(view).length > 0 && !this.#hasAnswer);
    // The network works, and only speakers are gone. With IPVS their nodes' kernels may answer ARP.
    if (!isGatewayUnreachable && !lost.every(({ node }) => deadNodes.has(node))) return undefined;
    // A speaker that has started during the fault has no facts of the others.
    const neighbours = tables.neighbourMacs();
    const macs = lost.flatMap(
      ({ node, address }) => reported.last(node)?.macs ?? neighbours.get(address) ?? [],
    );
    return macs.length > 0 ? { macs, reachesGateway: this.#hasAnswer, takeoverDelayMs } : undefined;
  }

  *#tell(isolation: Isolation | undefined): Yields {
    if (isEqual(isolation, this.#isolation)) return;
    this.#isolation = isolation;
    yield { do: "set-isolation", isolation };
    if (isolation)
      yield log("warn", "no other speaker is reached; this node gives way where one answers", {
        reachesGateway: isolation.reachesGateway,
      });
  }
}

function askedGateways({ defaultGateways, settings }: IsolationView): string[] {
  const family = parseAddress(settings.memberlistAddress)?.family;
  // A link-local address is reached whatever the routes say.
  return defaultGateways.filter((text) => {
    const address = parseAddress(text);
    return address && address.family === family && !isLinkLocal(address);
  });
}

/**
 * A node that hears neither heartbeats nor its gateway declares no other node dead until memberlist does. That takes seconds, and
 * minutes on a node without spare CPU time. Meanwhile the node may still answer on a second card.
 */
function isCutOff({ isIsolated, members }: IsolationView): boolean {
  return isIsolated && members.list().some(({ state, by }) => state === "alive" && by === "ring");
}

function isAlone(view: IsolationView): boolean {
  const { members, config } = view;
  if (config.l2Advertisements.length === 0) return false;
  if (isCutOff(view)) return true;
  const others = members.list();
  return others.some(({ state }) => state === "dead") && !others.some(({ node }) => members.isAlive(node));
}
