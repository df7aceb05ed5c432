/** What the cluster, the data plane and the BGP sessions have told this speaker. Only {@link applyEvent} changes it. */
import type { Config } from "#core/config/mod.ts";
import type { LocalPod, NodeView, ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import type { NextHop } from "#core/kernel/mod.ts";
import type { InterfaceState, SelfCheckFault } from "./data_plane.ts";
import type { BgpView, SpeakerEvent } from "./events.ts";

/** Too large to copy for each change, so readers follow its revision. */
export class RevisedMap<Key, Value> extends Map<Key, Value> {
  revision = 0;

  /** Undefined deletes the entry. */
  put(key: Key, value: Value | undefined): void {
    if (value === this.get(key)) return;
    if (value === undefined) this.delete(key);
    else this.set(key, value);
    this.revision++;
  }
}

export class KnownState {
  config: Config | undefined;
  readonly nodes = new RevisedMap<string, NodeView>();
  /** Also those of other load balancers. */
  readonly services = new RevisedMap<string, ServiceView>();
  /** The `clusterIpBlocks` of the Services that are not kept. */
  readonly otherBlocks = new RevisedMap<string, true>();
  /** By Service, with NET_ADMIN: its ready Pods, and all its Pods on this node. */
  readonly readyPods = new RevisedMap<string, readonly ReadyPods[]>();
  readonly localPods = new RevisedMap<string, readonly LocalPod[]>();
  /** All that are not excluded by name; undefined until they are listed. */
  interfaces: readonly InterfaceState[] | undefined;
  faults: readonly SelfCheckFault[] = [];
  /** Undefined until the BGP sessions have their peers. */
  bgp: BgpView | undefined;
  unresolved: readonly NextHop[] = [];
  suspects: readonly string[] = [];
  isCutOff = false;
  /** Every cache is complete. */
  isSynced = false;
  /** Every live speaker has had time to send a heartbeat. */
  isRingSettled = false;
  isStopped = false;
}

export function clusterIpBlocksOf({
  services,
  otherBlocks,
}: Pick<KnownState, "services" | "otherBlocks">): string[] {
  return [
    ...new Set(services.values().flatMap(({ clusterIpBlocks = [] }) => clusterIpBlocks)).union(otherBlocks),
  ];
}

export function applyEvent(state: KnownState, event: SpeakerEvent): void {
  if (event.type === "config") state.config = event.config;
  else if (event.type === "node") state.nodes.put(event.name, event.view);
  else if (event.type === "service") state.services.put(event.service, event.view);
  else if (event.type === "cluster-ip-block") state.otherBlocks.put(event.block, true);
  else if (event.type === "endpoints") {
    state.readyPods.put(event.service, event.pods?.length ? event.pods : undefined);
    state.localPods.put(event.service, event.local?.length ? event.local : undefined);
  } else if (event.type === "interfaces") state.interfaces = event.interfaces;
  else if (event.type === "self-check") state.faults = event.faults;
  else if (event.type === "bgp-sessions") state.bgp = event;
  else if (event.type === "neighbours") state.unresolved = event.unresolved;
  else if (event.type === "suspects") state.suspects = event.nodes;
  else if (event.type === "cut-off") state.isCutOff = event.isCutOff;
  else if (event.type === "synced") state.isSynced = true;
  else if (event.type === "settled") state.isRingSettled = true;
  else if (event.type === "stop") state.isStopped = true;
}
