import type { SpeakerState } from "#core/cluster/mod.ts";
import {
  announcedAddresses,
  type KubeClient,
  type KubeObject,
  type PodView,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";

interface Sources {
  client: Pick<KubeClient, "list">;
  namespace: string;
  /** `namespace/name` -> its addresses. */
  addressesOf(service: string): readonly string[];
  /** Whether the Service's route should be sent to that BGPPeer. Absent: only sent routes are known. */
  isFor?(service: string, peer: string): boolean;
}

/** The state of one node, from its status objects. */
interface NodeState {
  announcements: SpeakerState["announcements"];
  routes: SpeakerState["routes"];
  sessions: SpeakerState["sessions"];
}

/** Issues that speakers report in their ConfigurationStates, each with its nodes, sorted. */
export async function rejectedBySpeakers({
  client,
  namespace,
}: Pick<Sources, "client" | "namespace">): Promise<{ message: string; nodes: string[] }[]> {
  const { items } = await client
    .list(resources.configurationStates, { namespace, labelSelector: "metallb.io/component-type=speaker" })
    .catch(() => ({ items: [] }));
  const found = new Map<string, string[]>();
  for (const object of items) {
    const { result, errorSummary } = fields(object);
    if (result !== "Invalid" || typeof errorSummary !== "string") continue;
    const node = object.metadata.name.replace(/^speaker-/, "");
    for (const message of errorSummary.replace(/^configuration error: /, "").split("\n"))
      found.set(message, [...(found.get(message) ?? []), node].sort());
  }
  return Array.from(found, ([message, nodes]) => ({ message, nodes }));
}

/**
 * The speakers' states, as far as their status objects contain them, for readers that cannot reach the Pods:
 * ServiceL2Status, ServiceBGPStatus (MetalLB's speakers write both, too) and BGPSessionState.
 */
export class WrittenStates {
  readonly #byNode = new Map<string, NodeState>();

  /** A kind that is not installed or may not be listed counts as empty. */
  static async read({
    client,
    namespace,
    addressesOf,
    isFor = () => false,
  }: Sources): Promise<WrittenStates> {
    const states = new WrittenStates();
    const list = async (kind: ResourceType): Promise<KubeObject[]> =>
      (await client.list(kind, { namespace }).catch(() => ({ items: [] }))).items;
    const [layer2, bgp, sessions, peers] = await Promise.all(
      [
        resources.serviceL2Statuses,
        resources.serviceBgpStatuses,
        resources.bgpSessionStates,
        resources.bgpPeers,
      ].map(list),
    );
    for (const object of layer2 ?? []) states.#addLayer2(object, addressesOf);
    for (const object of sessions ?? []) states.#addSession(object, peers ?? []);
    for (const object of bgp ?? []) states.#addBgp(object, addressesOf, isFor);
    return states;
  }

  /** In the format in which the speaker of this Pod would answer. */
  stateOf({ name, nodeName = name }: PodView): SpeakerState {
    const known = this.#byNode.get(nodeName) ?? emptyState();
    return {
      version: 1,
      node: nodeName,
      pod: name,
      build: "",
      startedAt: 0,
      recordOnly: false,
      members: [],
      moves: [],
      issues: [],
      ...known,
    };
  }

  #addLayer2(object: KubeObject, addressesOf: Sources["addressesOf"]): void {
    const { node, serviceName, serviceNamespace, interfaces } = fields(object);
    const names = Array.isArray(interfaces) ? interfaces.map(({ name }) => String(name)) : [];
    const service = `${serviceNamespace}/${serviceName}`;
    for (const address of announcedAddresses(object) ?? addressesOf(service)) {
      this.#of(node).announcements.push({
        address,
        services: [service],
        protocol: "layer2",
        // An empty list means all interfaces.
        interfaces: (names.length > 0 ? names : ["*"]).map((name) => ({ name, mac: "" })),
        since: createdAt(object),
        requests: 0,
        responses: 0,
        gratuitous: 0,
      });
    }
  }

  /** The status lists the peers that were sent the route; peers whose session is down are added. */
  #addBgp(
    object: KubeObject,
    addressesOf: Sources["addressesOf"],
    isFor: NonNullable<Sources["isFor"]>,
  ): void {
    const { node, serviceName, serviceNamespace, peers } = fields(object);
    const service = `${serviceNamespace}/${serviceName}`;
    const { routes, sessions } = this.#of(node);
    const missing = sessions.filter(({ peer, state }) => state !== "Established" && isFor(service, peer));
    const sent = Array.isArray(peers) ? peers.map(String) : [];
    const all = [...new Set([...sent, ...missing.map(({ peer }) => peer)])];
    for (const prefix of addressesOf(service))
      routes.push({ prefix, services: [service], peers: all, since: createdAt(object) });
  }

  #addSession(object: KubeObject, peers: readonly KubeObject[]): void {
    const { node, peer, bgpPeer, bgpStatus, bfdStatus, vrf } = fields(object);
    const spec = peers.find(({ metadata }) => metadata.name === bgpPeer)?.spec as
      | { myASN?: number; peerASN?: number; peerPort?: number }
      | undefined;
    this.#of(node).sessions.push({
      peer: String(bgpPeer),
      address: String(peer),
      port: spec?.peerPort ?? 179,
      myASN: spec?.myASN ?? 0,
      ...(spec?.peerASN && { peerASN: spec.peerASN }),
      state: bgpStatus === "Established" || bgpStatus === "Active" ? bgpStatus : "Idle",
      since: createdAt(object),
      prefixesSent: 0,
      prefixesReceived: 0,
      flaps: 0,
      capabilities: [],
      ...(typeof vrf === "string" && { vrf }),
      ...(bfdStatus === "Up" && { bfd: "up" as const }),
      ...(bfdStatus === "Down" && { bfd: "down" as const }),
    });
  }

  #of(node: unknown): NodeState {
    const known = this.#byNode.get(String(node)) ?? emptyState();
    this.#byNode.set(String(node), known);
    return known;
  }
}

function emptyState(): NodeState {
  return { announcements: [], routes: [], sessions: [] };
}

function fields(object: KubeObject): Record<string, unknown> {
  return (object.status ?? {}) as Record<string, unknown>;
}

function createdAt({ metadata }: KubeObject): number {
  return Date.parse(String(metadata.creationTimestamp ?? "")) || 0;
}
