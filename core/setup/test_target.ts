import { type BgpSessionRow, type ClusterState, compareText } from "#core/cluster/mod.ts";
import { type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { serviceDetail, sessionRows } from "#core/report/mod.ts";

/** What the cluster's state says about the way to an address. The network is asked only if all have passed. */
export type TestStep = { readonly hasPassed: boolean; readonly why?: Reason } & (
  | {
      readonly step: "sessions";
      readonly up: number;
      readonly total: number;
      readonly error?: BgpSessionRow["lastError"];
    }
  | { readonly step: "address"; readonly address: string }
  | { readonly step: "layer2" | "bgp" | "unannounced"; readonly nodes: readonly string[] }
);

export interface TestTarget {
  readonly steps: readonly TestStep[];
  readonly address?: IpAddress;
  /** A TCP port, if the Service has endpoints. */
  readonly port?: number;
  /** The node that asks and connects: one that does not announce on layer 2, if there is one. */
  readonly from?: string;
  /** Whether `from` can ask by ARP or NDP: a node does not hear its own answer. */
  readonly canAsk: boolean;
}

/** The pool's Service that shows most: one that takes connections, if there is one. */
export function serviceToTest(state: ClusterState, pool: string): string | undefined {
  const services = [...state.book.decisions()]
    .filter((decision) => decision.pool === pool && decision.addresses.length > 0)
    .map(({ service }) => service)
    .sort(compareText);
  return services.find((service) => portOf(state, service) !== undefined) ?? services[0];
}

/** The BGPPeers that get the pool's routes. */
export function peersOfPool({ config }: ClusterState, pool: string): string[] {
  const advertisements = config.bgpAdvertisements.filter(({ pools }) => pools.has(pool));
  return config.peers
    .map(({ name }) => name)
    .filter((name) => advertisements.some(({ peers }) => peers.length === 0 || peers.includes(name)));
}

/** Ends at the first step that fails. Without a Service there is only the step of the sessions. */
export function testTarget(state: ClusterState, pool: string, service: string | undefined): TestTarget {
  const peers = peersOfPool(state, pool);
  const steps =
    peers.length === 0 ? [] : [sessionStep(sessionRows(state).filter(({ peer }) => peers.includes(peer)))];
  if (service === undefined) return { steps, canAsk: false };
  const { addresses: [text = ""] = [], announcers = [], pending: why } = serviceDetail(state, service) ?? {};
  const address = parseAddress(text);
  steps.push({
    step: "address",
    address: text,
    hasPassed: address !== undefined,
    why: address ? undefined : why,
  });
  if (!address) return { steps, canAsk: false };
  if (announcers.length === 0) steps.push({ step: "unannounced", nodes: [], hasPassed: false, why });
  for (const [step, some] of Map.groupBy(announcers, ({ protocol }) => protocol))
    steps.push({ step, nodes: some.map(({ node }) => node), hasPassed: true });
  const answering = state.speakers.announcers.answeringFor(text);
  const nodes = state.speakers.announcers
    .states()
    .map(({ node }) => node)
    .sort(compareText);
  const other = nodes.find((node) => !answering.includes(node));
  const canAsk = answering.length > 0 && other !== undefined;
  return { steps, address, port: portOf(state, service), from: other ?? nodes[0], canAsk };
}

function sessionStep(sessions: readonly BgpSessionRow[]): TestStep {
  const down = sessions.filter(({ state }) => state !== "Established");
  const [up, total] = [sessions.length - down.length, sessions.length];
  const [error] = down.flatMap(({ lastError }) => lastError ?? []).sort((a, b) => b.at - a.at);
  return { step: "sessions", up, total, error, hasPassed: total > 0 && up === total };
}

function portOf({ services, book }: ClusterState, service: string): number | undefined {
  if (!services.get(service)?.endpointsReady) return undefined;
  return book.view(service)?.ports.find(({ protocol }) => protocol === "TCP")?.port;
}
