/** What the operator can change, as plain data, and the objects that say it. */
import type { KubeObject } from "#k8s/mod.ts";
import { configObject, ownNamespace, sliceOf } from "../../objects.ts";

export const clusterAsn = 64512;
/** An annotation can give a node this AS, which no router expects. */
export const unexpectedAsn = 64601;
export const routers = {
  external: { address: "192.168.0.1", asn: 64513 },
  internal: { address: "192.168.0.2", asn: clusterAsn },
};
/** An address of a pool is one of these with a digit added. */
export const poolStems = { lan: ["192.168.200.", "fd00::200:"], routed: ["203.0.113.", "2001:db8::"] };
export type PoolName = keyof typeof poolStems;

export const otherBalancerAddress = "192.168.100.1";

/** Whether some version of a pool can have the address. */
export function isOfPool(address: string): boolean {
  return Object.values(poolStems)
    .flat()
    .some((stem) => address.startsWith(stem));
}

export const tenants = ["red", "green", "blue"];

/** A Service such as `red-1` is a tenant's. */
export function namespaceOf(service: string): string {
  if (service === "metallb-webhook-service") return ownNamespace;
  return tenants.find((tenant) => service.startsWith(`${tenant}-`)) ?? "default";
}

const zoneLabel = "topology.kubernetes.io/zone";

/** The settings of each kind of object. `zone` selects nodes. */
export interface Settings {
  service: {
    families: ("IPv4" | "IPv6")[];
    port: number;
    isClusterIP?: boolean;
    isLocal?: boolean;
    sharingKey?: string;
    pool?: string;
    address?: string;
    /** Addresses of each family. */
    count?: number;
    /** Further annotations, by their full names. */
    more?: Record<string, string>;
  };
  endpoints: { nodes: string[] };
  node: { zone: string; isDrained?: boolean; isExcluded?: boolean };
  pool: { first: number; last: number; more?: Record<string, string> };
  l2: {
    pools: string[];
    zone?: string;
    failback?: string;
    endpointDelay?: string;
    isSpread?: boolean;
    servesFromAll?: boolean;
  };
  bgp: { pools: string[]; zone?: string; community?: string; localPref?: number; servesFromAll?: boolean };
  peer: {
    holdSeconds: number;
    zone?: string;
    hasBfd?: boolean;
    isGraceful?: boolean;
    more?: Record<string, string>;
  };
  invalid: Record<string, never>;
  /** A pool that no Service uses. It conflicts with the others that have one of its blocks. */
  rival: { blocks: number[] };
}

export type Kind = keyof Settings;

/** Creates or replaces an object; without `to`, deletes it. */
export type Change<Of extends Kind = Kind> = { [K in Of]: { set: K; name: string; to?: Settings[K] } }[Of];

/** They pass the schema, and must have no effect. */
export const invalidObjects: Readonly<Record<string, readonly [kind: string, spec: object]>> = {
  "no-address": ["IPAddressPool", { addresses: ["192.168.300.0/24"] }],
  backwards: ["IPAddressPool", { addresses: ["10.9.0.9-10.9.0.1"] }],
  "no-peer-address": ["BGPPeer", { myASN: clusterAsn, peerASN: 1, peerAddress: "router" }],
  "unknown-community": ["BGPAdvertisement", { communities: ["unknown"] }],
  "bad-selector": [
    "L2Advertisement",
    { nodeSelectors: [{ matchExpressions: [{ key: "a", operator: "Near" }] }] },
  ],
};

export function poolAddresses(name: string, { first, last }: Settings["pool"]): string[][] {
  const digits = Array.from({ length: last - first + 1 }, (_, index) => first + index);
  return poolStems[name as PoolName].map((stem) => digits.map((digit) => `${stem}${digit}`));
}

export const objectOf: { readonly [K in Kind]: (name: string, settings: Settings[K]) => KubeObject } = {
  service: (name, { families, port, isClusterIP, isLocal, sharingKey, pool, address, count, more }) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      ...{ name, namespace: namespaceOf(name) },
      annotations: {
        ...more,
        ...annotations({
          "allow-shared-ip": sharingKey,
          "address-pool": pool,
          loadBalancerIPs: address,
          addresses: count?.toString(),
        }),
      },
    },
    spec: {
      ...{ selector: { app: name }, ports: [{ port, protocol: "TCP" }], ipFamilies: families },
      ipFamilyPolicy: families.length === 2 ? "RequireDualStack" : "SingleStack",
      type: isClusterIP ? "ClusterIP" : "LoadBalancer",
      ...(!isClusterIP && { externalTrafficPolicy: isLocal ? "Local" : "Cluster" }),
    },
  }),
  endpoints(name, { nodes }) {
    const slice = sliceOf(name, nodes, true);
    return { ...slice, metadata: { ...slice.metadata, namespace: namespaceOf(name) } };
  },
  node: (name, { zone, isDrained, isExcluded }) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: {
        [zoneLabel]: zone,
        ...(isExcluded && { "node.kubernetes.io/exclude-from-external-load-balancers": "" }),
      },
      annotations: annotations({ drain: isDrained && "true" }),
    },
  }),
  pool: (name, range) =>
    configObject(
      "IPAddressPool",
      name,
      {
        addresses: poolAddresses(name, range).map((all) => `${all[0]}-${all.at(-1)}`),
      },
      range.more,
    ),
  l2: (name, { pools, zone, failback, endpointDelay, isSpread, servesFromAll }) =>
    configObject(
      "L2Advertisement",
      name,
      { ipAddressPools: pools, ...nodeSelectors(zone) },
      annotations({
        failback,
        "endpoint-delay": endpointDelay,
        spread: isSpread && "bounded",
        "serve-from": servesFromAll && "all-nodes",
      }),
    ),
  bgp: (name, { pools, zone, community, localPref, servesFromAll }) =>
    configObject(
      "BGPAdvertisement",
      name,
      {
        ...{ ipAddressPools: pools, ...(localPref && { localPref }), ...nodeSelectors(zone) },
        ...(community && { communities: [community] }),
      },
      annotations({ "serve-from": servesFromAll && "all-nodes" }),
    ),
  peer(name, { holdSeconds, zone, hasBfd, isGraceful, more }) {
    const { address, asn } = routers[name as keyof typeof routers];
    return configObject(
      "BGPPeer",
      name,
      {
        ...{ myASN: clusterAsn, peerASN: asn, peerAddress: address, dualStackAddressFamily: true },
        ...{
          holdTime: `${holdSeconds}s`,
          enableGracefulRestart: isGraceful ?? false,
          ...nodeSelectors(zone),
        },
        ...(hasBfd && { bfdProfile: "bfd" }),
      },
      more,
    );
  },
  invalid(name) {
    const [kind = "", spec = {}] = invalidObjects[name] ?? [];
    return configObject(kind, name, spec);
  },
  rival: (name, { blocks }) =>
    configObject("IPAddressPool", name, {
      addresses: blocks.map((block) => `10.8.${block}.0/24`),
      autoAssign: false,
    }),
};

function annotations(values: Record<string, string | false | undefined>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => (value ? [[`metallb.io/${name}`, value]] : [])),
  );
}

function nodeSelectors(zone: string | undefined): object {
  return zone === undefined ? {} : { nodeSelectors: [{ matchLabels: { [zoneLabel]: zone } }] };
}
