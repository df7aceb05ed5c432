import { clusterIpServices } from "#core/delivery/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import type { ClusterOptions } from "./cluster.ts";
import { createInformer, type Informer } from "./informer.ts";
import { isNeeded } from "./own_slices.ts";
import type { ServiceScope } from "./service_scope.ts";
import { resources } from "./types.ts";
import { announcedServiceView } from "./views/mod.ts";

/** More than a /12 and a /108 have. In a larger network the Services of further blocks are kept, so that those blocks end with them. */
const blocksMax = 4_200;

export interface SpeakerServices extends Informer<ServiceView> {
  readonly watched: ServiceScope;
  /** The listener gets each of the `clusterIpBlocks` of the Services that were left out, also the earlier ones. */
  onBlock(listener: (block: string) => void): void;
}

/**
 * Watches the Services that a speaker works with, which are all of them while the `scope` says so. For the other Services, it keeps
 * only the address blocks of their cluster IPs.
 */
export function watchSpeakerServices(options: ClusterOptions, scope: ServiceScope): SpeakerServices {
  const { client, namespace: ownNamespace, log, signal, clock, after } = options;
  const checked = clusterIpServices(ownNamespace);
  const blocks = new Set<string>();
  let tell = (_block: string): void => {};
  const remember = (block: string): boolean => {
    if (!blocks.has(block) && blocks.size < blocksMax) {
      blocks.add(block);
      tell(block);
    }
    return blocks.has(block);
  };
  const isLeftOut = (view: ServiceView): boolean =>
    !scope.keepsAllServices && !isNeeded(view, ownNamespace) && (view.clusterIpBlocks ?? []).every(remember);
  const services = createInformer(client, {
    ...{ log, signal, clock, after },
    resource: resources.services,
    project(object): ServiceView | undefined {
      scope.countServices(services.size);
      const view = announcedServiceView(object, checked, scope.keepsAllServices);
      return isLeftOut(view) ? undefined : view;
    },
  });
  scope.onChange(() => services.drop(isLeftOut));
  const onBlock: SpeakerServices["onBlock"] = (listener) => {
    tell = listener;
    for (const block of blocks) tell(block);
  };
  return Object.assign(services, { onBlock, watched: scope });
}
