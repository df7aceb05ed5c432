import type { Host } from "../os/lan.ts";
import type { Client } from "./../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";

const everyMs = 25;
const flowsMax = 300;

interface Flow {
  readonly service: string;
  readonly address: string;
  readonly bucket: number;
  readonly node: Host;
}

/**
 * docs/all_nodes.md: a flow whose node and Pod live is not cut. Flows begin all the time, and their packets enter at any
 * node that announces the address. Returns the function that ends the watch.
 */
export function watchFlows(world: World, addresses: Addresses, client: Client): () => void {
  const { scheduler, nodes, routers, operator } = world;
  const random = scheduler.randomFor("flows");
  const pick = <Item>(all: readonly Item[]): Item | undefined => all[Math.floor(random() * all.length)];
  const entriesOf = (address: string): Host[] =>
    [
      ...client.answered(address),
      ...nodes.filter((node) =>
        routers.some((router) =>
          router.routesFrom(node).some(({ prefix }) => prefix.startsWith(`${address}/`)),
        ),
      ),
    ].filter(({ hasPower }) => hasPower);
  const serves = (node: Host, service: string): boolean =>
    node.hasPower &&
    (!operator.wanted.service.get(service).isLocal ||
      operator.wanted.endpoints.get(service).nodes.includes(node.name));
  const passed = (from: Host, { service, address, bucket }: Omit<Flow, "node">, map): Host | undefined => {
    const table = `${address.includes(":") ? "ip6" : "ip"} metallb_buckets`;
    const lookUp = (set: string, key: string) =>
      from.tables.lookUp(table, set, key, performance.now())?.value;
    const chain = lookUp("ports", `${address} . tcp . ${operator.wanted.service.get(service).port}`);
    const gateway = lookUp(`${chain?.replace("jump ", "")}_${map}`, `${bucket}`);
    return gateway && nodes.find((node) => node.address === gateway || node.ipv6 === gateway);
  };

  /** A packet that reaches a node without power is lost, and sent again. */
  const send = (flow: Flow, entry: Host): void => {
    const owner = passed(entry, flow, "owner") ?? entry;
    const way = [entry, owner];
    const isOver = () => way.some((node) => node === flow.node || !node.hasPower);
    for (
      let node = passed(owner, flow, "first") ?? passed(owner, flow, "next");
      node && !isOver();
      node = passed(node, flow, "next")
    ) {
      if (way.includes(node, 2)) {
        scheduler.fail("flows-kept", `a packet for ${flow.address} loops: ${way.map(({ name }) => name)}`);
        return;
      }
      way.push(node);
    }
    way.push(passed(way.at(-1), flow, "owner") ?? way.at(-1));
    if (!isOver() && serves(way.at(-1), flow.service))
      scheduler.fail(
        "flows-kept",
        `a flow to ${flow.address} on ${flow.node.name} is reset after ${way.map(({ name }) => name)}`,
      );
  };

  let flows: Flow[] = [];
  let passedCount = 0;
  const timer = setInterval(() => {
    flows = flows.filter(({ node, service }) => serves(node, service));
    const entries = new Map(addresses.all().map((address) => [address, entriesOf(address)]));
    for (const flow of flows) for (const entry of entries.get(flow.address) ?? []) send(flow, entry);
    const [service, held] = pick([...addresses.held]);
    const syn = { service, address: pick(held), bucket: Math.floor(random() * 512) };
    const entry = pick(entries.get(syn.address) ?? []);
    const node = entry && (passed(entry, syn, "owner") ?? entry);
    if (!node || !serves(node, service)) return;
    if (node !== entry) passedCount++;
    // Some last long.
    flows[flows.length < flowsMax ? flows.length : Math.floor(random() ** 3 * flowsMax)] = { ...syn, node };
  }, everyMs);
  return () => {
    clearInterval(timer);
    if (passedCount === 0) scheduler.fail("flows-kept", "no flow was passed to another node");
  };
}
