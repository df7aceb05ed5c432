import { serviceKey } from "#core/ipam/mod.ts";
import type { SpeakerEvent } from "#core/speaker/mod.ts";
import {
  announcedAddresses,
  EndpointIndex,
  onAnyChange,
  type ServiceL2StatusView,
  type SpeakerCaches,
  type StoredObject,
  whenAnswered,
} from "#k8s/mod.ts";
import type { Incumbents } from "../layer2/mod.ts";
import type { SpeakerConfiguration } from "./configuration.ts";

/**
 * Turns each change of a watched Kubernetes object into an event for the speaker's core. It resolves when every cache
 * is complete.
 */
export async function sendClusterEvents(
  cluster: SpeakerCaches,
  incumbents: Incumbents<ServiceL2StatusView & StoredObject>,
  configuration: SpeakerConfiguration,
  send: (event: SpeakerEvent) => void,
): Promise<void> {
  cluster.services.subscribe({
    changed(view, previous, service) {
      send({ type: "service", service, view, previous });
      // A status may arrive before its Service. A status that names no addresses may be about earlier ones.
      for (const addresses of incumbents.objectsOf(service).map(announcedAddresses))
        if (addresses) send({ type: "l2-status", service, addresses });
    },
    removed: (view) => send({ type: "service", service: serviceKey(view) }),
  });
  cluster.services.onBlock((block) => send({ type: "cluster-ip-block", block }));
  const { watched } = cluster.services;
  const sendScope = () => send({ type: "service-scope", hasAllServices: watched.keepsAllSlices });
  watched.onChange(sendScope);
  sendScope();
  new EndpointIndex(cluster.slices, (service, endpoints, index) =>
    send({
      type: "endpoints",
      service,
      endpoints,
      pods: index.readyPods(service),
      local: index.localPods(service),
    }),
  );
  cluster.nodes.subscribe({
    changed: (view, previous) => send({ type: "node", name: view.name, view, previous }),
    removed: ({ name }) => send({ type: "node", name }),
  });
  cluster.safeMode.subscribe({
    changed: () => send({ type: "safe-mode", isOn: true }),
    removed: () => send({ type: "safe-mode", isOn: false }),
  });
  incumbents.onChange((service, node) => send({ type: "incumbent", service, node }));
  cluster.l2Statuses.subscribe({
    changed(status, previous) {
      const [addresses, known] = [announcedAddresses(status), previous && announcedAddresses(previous)];
      const added = addresses?.filter((address) => !known?.includes(address)) ?? [];
      if (added.length > 0) send({ type: "announced-by", node: status.node, addresses: added });
      send({ type: "l2-status", service: status.service, addresses });
    },
    removed() {},
  });

  await whenAnswered(cluster);
  const sendPods = () => send({ type: "pods", pods: [...cluster.speakers.values()] });
  let isListed = false;
  // A new subscriber is called for each Pod that exists, and one event is enough for all of them.
  onAnyChange(cluster.speakers, () => isListed && sendPods());
  isListed = true;
  sendPods();
  configuration.start();
  send({ type: "synced" });
}
