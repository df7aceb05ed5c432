/** By which gateways replies leave (docs/topologies.md). */

import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { type Config, formatGateway, type Pool, peersOfPool } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Decision, TraceStep } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { namedNodes } from "./speakers.ts";

/** What the configuration asks for; undefined without the annotation. */
function wantedReturn(config: Config, { name: pool, policy }: Pool): Reason | undefined {
  const via = policy?.returnVia;
  if (via === undefined) return undefined;
  if (via !== "peer")
    return reason("return.via-gateway", { pool, gateway: via.map(formatGateway).join(", ") });
  const peers = peersOfPool(config, pool);
  return peers.length > 0 ? reason("return.via-peers", { pool, peers: peers.join(", ") }) : undefined;
}

/** The gateways that speakers have installed for a pool, each with its nodes. */
export function gatewaysInUse({ speakers }: ClusterState, pool: string): Reason[] {
  const used = speakers.announcers.states().flatMap(({ node, returnPath: { gateways = [], problem } = {} }) =>
    gateways
      .filter((each) => problem === undefined && each.interface !== undefined && each.pools.includes(pool))
      .map(({ address, peer }) => ({
        node,
        gateway: peer === undefined ? address : `${address} (${peer})`,
      })),
  );
  return [...Map.groupBy(used, ({ gateway }) => gateway)]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([gateway, all]) =>
      reason("return.in-use", { gateway, nodes: namedNodes(all.map(({ node }) => node)) }),
    );
}

export function returnSteps(state: ClusterState, { pool: name }: Decision): TraceStep[] {
  const pool = state.config.pools.find((each) => each.name === name);
  const wanted = pool && wantedReturn(state.config, pool);
  if (!pool || !wanted) return [];
  return [wanted, ...gatewaysInUse(state, pool.name)].map((why) => ({
    stage: "pool",
    subject: pool.name,
    verdict: "noted",
    why,
  }));
}

/** The pools whose replies take another way after a change; undefined if there are none. */
export function returnEffects(before: Config, after: Config): Reason[] | undefined {
  const earlier = new Map(before.pools.map((pool) => [pool.name, wantedReturn(before, pool)]));
  const changed = after.pools.flatMap((pool) => {
    const wanted = wantedReturn(after, pool);
    return isEqual(wanted, earlier.get(pool.name))
      ? []
      : (wanted ?? reason("return.by-routes", { pool: pool.name }));
  });
  return changed.length > 0 ? changed : undefined;
}
