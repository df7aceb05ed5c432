import { type JsonValue, type KubeClient, mergePatch } from "#k8s/mod.ts";
import type { Change as ConsoleChange } from "#server/ports.ts";
import { resourceOf } from "../../objects.ts";
import type { Annotating } from "./annotations.ts";
import { type Change, type Kind, objectOf, poolAddresses, type Settings } from "./changes.ts";

const setOfKind = {
  Service: "service",
  Node: "node",
  IPAddressPool: "pool",
  L2Advertisement: "l2",
  BGPAdvertisement: "bgp",
  BGPPeer: "peer",
};

/** Changes the cluster's objects and remembers what they say. The invariants read it here, not from the product. */
export class Operator {
  readonly wanted: { readonly [K in Kind]: Map<string, Settings[K]> } = {
    ...{ service: new Map(), endpoints: new Map(), node: new Map(), pool: new Map() },
    ...{ l2: new Map(), bgp: new Map(), peer: new Map(), invalid: new Map(), rival: new Map() },
  };

  /** Services whose status another load balancer has written. */
  readonly overwritten = new Set<string>();

  constructor(private readonly client: KubeClient) {}

  /** False if there is nothing to delete, or the API server refuses, as it does for an immutable field. */
  async apply<K extends Kind>({ set, name, to }: Change<K>): Promise<boolean> {
    const wanted = this.wanted[set];
    // Without any pool, keeping and releasing addresses can both be right (docs/addresses.md).
    if (set === "pool" && !to && wanted.size === 1) return false;
    const [before, after] = [wanted.get(name), to].map(
      (settings) => settings && objectOf[set](name, settings),
    );
    const object = after ?? before;
    if (!object) return false;
    const resource = resourceOf(object);
    try {
      if (!after) await this.client.remove(resource, name, object.metadata.namespace);
      else if (!before) await this.client.create(resource, after);
      else
        await this.client.patch(
          resource,
          object.metadata,
          "merge",
          mergePatch(before as JsonValue, after as JsonValue) ?? {},
        );
    } catch (error) {
      if (before && (error as { code?: number }).code === 422) return false;
      throw error;
    }
    if (to) wanted.set(name, to);
    else wanted.delete(name);
    return true;
  }

  /** The stored object as it would be after the change, without writing it. */
  edited<K extends Kind>({ set, name, to }: Change<K>): Promise<KubeObject> {
    const [before, after] = [this.wanted[set].get(name), to].map((settings) => objectOf[set](name, settings));
    const patch = mergePatch(before as JsonValue, after as JsonValue) ?? {};
    return this.client.patch(resourceOf(after), after.metadata, "merge", patch, { dryRun: true });
  }

  /** On one of the objects of that kind; undefined if there is none. */
  annotationChange({ kind, annotation, value }: Annotating, random: number): ConsoleChange | undefined {
    const names = [...this.wanted[setOfKind[kind]].keys()];
    const name = names[Math.floor(random * names.length)];
    const target = { kind, name, namespace: kind === "Service" ? "default" : undefined };
    return name && { what: "patch", target, patch: { metadata: { annotations: { [annotation]: value } } } };
  }

  /** {@link wanted} does not learn of it. */
  async patch({ target: { kind, name }, patch }: ConsoleChange): Promise<void> {
    const set = setOfKind[kind];
    const object = objectOf[set](name, this.wanted[set].get(name));
    await this.client.patch(resourceOf(object), object.metadata, "merge", patch);
  }

  poolOf(address: string): string | undefined {
    for (const [name, range] of this.wanted.pool)
      if (poolAddresses(name, range).flat().includes(address)) return name;
    return undefined;
  }

  /** Whether an advertisement lets the node announce the Service's address (docs/layer2.md, docs/bgp.md). */
  allows({ pools, zone }: Settings["l2" | "bgp"], node: string, service: string, address: string): boolean {
    const { wanted } = this;
    const endpoints = wanted.endpoints.get(service)?.nodes ?? [];
    const canServe = wanted.service.get(service)?.isLocal ? endpoints.includes(node) : endpoints.length > 0;
    return (
      canServe &&
      this.selects(zone, node) &&
      !wanted.node.get(node)?.isExcluded &&
      pools.includes(this.poolOf(address) ?? "")
    );
  }

  selects(zone: string | undefined, node: string): boolean {
    return zone === undefined || this.wanted.node.get(node)?.zone === zone;
  }
}
