/* What an admin can do about a problem. A remedy is only offered; it goes through the preview like any other change. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { l2Annotations, poolAnnotations, type Resource, serviceAnnotations } from "#core/config/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { parseAddress, rangeContains } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { subnetsOf } from "./nodes.ts";
import type { Problem, Remedy } from "./shapes/overview.ts";
import { namedNodes, sessionRows } from "./speakers.ts";

type Target = Remedy["target"];
type Mend = (state: ClusterState, target: Target, params: Reason["params"]) => Remedy | undefined;

const byReason: Partial<Record<Reason["code"], Mend>> = {
  "bgp.other-as": useRouterAs,
  "lint.node-address": excludeNodeAddresses,
  "lint.gateway": (state, pool, { address }) => exclude(state, pool, [String(address)]),
  "lint.subnet-edge": (state, pool, { address }) => exclude(state, pool, [String(address)]),
  "lint.bgp-inside-subnet": (state, pool) => advertise(state, pool, "L2Advertisement"),
  "lint.subnet-on-some-nodes": (state, pool) => {
    const patch = annotating(l2Annotations.requireConnectedRoute.patch("true"));
    const target = onlyL2Advertisement(state, pool);
    return target && { label: reason("remedy.require-route"), target, patch };
  },
  "lint.rp-filter-bgp": (_, target) => {
    const patch = annotating(poolAnnotations.returnVia.patch("peer"));
    return { label: reason("remedy.return-via-peer"), target, patch };
  },
  "lint.interface-missing": useEveryInterface,
  "lint.subnet-on-other-interface": useEveryInterface,
  "annotation.misspelt": renameAnnotation,
  "pool.unknown": (_, target) => {
    const patch = annotating(serviceAnnotations.addressPool.patch(null));
    return { label: reason("remedy.any-pool"), target, patch };
  },
  "address.malformed": unpin,
  "address.outside-pools": unpin,
  "address.other-pool": unpin,
  "address.taken": unpin,
  "address.port-taken": unpin,
  "address.sharing-key": unpin,
  "address.excluded": unpin,
  "address.reserved": unpin,
};

export function remedyFor(state: ClusterState, problem: Problem): Remedy | undefined {
  const { kind, why } = problem;
  const target = targetOf(problem);
  if (!target) return undefined;
  if (kind === "pool-unadvertised") return advertise(state, target, fittingAdvertisement(state, target));
  const isFull = kind === "pool-full" || kind === "pool-nearly-full";
  const isEditable = target.kind !== "Service" && target.kind !== "Node";
  const edit = isEditable
    ? { label: reason(isFull ? "remedy.add-addresses" : "remedy.edit"), target }
    : undefined;
  return (why && byReason[why.code]?.(state, target, why.params)) ?? edit;
}

const objectKinds: readonly Target["kind"][] = [
  "IPAddressPool",
  "L2Advertisement",
  "BGPAdvertisement",
  "BGPPeer",
  "BFDProfile",
  "Community",
  "Node",
];

/** The object that the problem is about. */
function targetOf({ kind, subject }: Problem): Target | undefined {
  if (kind.startsWith("pool-")) return { kind: "IPAddressPool", name: subject };
  if (kind === "session-down") return { kind: "BGPPeer", name: subject };
  if (kind !== "service-pending" && !kind.startsWith("config-")) return undefined;
  const [first, name] = subject.split(" ");
  if (name === undefined) return { kind: "Service", ...splitServiceKey(subject) };
  const objectKind = objectKinds.find((one) => one === first);
  return objectKind && { kind: objectKind, name };
}

function annotating(annotations: Record<string, string | null>): Record<string, unknown> {
  return { metadata: { annotations } };
}

/** Not if the BGPPeer's number works for another node, or if a Node's annotation replaces it. */
function useRouterAs(
  state: ClusterState,
  target: Target,
  { actual, asked }: Reason["params"],
): Remedy | undefined {
  const isUsed = sessionRows(state).some(
    ({ peer, state: phase }) => peer === target.name && phase === "Established",
  );
  if (isUsed || state.config.peers.find(({ name }) => name === target.name)?.peerASN !== asked)
    return undefined;
  return {
    label: reason("remedy.use-as", { actual: Number(actual) }),
    target,
    patch: { spec: { peerASN: Number(actual) } },
  };
}

