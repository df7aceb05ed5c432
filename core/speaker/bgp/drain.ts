/*
 * The part "bgp-drain" of the speaker. It decides whether this node is drained over BGP, and how far the drain has got. A drained
 * node first adds GRACEFUL_SHUTDOWN to its routes (RFC 8326), and then withdraws those that the routers can do without
 * (core/bgp/routes/drained_routes.ts).
 */
import { isDraining } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { whyCordonKeepsRoutes } from "#core/traffic/mod.ts";
import { essentialPart, type Inputs, type ViewOf, type Yields } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/** How long routers have to move the traffic by the community, before the routes are withdrawn. */
const communityMs = 5_000;

const inputs = { needs: ["config", "nodes", "nodeFacts"], consults: ["phase"] } as const satisfies Inputs;
type DrainView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "bgp-drain". core/speaker/part.ts explains parts and their inputs. */
export const bgpDrainPart = essentialPart({
  inputs,
  provides: ["bgpDrain"],
  from: "joining",
  create: () => new BgpDrain(),
});

class BgpDrain {
  #step: ProvidedValues["bgpDrain"] = "none";
  #withdrawsAt: SteadyMs = Infinity;

  results(): Pick<ProvidedValues, "bgpDrain"> {
    return { bgpDrain: this.#step };
  }

  nextDeadline(): SteadyMs {
    return this.#step === "community" ? this.#withdrawsAt : Infinity;
  }

  *decide(view: DrainView): Yields {
    const now = view.now.steadyMs;
    const isDrained = isDrainedOverBgp(view);
    if (isDrained !== (this.#step !== "none")) {
      // A speaker that starts on a drained node continues its predecessor's drain.
      this.#withdrawsAt = view.phase === "running" ? now + communityMs : now;
      yield { do: "set-facts", facts: { withdrawsRoutes: isDrained || undefined } };
    }
    if (isDrained) this.#step = now < this.#withdrawsAt ? "community" : "withdrawn";
    else this.#step = "none";
  }
}

/** The annotation `metallb.io/drain` always drains the node. A cordon does so only if the connections survive. */
function isDrainedOverBgp({ settings, nodes, nodeFacts, config }: DrainView): boolean {
  const own = nodeFacts.find(({ name }) => name === settings.nodeName);
  if (!own?.isDraining || config.peers.length === 0) return false;
  const cluster = { nodes: nodeFacts, ignoreExcludeLabel: settings.ignoreExcludeLabel };
  return isDraining(nodes.get(own.name) ?? {}) || !whyCordonKeepsRoutes(own, cluster, config);
}
