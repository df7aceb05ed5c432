import { delaysReset, passedOn } from "../os/kernel.ts";
import type { Host } from "../os/lan.ts";
import type { Client } from "./../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";

const everyMs = 25;
const flowsMax = 300;
/** docs/services.md: so long after a link has begun to drop passed packets, none takes it. */
const avoidedAfterMs = 5_000;
/** docs/connections.md: no flow is cut if its node is back within this time. */
const shortFaultMs = 4_000;
/** After the last outage has ended, so long may a flow's packets be lost. */
const stallMaxMs = 3_000;

interface Flow {
  readonly service: string;
  readonly address: string;
  readonly bucket: number;
  /** Undefined until its SYN has arrived. */
  readonly node?: Host;
  readonly entry?: Host;
  formerEntries?: Host[];
  /** By node that has held back a reset: when it first did so since the flow last got through. */
  readonly resets?: Map<Host, number | undefined>;
}

/**
 * docs/services.md and docs/connections.md: a flow whose node and Pod live is not cut. Flows begin all the time, and their packets enter at any
 * node that announces the address. Returns the function that ends the watch.
 */
export function watchFlows(world: World, addresses: Addresses, client: Client): () => void {
  const { scheduler, nodes, routers, operator, lan } = world;
  const random = scheduler.randomFor("flows");
  const pick = <Item>(all: readonly Item[]): Item | undefined => all[Math.floor(random() * all.length)];
  const isReached = (node: Host): boolean => lan.reaches(routers[0].host, node);
  const reachedAtMs = new Map<Host, number>();
  /** The last time at which a node with power was cut off. Before the first, no flow may need a delayed reset or a round. */
  let outageAtMs: number | undefined;
  const entriesOf = (address: string): Host[] =>
    [
      ...client.answered(address),
      ...nodes.filter((node) =>
        routers.some((router) =>
          router.routesFrom(node).some(({ prefix }) => prefix.startsWith(`${address}/`)),
        ),
      ),
    ].filter(isReached);
  const serves = (node: Host, service: string): boolean =>
    node.hasPower &&
    (!operator.wanted.service.get(service).isLocal ||
      operator.wanted.endpoints.get(service).nodes.includes(node.name));
  let guards = 0;
  let guardsChangedAtMs = -Infinity;
  /** The nodes that a packet visits. It is lost, and sent again, at a node that is cut off or in a loop. */
  const wayOf = (
    { service, address, bucket, node, resets }: Flow,
    entry: Host,
  ): { way: Host[]; isLost: boolean } => {
    const segment = {
      address,
      bucket,
      port: operator.wanted.service.get(service).port,
      isSyn: !node,
      ttl: 64,
    };
    const way = [entry];
    for (let at = entry; at !== node && isReached(at); way.push(at)) {
      const hop = passedOn(at, { ...segment, isStray: resets?.has(at) });
      if (way.length > 100) scheduler.fail("flows-kept", `a packet for ${address} loops for ever`);
      if (way.length > 100) break;
      if (typeof hop !== "object") return { way, isLost: hop === "dropped" };
      if (hop.ttl >= 160 && outageAtMs === undefined) break;
      segment.ttl = hop.ttl;
      const from = at;
      at = nodes.find(({ address, ipv6 }) => hop.gateway === address || hop.gateway === ipv6);
      if (!lan.guards.values().some((drops) => drops(from, at))) continue;
      if (scheduler.nowMs > guardsChangedAtMs + avoidedAfterMs)
        scheduler.fail(
          "flows-kept",
          `${from.name} passes packets for ${address} to ${at.name}, which get lost`,
        );
      return { way: [...way, at], isLost: true };
    }
    return { way, isLost: !isReached(way.at(-1)) };
  };

  let passedCount = 0;
  const send = (flow: Flow, entry: Host): void => {
    const { way, isLost } = wayOf(flow, entry);
    const names = way.map(({ name }) => name);
    if (way.length > 1) passedCount++;
    // After a move, speakers may disagree for a moment about the order. About that of buckets they cannot.
    if (hasBuckets && way.length > nodes.length * (outageAtMs === undefined ? 1 : 2) + 3)
      scheduler.fail("flows-kept", `a packet for ${flow.address} loops: ${names}`);
    // A pair that passes nothing keeps no flow for the other node.
    const isSettled = scheduler.nowMs > guardsChangedAtMs + avoidedAfterMs;
    if (!isSettled || (guards > 0 && !(hasBuckets && entry === flow.entry))) return;
    const last = way.at(-1);
    const fail = (what: string) =>
      scheduler.fail("flows-kept", `a flow to ${flow.address} on ${flow.node.name} ${what} after ${names}`);
    const isReset = !isLost && last !== flow.node && serves(last, flow.service);
    // A segment that loops during a move ends at the wrong node, which must then hold its reset back.
    const hasLooped = way.length > nodes.length + 3;
    if (isReset && outageAtMs === undefined && !hasLooped) fail("is reset");
    else if (isReset) {
      flow.resets.set(last, flow.resets.get(last) ?? performance.now());
      if (!delaysReset(last, flow.address, flow.resets.get(last))) fail("is reset");
    } else if (!isLost && last === flow.node)
      for (const node of way) if (flow.resets.has(node)) flow.resets.set(node, undefined);
    // A flow's first stray segment at a node is always lost.
    const isStalled = isLost || (last !== flow.node && flow.resets.get(last) !== performance.now());
    if (!world.disturbances.isCalm(["rules"])) return;
    if (isStalled && scheduler.nowMs > (outageAtMs ?? Infinity) + stallMaxMs) fail("stalls");
  };
  const hasBuckets = operator.wanted.l2.get("l2").servesFromAll;

  let flows: Flow[] = [];
  const timer = setInterval(() => {
    if (lan.guards.size !== guards) [guards, guardsChangedAtMs] = [lan.guards.size, scheduler.nowMs];
    const settledAtMs = guardsChangedAtMs + avoidedAfterMs - 2 * everyMs;
    const isSettling = scheduler.nowMs > settledAtMs && scheduler.nowMs < settledAtMs + 2 * everyMs;
    const isSwitchSilent = !nodes.some(isReached);
    for (const node of nodes) {
      if (isReached(node) || isSwitchSilent) reachedAtMs.set(node, scheduler.nowMs);
      if (node.hasPower && !isReached(node)) outageAtMs = scheduler.nowMs;
    }
    flows = flows.filter(({ node }) => scheduler.nowMs <= reachedAtMs.get(node) + shortFaultMs);
    flows = flows.filter(
      ({ node, service }) => serves(node, service) && !(isSettling && (hasBuckets || guards === 0)),
    );
    const entries = new Map(addresses.all().map((address) => [address, entriesOf(address)]));
    for (const flow of flows) {
      const now = entries.get(flow.address) ?? [];
      // A client that has learnt the next announcer's MAC does not go back to the one that still answers.
      flow.formerEntries = flow.formerEntries.filter((node) => now.includes(node));
      for (const entry of now) if (!flow.formerEntries.includes(entry)) send(flow, entry);
    }
    const [service, held] = pick([...addresses.held]);
    const syn = { service, address: pick(held), bucket: Math.floor(random() * 512) };
    const entry = pick(entries.get(syn.address) ?? []);
    const { way = [], isLost } = entry ? wayOf(syn, entry) : {};
    const node = way.at(-1);
    if (!node || isLost || !serves(node, service)) return;
    const formerEntries = hasBuckets ? [] : entries.get(syn.address).filter((each) => each !== entry);
    // Some last long.
    flows[flows.length < flowsMax ? flows.length : Math.floor(random() ** 3 * flowsMax)] = {
      ...syn,
      node,
      entry,
      formerEntries,
      resets: new Map(),
    };
  }, everyMs);
  return () => {
    clearInterval(timer);
    if (passedCount === 0 && hasBuckets) scheduler.fail("flows-kept", "no flow was passed to another node");
  };
}
