/** Which Services a change of the configuration would cost their address, or its announcement. */
import type { V1ServiceStatus } from "@kubernetes/client-node";
import {
  type Config,
  isSentTo,
  matchesAnySelector,
  type Pool,
  parseConfig,
  poolAround,
  type Resource,
} from "#core/config/mod.ts";
import { poolAnnotation } from "#core/ipam/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { byConfigKind, configResources } from "#k8s/mod.ts";
import { translate } from "./texts.ts";

/** One sentence for each. `before` and `after`: all objects of the configuration, as the API server stores them. */
export function lossesOf(
  services: readonly KubeObject[],
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): string[] {
  const old = setupOf(before);
  const next = setupOf(after);
  return services.flatMap(({ metadata: { namespace, name, labels = {}, annotations }, status }) => {
    const service = `${namespace}/${name}`;
    const pool = annotations?.[poolAnnotation] ?? "";
    const [was, is] = [old, next].map(({ pools }) => pools.find((each) => each.name === pool));
    const addresses = ((status as V1ServiceStatus | undefined)?.loadBalancer?.ingress ?? []).flatMap(
      ({ ip }) => ip ?? [],
    );
    const address = addresses.find((each) => has(was, each) && !has(is, each));
    if (address !== undefined) return translate("losesAddress", { service, address, pool });
    return isAnnounced(old, pool, labels) && !isAnnounced(next, pool, labels)
      ? translate("losesAnnouncement", { service, pool })
      : [];
  });
}

/** Without its Secret a peer with a password is not in the Config. */
type Setup = Config & { readonly peerNames: readonly string[] };

function setupOf(objects: readonly KubeObject[]): Setup {
  const resources = byConfigKind(
    (list) => objects.filter(({ kind }) => kind === configResources[list].kind) as Resource[],
  );
  return {
    ...parseConfig(resources).config,
    peerNames: resources.peers.map(({ metadata }) => metadata.name),
  };
}

function has(pool: Pool | undefined, text: string): boolean {
  return Boolean(pool && (pool.dhcp ?? pool.prefix ?? poolAround([pool], text)));
}

function isAnnounced(
  { l2Advertisements, bgpAdvertisements, peerNames }: Setup,
  pool: string,
  labels: Readonly<Record<string, string>>,
): boolean {
  const withPeer = bgpAdvertisements.filter((ad) => peerNames.some((name) => isSentTo([ad], name)));
  return [...l2Advertisements, ...withPeer].some(
    ({ pools, serviceSelectors }) => pools.has(pool) && matchesAnySelector(serviceSelectors, labels),
  );
}
