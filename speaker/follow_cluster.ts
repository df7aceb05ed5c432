import { announcedAgainAnnotation } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import { type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import { EndpointIndex, onAnyChange, type SpeakerCaches } from "#k8s/mod.ts";
import type { AnnouncementDriver } from "./announcement_driver.ts";
import { onConfigChange, onRelabelled } from "./cluster.ts";
import type { Decisions } from "./decisions.ts";
import type { SpeakerOptions } from "./options.ts";

interface Parts {
  readonly node: string;
  readonly options: Pick<SpeakerOptions, "loadBalancerClass">;
  readonly cluster: SpeakerCaches;
  readonly decisions: Pick<Decisions, "setService" | "setEndpoints" | "mark">;
  readonly announcements: Pick<AnnouncementDriver, "announceAgain" | "writeStatus">;
}

/** Passes on changes in the cluster; `followSpeakers` is called when the speakers' Pods change. */
export function followCluster(
  { node, options, cluster, decisions, announcements }: Parts,
  followSpeakers: () => void,
): void {
  // Other types have no class; their external IPs are announced if a pool allows it.
  const isOurs = (view: ServiceView) =>
    view.type !== "LoadBalancer" || (view.loadBalancerClass ?? "") === options.loadBalancerClass;
  cluster.services.subscribe({
    changed(after, before, key) {
      decisions.setService(key, isOurs(after) ? after : undefined);
      if (!before) return;
      const addresses = serviceAnnotations.addresses.name;
      if (before.annotations[addresses] !== after.annotations[addresses]) announcements.writeStatus(key);
      const again = after.annotations[announcedAgainAnnotation];
      if (again !== undefined && again !== before.annotations[announcedAgainAnnotation])
        announcements.announceAgain([...after.ingress, ...(after.externalIPs ?? [])]);
    },
    removed: (before) => decisions.setService(serviceKey(before), undefined),
  });
  new EndpointIndex(cluster.slices, (service, endpoints) => decisions.setEndpoints(service, endpoints));
  onAnyChange(cluster.speakers, followSpeakers);
  onAnyChange(cluster.nodes, () => decisions.mark("nodes", "peers"));
  // The node's labels decide which conflicts apply to it.
  onRelabelled(cluster, node, () => decisions.mark("config"));
  onConfigChange(cluster, () => decisions.mark("config"));
}
