/** The Services that would get no address, or no egress. The controller's own code decides, for a cluster that has only these files. */
import { takeover } from "#controller/mod.ts";
import { asksForEgress, type Config, serviceAnnotations } from "#core/config/mod.ts";
import { type Decision, type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import type { Family } from "#core/net/mod.ts";
import type { Reason, ReasonCode } from "#core/reason/mod.ts";
import { whyNoEgress } from "#core/traffic/mod.ts";
import { dnsSubdomain } from "#k8s/built_in/mod.ts";
import { type KubeObject, namespaceView, writtenServiceView } from "#k8s/mod.ts";

export interface Files {
  readonly config: Config;
  /** Names of the IPAddressPools, also of rejected ones. */
  readonly pools: readonly string[];
  /** The valid Services of type LoadBalancer. The first counts as the oldest. */
  readonly services: readonly KubeObject[];
  readonly namespaces: readonly KubeObject[];
}

export interface WaitingService {
  readonly manifest: KubeObject;
  readonly path: string;
  readonly why: Reason;
}

const { addressPool, loadBalancerIps } = serviceAnnotations;

const clusters: readonly (readonly Family[])[] = [["ipv4"], ["ipv6"], ["ipv4", "ipv6"], ["ipv6", "ipv4"]];

/** No pool can help. */
const wrongRequests: ReadonlySet<string> = new Set<ReasonCode>([
  "address.malformed",
  "address.invisible-character",
  "address.look-alike",
  "address.family",
  "address.same-family",
  "address.too-many",
  "address.two-requests",
]);
const byNamespace: ReadonlySet<string> = new Set<ReasonCode>([
  "pool.namespace-not-allowed",
  "pool.quota",
  "address.reserved",
]);

/** Files do not say which IP families the cluster has, so it is taken to be the one that serves the most Services. */
export function waitingServices(files: Files): WaitingService[] {
  let fewest: Outcome | undefined;
  for (const families of clusters) {
    if (fewest?.waiting.length === 0) break;
    const outcome = outcomeIn(families, files);
    if (!fewest || outcome.waiting.length < fewest.waiting.length) fewest = outcome;
  }
  return fewest ? [...fewest.waiting, ...fewest.withoutEgress] : [];
}

type Outcome = Record<"waiting" | "withoutEgress", WaitingService[]>;

function outcomeIn(families: readonly Family[], files: Files): Outcome {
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
  const waiting: WaitingService[] = [];
  const withoutEgress: WaitingService[] = [];
  for (const [key, { manifest, view }] of services) {
    const decision = allocations.decision(key);
    if (decision?.pending && isCertain(decision, decision.pending, manifest, files))
      waiting.push({ manifest, why: decision.pending, path: pathOf(view, decision.pending) });
    const pool = allocations.allocator.pool(decision?.pool);
    if (!pool || !asksForEgress(view)) continue;
    const why = whyNoEgress(
      {
        view,
        pool: pool.name,
        endpoints: [],
        endpointsSince: undefined,
        ownAddresses: undefined,
        egressNodes: pool.policy?.egressSlices && [],
      },
      [],
    );
    if (why) withoutEgress.push({ manifest, why, path: "metadata.annotations" });
  }
  return { waiting, withoutEgress };
}

/** Whether the files show it: the cluster may have pools, leases, prefixes and namespaces that they lack. */
function isCertain({ trace }: Decision, why: Reason, { metadata }: KubeObject, files: Files): boolean {
  const { config, pools, namespaces } = files;
  if (wrongRequests.has(why.code)) return true;
  if (why.code === "pool.unknown") return pools.length > 0 || Boolean(dnsSubdomain(String(why.params.pool)));
  const areAddressesKnown =
    pools.length > 0 &&
    pools.length === config.pools.length &&
    config.pools.every(({ dhcp, prefix }) => !dhcp && !prefix);
  // Kustomize and Helm add the namespace later.
  const isNamespaceKnown =
    Boolean(metadata.namespace) &&
    (namespaces.some((each) => each.metadata?.name === metadata.namespace) ||
      config.pools.every(({ serviceAllocation }) => !serviceAllocation?.namespaceSelectors.length));
  const reasons = [why, ...trace.map((step) => step.why)];
  return areAddressesKnown && (isNamespaceKnown || !reasons.some(({ code }) => byNamespace.has(code)));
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
