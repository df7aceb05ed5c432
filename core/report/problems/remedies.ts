/* The changes that the console and `status` offer for a problem. Each goes through the preview like any other change. */

import type { ClusterState } from "#core/cluster/mod.ts";
import { type BgpPeer, l2Annotations, poolAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { parseAddress, rangeContains } from "#core/net/mod.ts";
import { problemTable, type Subject } from "#core/problem/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { subnetsOf } from "../nodes.ts";
import { annotationsOf, storedObject } from "../objects.ts";
import { ownerOf, ownerOfService } from "../owner.ts";
import type { Remedy } from "../shapes/overview.ts";
import { namedNodes, sessionRows } from "../speakers.ts";
import type { Detected } from "./detected.ts";

type Target = Remedy["target"];
/** Builds the remedy for a problem, or returns undefined if it cannot be fixed in this way now. */
type Mend = (state: ClusterState, target: Target, why: Reason) => Remedy | undefined;

const mends: Readonly<Record<Extract<ReasonCode, `remedy.${string}`>, Mend>> = {
  "remedy.edit": edit,
  "remedy.add-addresses": (_, target) => ({ label: reason("remedy.add-addresses"), target }),
  "remedy.use-as": useRouterAs,
  "remedy.swap-as": swapAsNumbers,
  "remedy.graceful-restart": useGracefulRestart,
  "remedy.exclude": (state, pool, { code, params }) =>
    code === "lint.node-address"
      ? excludeNodeAddresses(state, pool)
      : exclude(state, pool, [String(params.address)]),
  "remedy.announce": (state, pool) => advertise(state, pool, fittingAdvertisement(state, pool)),
  "remedy.announce-layer2": (state, pool) => advertise(state, pool, "L2Advertisement"),
  "remedy.announce-bgp": (state, pool) => advertise(state, pool, "BGPAdvertisement"),
  "remedy.require-route": (state, pool) => {
    const patch = annotating(l2Annotations.requireConnectedRoute.patch("true"));
    const target = onlyL2Advertisement(state, pool);
    return target && { label: reason("remedy.require-route"), target, patch };
  },
  "remedy.return-via-peer": (_, target) => {
    const patch = annotating(poolAnnotations.returnVia.patch("peer"));
    return { label: reason("remedy.return-via-peer"), target, patch };
  },
  "remedy.every-interface": useEveryInterface,
  "remedy.rename": renameAnnotation,
  "remedy.any-pool": dropRequest,
  "remedy.any-address": dropRequest,
};

export function remedyFor(state: ClusterState, { code, subject, why }: Detected): Remedy | undefined {
  const { action } = problemTable[code];
  const { kind, name } = subject;
  if (action === undefined || kind === "Address" || kind === "Cluster") return undefined;
  const target = kind === "Service" ? { kind, ...splitServiceKey(name) } : { kind, name };
  const remedy = mends[action](state, target, why ?? reason(code)) ?? edit(state, target);
  const owner = remedy?.patch && ownerOfTarget(state, remedy.target);
  return owner ? { ...remedy, owner } : remedy;
}

function ownerOfTarget(state: ClusterState, target: Target): Remedy["owner"] {
  if (target.kind === "Service") {
    const view = state.allocations.view(subjectOf(target).name);
    return view && ownerOfService(view);
  }
  const object = storedObject(state, target);
  return object && ownerOf(object);
}

/** The console has no form for Services and Nodes. */
function edit(_: ClusterState, target: Target): Remedy | undefined {
  return target.kind === "Service" || target.kind === "Node"
    ? undefined
    : { label: reason("remedy.edit"), target };
}

function subjectOf({ kind, namespace, name }: Target): Subject {
  return { kind, name: namespace === undefined ? name : `${namespace}/${name}` };
}

function annotating(annotations: Record<string, string | null>): Record<string, unknown> {
  return { metadata: { annotations } };
}

/** The BGPPeer whose AS numbers are wrong for all nodes: no session works with them, and no Node's annotation replaces them. */
function wrongPeer(state: ClusterState, target: Target, { params }: Reason): BgpPeer | undefined {
  const isUsed = sessionRows(state).some(
    ({ peer, state: phase }) => peer === target.name && phase === "Established",
  );
  const peer = state.config.peers.find(({ name }) => name === target.name);
  return !isUsed && peer?.peerASN === params.asked ? peer : undefined;
}

function useRouterAs(state: ClusterState, target: Target, why: Reason): Remedy | undefined {
  if (!wrongPeer(state, target, why)) return undefined;
  const peerASN = Number(why.params.actual);
  return { label: reason("remedy.use-as", { actual: peerASN }), target, patch: { spec: { peerASN } } };
}

function swapAsNumbers(state: ClusterState, target: Target, why: Reason): Remedy | undefined {
  const peer = wrongPeer(state, target, why);
  if (!peer || peer.myASN !== why.params.actual) return undefined;
  const patch = { spec: { myASN: peer.peerASN, peerASN: peer.myASN } };
  return { label: reason("remedy.swap-as"), target, patch };
}

/** The CRD lets the field be added, but not changed. */
function useGracefulRestart(state: ClusterState, target: Target): Remedy | undefined {
  if ("enableGracefulRestart" in Object(storedObject(state, target)?.spec)) return undefined;
  return {
    label: reason("remedy.graceful-restart"),
    target,
    patch: { spec: { enableGracefulRestart: true } },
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
  const excluded = annotationsOf(state, subjectOf(target))?.[poolAnnotations.exclude.name]?.trim();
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
  state: ClusterState,
  { name: pool }: Target,
  kind: "L2Advertisement" | "BGPAdvertisement",
): Remedy {
  const isLayer2 = kind === "L2Advertisement";
  let name = pool;
  for (let number = 2; storedObject(state, { kind, name }); number++) name = `${pool}-${number}`;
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

function renameAnnotation(state: ClusterState, target: Target, { params }: Reason): Remedy | undefined {
  const [name, nearest] = [String(params.name), String(params.nearest)];
  const annotations = annotationsOf(state, subjectOf(target)) ?? {};
  const value = annotations[name];
  if (value === undefined || nearest in annotations) return undefined;
  const patch = annotating({ [name]: null, [nearest]: value });
  return { label: reason("remedy.rename", { nearest }), target, patch };
}

/** For a Service that waits because of what it asks for. */
function dropRequest({ allocations }: ClusterState, target: Target, { code }: Reason): Remedy | undefined {
  if (code === "pool.unknown") {
    const patch = annotating(serviceAnnotations.addressPool.patch(null));
    return { label: reason("remedy.any-pool"), target, patch };
  }
  const view = allocations.view(subjectOf(target).name);
  const isPinned = view && (view.loadBalancerIP || serviceAnnotations.loadBalancerIps.text(view));
  if (!isPinned || !(code.startsWith("address.") || code === "external.reserved")) return undefined;
  const patch = {
    ...annotating(serviceAnnotations.loadBalancerIps.patch(null)),
    spec: { loadBalancerIP: null },
  };
  return { label: reason("remedy.any-address"), target, patch };
}
