import { type ClusterState, configurationAfter, type ValidatedConfiguration } from "#core/cluster/mod.ts";
import {
  type BgpPeer,
  type Config,
  type ConfigIssue,
  parseRange,
  peersOfPool,
  type Resource,
} from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { lintFindings, storedObject } from "#core/report/mod.ts";
import { isDnsSubdomain } from "#core/schema/mod.ts";
import { rangesIn } from "./typed.ts";

/** What the user has typed. */
export interface SetupRequest {
  readonly protocol: "layer2" | "bgp";
  /** Also the name of the advertisement. */
  readonly pool: string;
  /** Ranges or prefixes, separated by commas. */
  readonly addresses: string;
  /** These three are for BGP. */
  readonly peerAddress: string;
  readonly peerASN: string;
  readonly myASN: string;
}
export type SetupField = Exclude<keyof SetupRequest, "protocol">;

export interface SetupObject extends Resource {
  readonly apiVersion: string;
  readonly kind: "IPAddressPool" | "L2Advertisement" | "BGPAdvertisement" | "BGPPeer";
  readonly spec: Readonly<Record<string, unknown>>;
}

export interface SetupIssue extends Pick<ConfigIssue, "why"> {
  readonly field: SetupField;
  /** Shown if there is no reason. */
  readonly message?: string;
}

export interface SetupPlan {
  /** The objects that do not exist yet. The pool is last, so that no Service gets an address unless all are created. */
  readonly objects: readonly SetupObject[];
  /** Objects of these names exist with other values. */
  readonly taken: readonly SetupObject[];
  readonly issues: readonly SetupIssue[];
  /** Allowed, but probably not meant, such as a node's address in the pool. */
  readonly warnings: readonly Reason[];
}

/** An object that exists with the same values is not made again, so a request can be repeated after a failure. */
export function planSetup(state: ClusterState, request: SetupRequest): SetupPlan {
  const wanted = objectsOf(state, request);
  const objects = wanted.filter((object) => !storedObject(state, { ...object, ...object.metadata }));
  const taken = wanted.filter((object) => {
    const spec = storedObject(state, { ...object, ...object.metadata })?.spec as
      | Record<string, unknown>
      | undefined;
    const isDifferent = ([name, value]: [string, unknown]) => !isEqual(spec?.[name], value);
    return !objects.includes(object) && Object.entries(object.spec).some(isDifferent);
  });
  const typos = [...typosIn(request), ...routerIssues(state, request)];
  if (!state.configuration) return { objects, taken, issues: typos, warnings: [] };
  const configuration = configurationWith(state, state.configuration, objects);
  const isOurs = ({ kind, name }: { kind: string; name: string }) =>
    objects.some((object) => object.kind === kind && object.metadata.name === name);
  const issues = configuration.issues.filter(isOurs).map((issue) => ({ ...issue, field: fieldOf(issue) }));
  return {
    objects,
    taken,
    issues: [...typos, ...issues.filter(({ field }) => !typos.some((typo) => typo.field === field))],
    warnings: [
      ...lintFindings(state.after({ type: "configuration", configuration }))
        .filter(isOurs)
        .map(({ why }) => why),
      ...(request.protocol === "bgp" ? unaskedRoutes(configuration.config, wanted, objects) : []),
    ],
  };
}

/** The configuration after the objects have been created. */
export function configurationWith(
  state: ClusterState,
  configuration: ValidatedConfiguration,
  objects: readonly SetupObject[],
): ValidatedConfiguration {
  const nodes = [...state.nodes.values()];
  return objects.reduce(
    (before, object) => configurationAfter(before, nodes, { ...object, name: object.metadata.name, object }),
    configuration,
  );
}

/** An advertisement that names no peers sends its pools to every router. */
function unaskedRoutes(
  config: Config,
  wanted: readonly SetupObject[],
  created: readonly SetupObject[],
): Reason[] {
  const nameOf = (objects: readonly SetupObject[], kind: SetupObject["kind"]): string | undefined =>
    objects.find((object) => object.kind === kind)?.metadata.name;
  const [pool = "", newPeer] = [nameOf(wanted, "IPAddressPool"), nameOf(created, "BGPPeer")];
  const pools = config.pools
    .map(({ name }) => name)
    .filter((name) => name !== pool && peersOfPool(config, name).some((peer) => peer === newPeer));
  const peers = peersOfPool(config, pool).filter((peer) => peer !== nameOf(wanted, "BGPPeer"));
  return [
    ...(pools.length > 0 ? [reason("setup.peer-gets-pools", { known: pools.join(", ") })] : []),
    ...(peers.length > 0 ? [reason("setup.pool-to-peers", { peers: peers.join(", ") })] : []),
  ];
}

