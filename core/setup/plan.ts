import { type ClusterState, configurationAfter } from "#core/cluster/mod.ts";
import type { ConfigIssue, Resource } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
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
  const typos = typosIn(request);
  if (!state.configuration) return { objects, taken, issues: typos, warnings: [] };
  const nodes = [...state.nodes.values()];
  const configuration = objects.reduce(
    (before, object) => configurationAfter(before, nodes, { ...object, name: object.metadata.name, object }),
    state.configuration,
  );
  const isOurs = ({ kind, name }: { kind: string; name: string }) =>
    objects.some((object) => object.kind === kind && object.metadata.name === name);
  const issues = configuration.issues.filter(isOurs).map((issue) => ({ ...issue, field: fieldOf(issue) }));
  return {
    objects,
    taken,
    issues: [...typos, ...issues.filter(({ field }) => !typos.some((typo) => typo.field === field))],
    warnings: lintFindings(state.after({ type: "configuration", configuration }))
      .filter(isOurs)
      .map(({ why }) => why),
  };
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
  const known = state.config.peers.find(
    (one) => one.peerAddress && formatAddress(one.peerAddress) === peerAddress,
  );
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
