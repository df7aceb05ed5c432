import { announceBgp } from "#core/bgp/routes/mod.ts";
import { lint } from "#core/config/mod.ts";
import { type EndpointView, type NodeView, serviceKey } from "#core/ipam/mod.ts";
import { formatPrefix, parseAddress } from "#core/net/mod.ts";
import type { ServiceTrial, TrialRoute } from "#core/report/mod.ts";
import { type Clock, type Informer, resources, serviceView, type VersionedService } from "#k8s/mod.ts";
import { explain } from "../explain.ts";
import { lintFacts } from "../findings.ts";
import { poolRefusals } from "../pool_refusals.ts";
import type { World } from "../world.ts";
import type { ChangePreview } from "./change_preview.ts";
import { invalid, readObject } from "./read_object.ts";

interface Parts {
  changePreview: Pick<ChangePreview, "withService">;
  services: Pick<Informer<VersionedService>, "get" | "values">;
  nodes: Pick<Informer<NodeView>, "values">;
  speakers: { gateways(): string[] };
  clock: Pick<Clock, "now">;
}

/**
 * Predicts the result of creating a Service: its address, its announcers and its routes. Its Pods are assumed to run on
 * the given nodes, by default on every node.
 */
export function tryService(text: string, podNodes: readonly string[], parts: Parts): ServiceTrial {
  const { changePreview, services, nodes, speakers, clock } = parts;
  const written = writtenService(text, parts);
  const key = serviceKey(written);
  const known = services.get(key);
  // An existing Service keeps its address and status: only the edited parts change.
  const service = known ? { ...written, ...storedFieldsOf(known) } : written;
  const all = Array.from(nodes.values(), ({ name }) => name);
  const unknown = podNodes.find((node) => !all.includes(node));
  if (unknown !== undefined) throw invalid(`there is no node "${unknown}"`);
  const endpoints = (podNodes.length > 0 ? podNodes : all).map(
    (nodeName, index): EndpointView => ({ addresses: [`pod-${index}`], nodeName, canServe: true }),
  );
  const { book, world } = changePreview.withService(service, endpoints);
  const decision = book.announced(key);
  const { addresses = [], pool, pending } = decision ?? {};
  const [address] = addresses;
  const election =
    address !== undefined && world.config.l2Advertisements.some(({ pools }) => pools.has(pool ?? ""))
      ? world.election(address)
      : undefined;
  const routes = routesOf(key, world);
  const why =
    pending ?? (decision && !election?.winner && routes.length === 0 && world.whyUnannounced(decision));
  const refusals = poolRefusals(decision?.trace ?? []);
  const neighbours = addresses.flatMap((each) => [...world.holdersOf(each)]).filter((each) => each !== key);
  const facts = lintFacts({
    services: { values: () => [service, ...neighbours.flatMap((each) => services.get(each) ?? [])].values() },
    ...{ nodes, book, speakers },
  });
  const isConcerned = (kind: string, name: string) =>
    (kind === "Service" && name === key) || (kind === "IPAddressPool" && name === pool);
  return {
    service: {
      ...{ namespace: service.namespace, name: service.name, addresses: [...addresses] },
      ...(pool !== undefined && { pool }),
      ports: service.ports.map(({ port, protocol }) => `${port}/${protocol}`),
      externalTrafficPolicy: service.externalTrafficPolicy,
      endpointsReady: endpoints.length,
      announcers: [
        ...(election?.winner === undefined ? [] : [{ node: election.winner, protocol: "layer2" } as const]),
        ...[...new Set(routes.flatMap(({ nodes: from }) => from))].map(
          (node) => ({ node, protocol: "bgp" }) as const,
        ),
      ],
      createdAt: known?.creationTimestampMs ?? clock.now(),
      ...(why && { pending: why }),
      ...(addresses.length === 0 && refusals.length > 0 && { refusals }),
      trace: decision ? explain(decision, world) : [],
      events: [],
    },
    exists: known !== undefined,
    backups: election?.ranking.filter(({ rank }) => rank > 1).map(({ node }) => node) ?? [],
    routes,
    sharedWith: [...new Set(neighbours)],
    warnings: lint(world.config, facts)
      .filter(({ kind, name }) => isConcerned(kind, name))
      .map((finding) => finding.why),
  };
}

/** Adds the API server's defaults, as far as they matter here. */
function writtenService(text: string, { services, nodes, clock }: Parts): VersionedService {
  const { metadata, spec, ...rest } = readObject(text, resources.services);
  const given = (typeof spec === "object" && spec !== null ? spec : {}) as Record<string, unknown>;
  try {
    return serviceView({
      ...rest,
      metadata: {
        namespace: "default",
        ...metadata,
        ...{ uid: "new", resourceVersion: "0", creationTimestamp: new Date(clock.now()).toISOString() },
      },
      spec: { ...given, clusterIPs: clusterIPsFor(given, services, nodes) },
    });
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}

/** The families in which the Service would get an address; by default the cluster's first family. */
function clusterIPsFor(
  { ipFamilies, ipFamilyPolicy }: Record<string, unknown>,
  services: Parts["services"],
  nodes: Parts["nodes"],
): string[] {
  const examples = { ipv4: "10.96.0.254", ipv6: "fd00:10:96::fffe" };
  const named = (Array.isArray(ipFamilies) ? ipFamilies : []).map((one) =>
    one === "IPv6" ? "ipv6" : "ipv4",
  );
  const seen =
    [...services.values()].find(({ clusterIPs }) => parseAddress(clusterIPs[0] ?? ""))?.clusterIPs ?? [];
  const [node] = nodes.values();
  const ofCluster = [...seen, ...(node?.podCIDRs ?? [])].map((text) =>
    text.includes(":") ? "ipv6" : "ipv4",
  );
  const families = [...new Set([...named, ...ofCluster, "ipv4" as const])];
  if (ipFamilyPolicy === "RequireDualStack")
    return [...new Set([...families, "ipv6" as const])].map((one) => examples[one]);
  const isDual = ipFamilyPolicy === "PreferDualStack" && new Set(ofCluster).size > 1;
  return families.slice(0, isDual ? 2 : 1).map((one) => examples[one]);
}

function storedFieldsOf({
  uid,
  resourceVersion,
  creationTimestampMs,
  clusterIPs,
  ingress,
}: VersionedService) {
  return { uid, resourceVersion, creationTimestampMs, clusterIPs, ingress };
}

/** Equal routes of several nodes are listed once. */
function routesOf(service: string, world: World): TrialRoute[] {
  const { bgpAdvertisements } = world.config;
  const announced = world.announced(service);
  if (!announced || bgpAdvertisements.length === 0) return [];
  const { nodes, ignoreExcludeLabel } = world.cluster();
  const found = new Map<string, TrialRoute>();
  const peers = world.config.peers.map(({ name }) => name);
  for (const node of nodes.filter(({ hasSpeaker }) => hasSpeaker)) {
    for (const route of announceBgp(announced, bgpAdvertisements, node, ignoreExcludeLabel, nodes).routes) {
      const { prefix, advertisement, communities, localPref } = route;
      const to = route.peers.length > 0 ? route.peers : peers;
      const key = JSON.stringify([formatPrefix(prefix), advertisement]);
      const row = found.get(key) ?? {
        ...{
          prefix: formatPrefix(prefix),
          advertisement,
          peers: [...to],
          communities: [...communities],
          nodes: [],
        },
        ...(localPref !== undefined && { localPref }),
      };
      row.nodes.push(node.name);
      found.set(key, row);
    }
  }
  return [...found.values()];
}
