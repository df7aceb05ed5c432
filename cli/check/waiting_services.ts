/** The Services that would get no address, or no egress. The controller's own code decides, for a cluster that has only these files. */

import { takeover } from "#controller/mod.ts";
import { asksForEgress, type Pool, serviceAnnotations } from "#core/config/mod.ts";
import { type Decision, type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { whyNoEgress } from "#core/traffic/mod.ts";
import { type KubeObject, namespaceView, writtenServiceView } from "#k8s/mod.ts";
import { type Files, isCertainlyPending } from "./certain_faults.ts";

export interface WaitingService {
  readonly manifest: KubeObject;
  readonly path: string;
  readonly why: Reason;
}

const { addressPool, loadBalancerIps } = serviceAnnotations;

/** Files do not say which IP families the cluster has, so each of these is tried. */
const clusters: readonly (readonly Family[])[] = [["ipv4"], ["ipv6"], ["ipv4", "ipv6"], ["ipv6", "ipv4"]];

/** A Service, with the controller's decision about it. */
interface Decided {
  readonly manifest: KubeObject;
  readonly view: ServiceView;
  readonly decision: Decision | undefined;
  readonly pool: Pool | undefined;
}

/** Assumes the kind of cluster that serves the most Services. */
export function waitingServices(files: Files): WaitingService[] {
  let best: { decided: Decided[]; waiting: WaitingService[] } | undefined;
  for (const families of clusters) {
    const decided = allocate(files, families);
    const waiting = decided.flatMap((service) => withoutAddress(service, files) ?? []);
    if (!best || waiting.length < best.waiting.length) best = { decided, waiting };
    if (waiting.length === 0) break;
  }
  return best ? [...best.waiting, ...best.decided.flatMap((service) => withoutEgress(service) ?? [])] : [];
}

function allocate(files: Files, families: readonly Family[]): Decided[] {
  const { config, pools } = files;
  // If a Service has two manifests, the cluster keeps the last.
  const services = new Map(
    files.services.flatMap((manifest, age) => {
      const view = attempt(() => writtenServiceView({ ...manifest, status: undefined }, families, age));
      if (!view || !isOurs(view)) return [];
      return [[serviceKey(view), { manifest, view: { ...view, loadBalancerClass: undefined } }] as const];
    }),
  );
  const rejected = pools.filter((name) => !config.pools.some((pool) => pool.name === name));
  const { allocations } = takeover({
    config,
    services: Array.from(services.values(), ({ view }) => view),
    namespaces: files.namespaces.flatMap((manifest) => attempt(() => namespaceView(manifest)) ?? []),
    // Without any pool the controller would not read the requests.
    heldPools: new Set(pools.length > 0 ? rejected : ["-"]),
  });
  return Array.from(services, ([key, service]) => {
    const decision = allocations.decision(key);
    return { ...service, decision, pool: allocations.allocator.pool(decision?.pool) };
  });
}

function withoutAddress({ manifest, view, decision }: Decided, files: Files): WaitingService | undefined {
  if (!decision?.pending || !isCertainlyPending(decision, manifest, files)) return undefined;
  return { manifest, why: decision.pending, path: pathOf(view, decision.pending) };
}

function withoutEgress({ manifest, view, pool }: Decided): WaitingService | undefined {
  if (!pool || !asksForEgress(view)) return undefined;
  const withoutPods = { endpoints: [], endpointsSince: undefined, ownAddresses: undefined };
  const why = whyNoEgress(
    { view, pool: pool.name, egressNodes: pool.policy?.egressSlices && [], ...withoutPods },
    [],
  );
  return why && { manifest, why, path: "metadata.annotations" };
}

/** A class may be another load balancer's, or that of `--lb-class`. */
function isOurs(view: ServiceView): boolean {
  return !view.loadBalancerClass || (loadBalancerIps.text(view) ?? addressPool.text(view)) !== undefined;
}

/** The field with the request, in the spelling that the Service uses. */
function pathOf(view: ServiceView, why: Reason): string {
  const [ofAddress, ofPool] = [loadBalancerIps, addressPool].map(({ name, formerName }) => {
    const written = [name, formerName].find((each) => each !== undefined && each in view.annotations);
    return written && `metadata.annotations["${written}"]`;
  });
  const pin = ofAddress ?? (view.loadBalancerIP && "spec.loadBalancerIP");
  return (why.code.startsWith("pool.") ? (ofPool ?? pin) : (pin ?? ofPool)) ?? "spec.type";
}

/** A manifest may lack what a stored object has, such as a name. */
function attempt<View>(read: () => View): View | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
