import type { AddressConflict } from "#core/cluster/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import type { SpeakerAction } from "#core/speaker/mod.ts";
import type { Clock, EventRecorder } from "#k8s/mod.ts";

interface Options {
  readonly recorder: Pick<EventRecorder, "record" | "flush">;
  readonly node: string;
  /** Looks up a Service by `namespace/name`. */
  service(key: string): ServiceView | undefined;
  /** The BGPPeer with that name. */
  peer(name: string): { namespace: string; uid?: string };
  readonly clock: Clock;
}

/** Minimum time between two events about the same conflict. */
const conflictRepeatMs = 600_000;
/** A node that fails may have announced thousands of Services, and each gets a `nodeAssigned` anyway. */
const lossesBurst = 100;
const lossRefillMs = 1_000;

type Takeover = Extract<SpeakerAction, { do: "report-takeover" }>;

/**
 * Writes the speaker's Kubernetes Events. Services get `nodeAssigned` and `announceFailed` as in MetalLB, and also
 * `announcerLost`, `nodeNotDelivering` and `addressConflict`. An Event is written only after a change.
 */
export class ServiceEvents {
  readonly #conflicts = new RateLimit({ capacity: 1, refillMs: conflictRepeatMs, keysMax: 4_096 });
  readonly #losses = new RateLimit({ capacity: lossesBurst, refillMs: lossRefillMs });

  constructor(private readonly options: Options) {}

  /** This node began to announce a Service. */
  nodeAssigned(service: string, protocol: "layer2" | "bgp"): void {
    const { node } = this.options;
    this.#record(
      service,
      "Normal",
      "nodeAssigned",
      `announcing from node "${node}" with protocol "${protocol}"`,
    );
  }

  /** This node was elected but cannot announce. */
  announceFailed(services: readonly string[], why: Reason): void {
    for (const service of services)
      this.#record(service, "Warning", "announceFailed", `not announced: ${reasonText(why)}`);
  }

  /** This node failed the delivery check with that Service. */
  nodeNotDelivering(service: string, why: Reason): void {
    this.#record(service, "Warning", "nodeNotDelivering", reasonText(why));
  }

  /** This node took an address over. It may itself be the isolated one, so the message blames nobody. */
  announcerLost(services: readonly string[], { address, from, tookMs }: Takeover): void {
    const { node, clock } = this.options;
    const seconds = (tookMs / 1000).toFixed(2);
    for (const service of services) {
      if (!this.#losses.admit(clock.steady())) return;
      this.#record(
        service,
        "Warning",
        "announcerLost",
        `node "${node}" no longer hears node "${from}", and announces ${address} since ${seconds} s after its last sign of life`,
      );
    }
  }

  /** Another host uses an address of these Services. */
  addressConflict(services: readonly string[], conflict: AddressConflict): void {
    if (!this.#conflicts.admit(this.options.clock.steady(), `${conflict.address} ${conflict.mac}`)) return;
    const { phase, address, mac, ownMac } = conflict;
    const params = { address, mac, ownMac, interface: conflict.interface };
    const message = reasonText(reason(`conflict.${phase}`, { ...params, node: this.options.node }));
    for (const service of services) this.#record(service, "Warning", "addressConflict", message);
  }

  /** This node did not install a peer's routes. It is the only Event that is written on a BGPPeer. */
  routesRefused(name: string, why: Reason): void {
    const peer = { apiVersion: "metallb.io/v1beta2", kind: "BGPPeer", name, ...this.options.peer(name) };
    const event = why.code === "accept.limit" ? "routeLimitReached" : "routesNotInstalled";
    this.options.recorder.record(peer, "Warning", event, reasonText(why));
  }

  /** Resolves when all events so far have been written or dropped. */
  flush(): Promise<void> {
    return this.options.recorder.flush();
  }

  #record(service: string, type: "Normal" | "Warning", reason: string, message: string): void {
    const { recorder } = this.options;
    const view = this.options.service(service);
    if (!view) return;
    const { namespace, name, uid } = view;
    recorder.record({ apiVersion: "v1", kind: "Service", namespace, name, uid }, type, reason, message);
  }
}
