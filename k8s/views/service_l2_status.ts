import * as v from "valibot";
import { labelValue } from "../names.ts";
import type { StoredObject } from "../object_reconciler.ts";
import type { KubeObject } from "../types.ts";
import { none, readShape, text, textMap } from "./shape.ts";
import { sharedKey, sharedText, sharedValue } from "./shared.ts";

/** MetalLB's labels on a ServiceL2Status; the watchers of both products select by them. */
export const l2StatusLabels = {
  node: "metallb.io/node",
  serviceName: "metallb.io/service-name",
  serviceNamespace: "metallb.io/service-namespace",
} as const;

/** On a ServiceL2Status: the addresses of the Service that its node announces, separated by commas. */
export const announcedAddressesAnnotation = "metallb.io/announced-addresses";

/** Undefined for objects of MetalLB and of older releases, which stand for all addresses of the Service. */
export function announcedAddresses({ metadata }: StoredObject): string[] | undefined {
  return metadata.annotations?.[announcedAddressesAnnotation]?.split(",");
}

/** A ServiceL2Status, kept small because there may be ten thousand. */
export interface ServiceL2StatusView {
  readonly name: string;
  /** `namespace/name` */
  readonly service: string;
  /** The node whose speaker wrote it: the value of the label `metallb.io/node`. */
  readonly owner: string;
  /** The announcer of the Service; before the status is set, the owner. */
  readonly node: string;
  /** Its status names another node or Service than its labels, and cannot be changed any more. */
  readonly isStuck: boolean;
  /** Sorted; empty means every interface. */
  readonly interfaces: readonly string[];
  /** Epoch milliseconds. */
  readonly createdAt: number;
}

const statusSchema = v.object({
  metadata: v.object({
    name: v.string(),
    creationTimestamp: text,
    deletionTimestamp: text,
    labels: textMap,
    annotations: textMap,
    ownerReferences: v.nullish(v.array(v.object({ kind: v.string(), uid: v.string() }))),
  }),
  status: v.nullish(
    v.object({
      node: text,
      serviceName: text,
      serviceNamespace: text,
      interfaces: v.nullish(v.array(v.object({ name: text }))),
    }),
  ),
});

/**
 * Also a {@link StoredObject}, for the writer. Throws if the label for the node or the Service is missing; MetalLB
 * ignores such an object, too.
 */
export function serviceL2StatusView(object: KubeObject): ServiceL2StatusView & StoredObject {
  const read = readShape(statusSchema, object);
  const { metadata } = read;
  const status = read.status ?? {};
  const owner = metadata.labels[l2StatusLabels.node];
  const serviceName = metadata.labels[l2StatusLabels.serviceName];
  const serviceNamespace = metadata.labels[l2StatusLabels.serviceNamespace];
  if (!owner || !serviceName || !serviceNamespace) {
    const labels = Object.values(l2StatusLabels).join(", ");
    throw new Error(`ServiceL2Status "${metadata.name}" must carry the labels ${labels}`);
  }
  const isOwnService = status.serviceName === serviceName && status.serviceNamespace === serviceNamespace;
  const isOther =
    (status.node && status.node !== owner && labelValue(status.node) !== owner) ||
    (status.serviceName && status.serviceName !== serviceName) ||
    (status.serviceNamespace && status.serviceNamespace !== serviceNamespace);
  const common = sharedValue<Common>({
    owner,
    node: status.node || owner,
    isStuck: Boolean(isOther),
    interfaces: status.interfaces?.map(({ name }) => name ?? "").sort() ?? none,
    ownerReferences: metadata.ownerReferences ?? none,
    deletionTimestamp: metadata.deletionTimestamp || undefined,
    isOwnService,
    status: isOwnService ? withoutService(object.status) : object.status,
  });
  const created = sharedText(metadata.creationTimestamp ?? "");
  const service = sharedKey(`${serviceNamespace}/${serviceName}`);
  const addresses = metadata.annotations[announcedAddressesAnnotation];
  return new CompactStatus(metadata.name, service, created, addresses, common);
}

function withoutService(status: unknown): object {
  const { serviceName: _name, serviceNamespace: _namespace, ...rest } = status as Record<string, unknown>;
  return rest;
}

/** Equal for nearly all objects of one speaker. */
interface Common extends Pick<ServiceL2StatusView, "owner" | "node" | "isStuck" | "interfaces"> {
  readonly ownerReferences: readonly { readonly kind: string; readonly uid: string }[];
  readonly deletionTimestamp: string | undefined;
  /** The status names the Service of the labels. Then `status` lacks these two fields. */
  readonly isOwnService: boolean;
  readonly status: unknown;
}

/** Every speaker holds the objects of all nodes, so `metadata` and `status` are put together when they are read. */
class CompactStatus implements ServiceL2StatusView, StoredObject {
  constructor(
    readonly name: string,
    readonly service: string,
    private readonly creationTimestamp: string,
    private readonly addresses: string | undefined,
    private readonly common: Common,
  ) {}

  get createdAt(): number {
    return Date.parse(this.creationTimestamp) || 0;
  }

  get owner(): string {
    return this.common.owner;
  }

  get node(): string {
    return this.common.node;
  }

  get isStuck(): boolean {
    return this.common.isStuck;
  }

  get interfaces(): readonly string[] {
    return this.common.interfaces;
  }

  get metadata(): StoredObject["metadata"] {
    const { owner, ownerReferences, deletionTimestamp } = this.common;
    const slash = this.service.indexOf("/");
    const labels = {
      [l2StatusLabels.node]: owner,
      [l2StatusLabels.serviceNamespace]: this.service.slice(0, slash),
      [l2StatusLabels.serviceName]: this.service.slice(slash + 1),
    };
    const { name, creationTimestamp, addresses } = this;
    const annotations = addresses === undefined ? undefined : { [announcedAddressesAnnotation]: addresses };
    return { name, labels, annotations, ownerReferences, creationTimestamp, deletionTimestamp };
  }

  get status(): unknown {
    const { isOwnService, status } = this.common;
    if (!isOwnService) return status;
    const { labels } = this.metadata;
    return {
      ...(status as object),
      serviceName: labels?.[l2StatusLabels.serviceName],
      serviceNamespace: labels?.[l2StatusLabels.serviceNamespace],
    };
  }
}