/** What makes a valid BGPPeer useless for the request. */
function routerIssues(
  state: ClusterState,
  { protocol, peerAddress: address, addresses }: SetupRequest,
): SetupIssue[] {
  const router = protocol === "bgp" ? parseAddress(address) : undefined;
  if (!router) return [];
  const node = state.nodes.values().find(({ internalIPs }) => internalIPs.some((ip) => ip === address));
  if (node)
    return [{ field: "peerAddress", why: reason("setup.router-is-node", { address, node: node.name }) }];
  const hasOtherFamily = rangesIn(addresses)
    .map(parseRange)
    .some((range) => "first" in range && range.first.family !== router.family);
  if (!hasOtherFamily || peerAt(state, address)?.dualStackAddressFamily) return [];
  const family = router.family === "ipv4" ? "IPv6" : "IPv4";
  return [{ field: "addresses", why: reason("setup.other-family", { address, family }) }];
}

function peerAt({ config }: ClusterState, address: string): BgpPeer | undefined {
  return config.peers.find(({ peerAddress }) => peerAddress && formatAddress(peerAddress) === address);
}

/** What the API server's schema would refuse, so that the configuration's own rules do not check it. */
function typosIn(request: SetupRequest): SetupIssue[] {
  const { pool: name, protocol } = request;
  const why = name === "" ? reason("metadata.no-name") : reason("metadata.name", { name, limit: 253 });
  const numbers = protocol === "bgp" ? (["peerASN", "myASN"] as const) : [];
  const isAsNumber = (text: string): boolean =>
    /^\d+$/.test(text) && Number(text) >= 1 && Number(text) < 2 ** 32;
  return [
    ...(isDnsSubdomain(name) ? [] : [{ field: "pool", why } as const]),
    ...numbers
      .filter((field) => !isAsNumber(request[field]))
      .map((field) => ({ field, why: reason("text.as-number", { text: request[field] }) })),
  ];
}

/** The router and the AS numbers of an existing BGPPeer, which a further pool will usually share. */
export function existingPeer({
  config,
}: ClusterState): Pick<SetupRequest, "peerAddress" | "peerASN" | "myASN"> | undefined {
  const { peerAddress, peerASN, myASN } =
    config.peers.find((each) => each.peerAddress && typeof each.peerASN === "number") ?? {};
  return (
    peerAddress && { peerAddress: formatAddress(peerAddress), peerASN: String(peerASN), myASN: String(myASN) }
  );
}

function objectsOf(state: ClusterState, request: SetupRequest): SetupObject[] {
  const named = { apiVersion: "metallb.io/v1beta1", metadata: { name: request.pool } };
  const addresses = rangesIn(request.addresses);
  const pool: SetupObject = { ...named, kind: "IPAddressPool", spec: { addresses } };
  const spec = { ipAddressPools: [request.pool] };
  if (request.protocol === "layer2") return [{ ...named, kind: "L2Advertisement", spec }, pool];
  const { peerAddress } = request;
  const known = peerAt(state, peerAddress);
  const peer: SetupObject = {
    apiVersion: "metallb.io/v1beta2",
    kind: "BGPPeer",
    metadata: { name: known?.name ?? freeName(state, "BGPPeer", "router", "router") },
    spec: {
      myASN: Number(request.myASN),
      peerASN: Number(request.peerASN),
      peerAddress,
      // Without it, an update of the speakers withdraws their routes. An existing peer is used as it is.
      ...(!known && { enableGracefulRestart: true }),
    },
  };
  return [peer, { ...named, kind: "BGPAdvertisement", spec }, pool];
}

function fieldOf({ kind, path }: ConfigIssue): SetupField {
  if (kind !== "BGPPeer") return path.startsWith("metadata") ? "pool" : "addresses";
  return (["myASN", "peerASN"] as const).find((field) => path === `spec.${field}`) ?? "peerAddress";
}

export function freePoolName(state: ClusterState): string {
  return freeName(state, "IPAddressPool", state.config.pools.length === 0 ? "first-pool" : "pool-2", "pool");
}

function freeName(state: ClusterState, kind: SetupObject["kind"], first: string, stem: string): string {
  let name = first;
  for (let number = 2; storedObject(state, { kind, name }); number++) name = `${stem}-${number}`;
  return name;
}
