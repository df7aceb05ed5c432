import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import {
  announcedAddresses,
  announcedAddressesAnnotation,
  type Clock,
  type Informer,
  type KubeClient,
  type Logger,
  l2StatusLabels,
  labelValue,
  ObjectReconciler,
  type PodReference,
  resources,
  type ServiceL2StatusView,
  type StoredObject,
  serviceL2StatusView,
  standsInForAnnotation,
  type WantedObject,
} from "#k8s/mod.ts";
import type { Incumbents } from "./incumbents.ts";

type Status = ServiceL2StatusView & StoredObject;

interface Options {
  readonly client: KubeClient;
  readonly namespace: string;
  readonly node: string;
  /** ServiceL2Status objects of all nodes. */
  readonly informer: Informer<Status>;
  readonly incumbents: Incumbents<Status>;
  /** This speaker's Pod, which owns the objects. */
  pod(): Promise<PodReference | undefined>;
  /** Whether the Service asks for several addresses, so that other nodes announce it too. */
  isSplit?(service: string): boolean;
  /** Announcements are only recorded, so no objects are written. */
  readonly isRecordOnly: boolean;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly clock: Clock;
}

/** Keeps a ServiceL2Status for each Service that this node announces. */
export class L2Statuses {
  readonly #node: string;
  readonly #isSplit: Options["isSplit"];
  readonly #written: ObjectReconciler | undefined;

  constructor({ node, informer, incumbents, pod, isRecordOnly, isSplit, ...options }: Options) {
    this.#node = node;
    this.#isSplit = isSplit;
    if (isRecordOnly) return;
    const owner = labelValue(node);
    this.#written = new ObjectReconciler({
      ...options,
      resource: resources.serviceL2Statuses,
      stored: informer,
      index: {
        keyOf: (object) => (object as Partial<Status>).service,
        isForeign: (object) => (object as Status).owner !== owner,
        foreignOf: (service) => incumbents.objectsOf(service).filter((each) => each.owner !== owner),
      },
      project: serviceL2StatusView,
      creates: {
        labels: { [l2StatusLabels.node]: node },
        owner: pod,
        generated: {
          prefix: "l2-",
          keyLabels: [l2StatusLabels.serviceNamespace, l2StatusLabels.serviceName],
        },
      },
    });
  }

  /** Deletes outdated objects from an earlier run of this speaker. Call it when every Service has been set once. */
  start(): void {
    this.#written?.deleteUnwanted();
  }

  /** Sets the Service's addresses that concern this node. */
  set(service: string, addresses: readonly Layer2Address[]): void {
    this.#written?.set(service, wantedStatus(service, this.#node, addresses, this.#isSplit?.(service)));
  }
}

/**
 * Returns the ServiceL2Status that this node should have for a Service, or undefined for none. "keep" leaves the
 * existing object while this node starts to announce or another takes over, so that the other speakers always know the
 * last announcer.
 */
export function wantedStatus(
  service: string,
  node: string,
  addresses: readonly Layer2Address[],
  isSplit = false,
): WantedObject | "keep" | undefined {
  const announced = addresses.filter(({ state }) => state === "announced");
  if (announced.length > 0) {
    const [serviceNamespace, serviceName] = service.split("/");
    // An advertisement without interfaces means all of them.
    const interfaces = announced.every(({ allowed }) => allowed.length > 0) ? interfacesOf(announced) : [];
    const names = { node, serviceName, serviceNamespace };
    const status = interfaces.length > 0 ? { ...names, interfaces } : names;
    const own = announced.map(({ address }) => address).sort();
    // A stand-in answers on behalf of another node, whose speaker restarts.
    const absent = announced[0]?.standIn?.node ?? null;
    const annotations = { [announcedAddressesAnnotation]: own.join(), [standsInForAnnotation]: absent };
    if (!isSplit) return { status, annotations };
    return {
      status,
      annotations,
      replaces: (other) => announcedAddresses(other)?.some((address) => own.includes(address)) ?? true,
    };
  }
  const isChanging = addresses.some(
    ({ state, to }) => state !== "blocked" && (state !== "withdrawn" || to !== undefined),
  );
  return isChanging ? "keep" : undefined;
}

function interfacesOf(addresses: readonly Layer2Address[]): { name: string }[] {
  const names = new Set(addresses.flatMap(({ sentOn }) => sentOn.map(({ name }) => name)));
  return [...names].sort().map((name) => ({ name }));
}
