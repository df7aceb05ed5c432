import type { BgpSessionRow } from "#core/cluster/mod.ts";
import {
  type Clock,
  type KubeClient,
  type Logger,
  ObjectReconciler,
  ownPod,
  type ResourceType,
  resources,
  systemClock,
  type WantedObject,
} from "#k8s/mod.ts";
import type { SpeakerOptions } from "../options.ts";

interface Dependencies {
  readonly options: Pick<SpeakerOptions, "nodeName" | "podName">;
  readonly client: KubeClient;
  readonly namespace: string;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
}

/** Routers restart and sessions flap; this must not delete and recreate the objects of thousands of Services. */
const lossDelayMs = 5_000;

/** Writes this node's ServiceBGPStatus and BGPSessionState objects. */
export class BgpStatuses {
  readonly #node: string;
  readonly #services: ObjectReconciler;
  readonly #sessions: ObjectReconciler;
  readonly #clock: Clock;
  /** The peers in each Service's object, as last written. */
  readonly #written = new Map<string, readonly string[]>();
  /** Services that lost a peer, with their remaining peers. */
  readonly #losses = new Map<string, { peers: readonly string[]; readonly cancel: () => void }>();

  constructor({ options: { nodeName, podName }, ...common }: Dependencies) {
    this.#node = nodeName;
    this.#clock = common.clock ?? systemClock;
    common.signal.addEventListener("abort", () => {
      for (const { cancel } of this.#losses.values()) cancel();
    });
    const labels = { "metallb.io/node": nodeName };
    const owner = ownPod(common.client, common.namespace, podName);
    const objects = (resource: ResourceType, prefix: string, keyLabels: string[]): ObjectReconciler =>
      new ObjectReconciler({
        ...common,
        resource,
        creates: { labels, owner, generated: { prefix, keyLabels } },
      });
    const serviceLabels = ["metallb.io/service-namespace", "metallb.io/service-name"];
    this.#services = objects(resources.serviceBgpStatuses, "bgp-", serviceLabels);
    this.#sessions = objects(resources.bgpSessionStates, "session-", ["metallb.io/peer", "metallb.io/vrf"]);
  }

  /** Call it after the first decision: outdated objects of an earlier run are deleted. */
  start(): void {
    this.#services.deleteUnwanted();
    this.#sessions.deleteUnwanted();
  }

  /**
   * Sets the peers that were sent routes of a Service; without peers there is no object. A loss is written after {@link
   * lossDelayMs}.
   */
  servicePeers(service: string, peers: readonly string[]): void {
    const isLoss = this.#written.get(service)?.some((peer) => !peers.includes(peer)) ?? false;
    const waiting = this.#losses.get(service);
    if (!isLoss) this.#write(service, peers);
    else if (waiting) waiting.peers = peers;
    else {
      const loss = { peers, cancel: this.#clock.after(lossDelayMs, () => this.#write(service, loss.peers)) };
      this.#losses.set(service, loss);
    }
  }

  #write(service: string, peers: readonly string[]): void {
    this.#losses.get(service)?.cancel();
    this.#losses.delete(service);
    if (peers.length > 0) this.#written.set(service, peers);
    else this.#written.delete(service);
    const [serviceNamespace = "", serviceName = ""] = service.split("/");
    const status = { node: this.#node, serviceName, serviceNamespace, peers: peers.toSorted() };
    this.#services.set(service, peers.length > 0 ? { status } : undefined);
  }

  /** All sessions of the node. */
  sessions(rows: readonly Omit<BgpSessionRow, "node">[]): void {
    this.#sessions.setAll(
      rows.map((row): [string, WantedObject] => [
        `${row.peer}/${row.vrf ?? ""}`,
        { status: this.#sessionStatus(row) },
      ]),
    );
  }

  /** The fields of frr-k8s's BGPSessionState, and the BGPPeer's name. */
  #sessionStatus(row: Omit<BgpSessionRow, "node">): Record<string, string> {
    return {
      node: this.#node,
      peer: row.address,
      bgpPeer: row.peer,
      ...(row.vrf !== undefined && { vrf: row.vrf }),
      bgpStatus: bgpStatus(row),
      bfdStatus: row.bfd === undefined ? "N/A" : row.bfd === "up" ? "Up" : "Down",
    };
  }
}

/** A session in a retry loop goes through four states a second; one status for all of them avoids the writes. */
function bgpStatus({ state, isWaiting }: Omit<BgpSessionRow, "node">): string {
  if (state === "Established") return "Established";
  return isWaiting ? "Idle" : "Active";
}