function excludeNodeAddresses(state: ClusterState, pool: Target): Remedy | undefined {
  const { ranges = [] } = state.config.pools.find(({ name }) => name === pool.name) ?? {};
  const inside = [...state.nodes.values()]
    .flatMap(({ internalIPs }) => internalIPs)
    .filter((text) => {
      const address = parseAddress(text);
      return address && ranges.some((range) => rangeContains(range, address));
    });
  return exclude(state, pool, inside);
}

function exclude(state: ClusterState, target: Target, addresses: readonly string[]): Remedy {
  const excluded = annotationsOf(state, target)?.[poolAnnotations.exclude.name]?.trim();
  const text = [excluded || [], addresses].flat().join(", ");
  const label = reason("remedy.exclude", { addresses: namedNodes(addresses) });
  return { label, target, patch: annotating(poolAnnotations.exclude.patch(text)) };
}

/** BGP if there is a router, and the pool is not in a subnet of the nodes. */
function fittingAdvertisement(state: ClusterState, pool: Target): "L2Advertisement" | "BGPAdvertisement" {
  const isLocal = subnetsOf(state).some(({ pools }) => pools.includes(pool.name));
  return isLocal || state.config.peers.length === 0 ? "L2Advertisement" : "BGPAdvertisement";
}

function advertise(
  { configuration }: ClusterState,
  { name: pool }: Target,
  kind: "L2Advertisement" | "BGPAdvertisement",
): Remedy {
  const isLayer2 = kind === "L2Advertisement";
  const existing = configuration?.resources[isLayer2 ? "l2Advertisements" : "bgpAdvertisements"] ?? [];
  let name = pool;
  for (let number = 2; existing.some(({ metadata }) => metadata.name === name); number++)
    name = `${pool}-${number}`;
  return {
    label: reason(isLayer2 ? "remedy.announce-layer2" : "remedy.announce-bgp"),
    target: { kind, name },
    object: { apiVersion: "metallb.io/v1beta1", kind, metadata: { name }, spec: { ipAddressPools: [pool] } },
  };
}

function onlyL2Advertisement({ config }: ClusterState, pool: Target): Target | undefined {
  const [only, ...others] = config.l2Advertisements.filter(({ pools }) => pools.has(pool.name));
  return only && others.length === 0 ? { kind: "L2Advertisement", name: only.name } : undefined;
}

function useEveryInterface(state: ClusterState, pool: Target): Remedy | undefined {
  const target = onlyL2Advertisement(state, pool);
  const patch = { ...annotating(l2Annotations.interfaces.patch(null)), spec: { interfaces: null } };
  return target && { label: reason("remedy.every-interface"), target, patch };
}

function renameAnnotation(state: ClusterState, target: Target, params: Reason["params"]): Remedy | undefined {
  const [name, nearest] = [String(params.name), String(params.nearest)];
  const annotations = annotationsOf(state, target) ?? {};
  const value = annotations[name];
  if (value === undefined || nearest in annotations) return undefined;
  const patch = annotating({ [name]: null, [nearest]: value });
  return { label: reason("remedy.rename", { nearest }), target, patch };
}

function unpin(_: ClusterState, target: Target): Remedy {
  const patch = {
    ...annotating(serviceAnnotations.loadBalancerIps.patch(null)),
    spec: { loadBalancerIP: null },
  };
  return { label: reason("remedy.any-address"), target, patch };
}

function annotationsOf(
  { book, nodes, configuration }: ClusterState,
  { kind, namespace, name }: Target,
): Readonly<Record<string, string>> | undefined {
  if (kind === "Service") return book.view(`${namespace}/${name}`)?.annotations;
  if (kind === "Node") return nodes.get(name)?.annotations;
  const objects: readonly Resource[] = Object.values(configuration?.resources ?? {}).flat();
  return objects.find((object) => object.kind === kind && object.metadata.name === name)?.metadata
    .annotations;
}
