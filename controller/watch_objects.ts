import type { ClusterEvent } from "#core/cluster/mod.ts";
import { readyNodes } from "#core/cluster/mod.ts";
import { apiService, clusterIpServices } from "#core/delivery/mod.ts";
import { serviceKey } from "#core/ipam/mod.ts";
import { EndpointIndex, type Informer } from "#k8s/mod.ts";
import type { Context } from "./context.ts";
import { storedFindings } from "./leader/pool_status.ts";

/**
 * Sends each change of a watched object to the event loop. `Configuration` does that for the configuration objects, which are
 * validated together.
 */
export function watchObjects({
  caches,
  loop,
  namespace,
}: Pick<Context, "caches" | "loop" | "namespace">): void {
  /** `view` is undefined if the object was deleted. */
  const forward = <View>(
    cache: Informer<View>,
    eventOf: (known: View, view?: View, key?: string) => ClusterEvent,
  ): void =>
    cache.subscribe({
      changed: (view, _, key) => loop.send(eventOf(view, view, key)),
      removed: (known) => loop.send(eventOf(known)),
    });
  // The cache's own key is used where there is one, because a second string for each Service costs memory.
  forward(caches.services, (known, view, service = serviceKey(known)) => ({
    type: "service",
    service,
    view,
  }));
  forward(caches.nodes, ({ name }, view) => ({ type: "node", name, view }));
  forward(caches.namespaces, ({ name }, view) => ({ type: "namespace", name, labels: view?.labels }));
  forward(caches.speakers, ({ name }, view) => ({ type: "speakerPod", pod: name, view }));
  forward(caches.safeMode, (_, view) => ({ type: "safeMode", isOn: view !== undefined, since: view?.since }));
  // An empty list calls no handler, and must be told from a list that the API server has refused.
  void caches.safeMode.whenSynced().then(() => {
    if (caches.safeMode.size === 0) loop.send({ type: "safeMode", isOn: false });
  });
  forward(caches.pools, ({ metadata }, view) => {
    return { type: "storedFindings", pool: metadata.name, findings: view ? storedFindings(view) : [] };
  });
  const [webhookService] = clusterIpServices(namespace);
  let sentScope: boolean | undefined;
  new EndpointIndex(caches.slices, (service, endpoints, index) => {
    const areAll = caches.slices.keepsAll();
    if (areAll !== sentScope) loop.send({ type: "watchedEndpoints", areAll, ownNamespace: namespace });
    sentScope = areAll;
    if (service === apiService)
      loop.send({ type: "apiServers", addresses: [...index.servingAddresses(service)] });
    if (service === webhookService) {
      const unready = endpoints
        .filter(({ canServe, isDeleted }) => !canServe && !isDeleted)
        .flatMap(({ nodeName }) => nodeName ?? []);
      loop.send({ type: "controllers", nodes: [...readyNodes(endpoints)], unready });
    }
    const addresses = index.servingAddresses(service);
    const [address] = addresses;
    loop.send({
      type: "endpoints",
      service,
      endpoints,
      ready: addresses.size,
      address,
      pods: index.servingPods(service),
      ports: index.servedPorts(service),
    });
  });
}
