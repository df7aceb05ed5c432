import * as v from "valibot";
import { type AddressText, canonicalAddress } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { labelValue } from "../names.ts";
import type { StoredObject } from "../object_reconciler.ts";
import type { KubeObject } from "../types.ts";
import { none, objectOf, readShape, text, textMap } from "./shape.ts";
import { sharedKey, sharedText, sharedValue } from "./shared.ts";

/** MetalLB's labels on a ServiceL2Status; the watchers of both products select by them. */
export const l2StatusLabels = {
  node: "metallb.io/node",
  serviceName: "metallb.io/service-name",
  serviceNamespace: "metallb.io/service-namespace",
} as const;

/** On a ServiceL2Status: the addresses of the Service that its node announces, separated by commas. */
export const announcedAddressesAnnotation = "metallb.io/announced-addresses";
/** On the object of a stand-in: the node that still gets the traffic. */
export const standsInForAnnotation = "metallb.io/stands-in-for";

/** Undefined for objects of MetalLB, which stand for all addresses of the Service. */
export function announcedAddresses({ metadata }: StoredObject): AddressText[] | undefined {
  return metadata.annotations?.[announcedAddressesAnnotation]
    ?.split(",")
    .flatMap((text) => canonicalAddress(text) ?? []);
}

/** The fields of a ServiceL2Status that are used. */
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
  readonly createdAt: WallMs;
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
  status: objectOf({
    node: text,
    serviceName: text,
    serviceNamespace: text,
    interfaces: v.nullish(v.array(v.object({ name: text }))),
  }),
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
  const isOther =
    (status.node && status.node !== owner && labelValue(status.node) !== owner) ||
    (status.serviceName && status.serviceName !== serviceName) ||
    (status.serviceNamespace && status.serviceNamespace !== serviceNamespace);
  const own = Object.entries(metadata.annotations).filter(
    ([name]) => name === announcedAddressesAnnotation || name === standsInForAnnotation,
  );
  return {
    name: metadata.name,
    service: sharedKey(`${serviceNamespace}/${serviceName}`),
    owner: sharedText(owner),
    node: sharedText(metadata.annotations[standsInForAnnotation] || status.node || owner),
    isStuck: Boolean(isOther),
    interfaces: sharedValue(status.interfaces?.map(({ name }) => name ?? "").sort() ?? none),
    createdAt: Date.parse(metadata.creationTimestamp ?? "") || 0,
    metadata: {
      name: metadata.name,
      labels: metadata.labels,
      annotations: own.length > 0 ? Object.fromEntries(own) : undefined,
      ownerReferences: sharedValue(metadata.ownerReferences ?? none),
      creationTimestamp: sharedText(metadata.creationTimestamp ?? ""),
      deletionTimestamp: metadata.deletionTimestamp || undefined,
    },
    status: object.status,
  };
}
