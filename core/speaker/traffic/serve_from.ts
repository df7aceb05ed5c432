/*
 * The part "serve-from" of the speaker. For Services with `metallb.io/serve-from: all-nodes`, it divides the clients
 * into hash buckets, and requests the nftables rules that forward each bucket to the node that owns it.
 */
import type { SpeakerState } from "#core/cluster/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import { rulesLimitMs, type SteadyMs, udpLearningMs } from "#core/time/mod.ts";
import { bucketOwners, bucketTable, bucketTables, type PortRule, shareOf } from "#core/traffic/mod.ts";
import { hasNetAdmin, type Inputs, kernelStatus, optionalPart, type ViewOf } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";
import { ServiceBuckets } from "./service_buckets.ts";

const reportedMax = 100;

const inputs = {
  needs: [
    "decision",
    "config",
    "beyondPortLimit",
    "nodeFacts",
    "paths",
    "forwardingNodes",
    "joiningNodes",
    "netAdmin",
    "applied",
  ],
  consults: ["announcements"],
} as const satisfies Inputs;
type ServeFromView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "serve-from". core/speaker/part.ts explains parts and their inputs. */
export const serveFromPart = optionalPart({
  inputs,
  provides: { bucketAddresses: new Set(), areBucketsPending: false },
  requests: ["kernel", "usedGateways", "startDelayMs"],
  isEnabled: hasNetAdmin,
  requires: ["kernel"],
  // The announcer then serves new connections itself, and the delayed resets find the existing ones on their nodes.
  whenStopped: { kernel: bucketTables({ node: "", ports: [] }) },
  staysInSafeMode: true,
  create: ({ settings }) => new ServeFrom(settings),
});

/** Keeps this node's bucket tables. They depend on no history, so a speaker that starts computes the same as the others. */
class ServeFrom {
  readonly services = new ServiceBuckets();
  #lacksDup = false;
  #isPending = false;
  kernel: KernelState | undefined;
  usedGateways: ReadonlySet<string> | undefined;
  /** The speaker waits for these rules at its start, because the traffic that it attracts may belong to other nodes. */
  startDelayMs: number | undefined;

  constructor(private readonly settings: SpeakerSettings) {}

  results(): Pick<ProvidedValues, "bucketAddresses" | "areBucketsPending"> {
    return { bucketAddresses: this.services.plan.addresses, areBucketsPending: this.#isPending };
  }

  report(): Partial<SpeakerState> {
    const services = [...this.services.plan.beyondLimit.values().take(reportedMax)];
    return { servicesBeyondBucketLimit: services.length > 0 ? services : undefined };
  }

  /**
   * Returns the rules that stay after shutdown. Without a speaker, nothing keeps track of the other nodes' Pods. This
   * node therefore accepts new connections itself, and forwards only existing ones. Ports with session affinity are
   * left unchanged, because their clients would lose their Pod.
   */
  leftBehind(now: SteadyMs): KernelState | undefined {
    if (!this.kernel || this.#lacksDup) return this.kernel;
    const own = this.settings.nodeName;
    const ports = this.services.plan.ports.map((rule): PortRule => {
      const { bucketNodes, isSticky } = rule.table;
      if (isSticky || !bucketNodes.some(({ node, weight }) => node === own && weight > 0)) return rule;
      const alone = bucketNodes.map((each) => ({ ...each, weight: Number(each.node === own) }));
      return { ...rule, table: bucketTable(alone, false), learnsUdpUntilMs: now + udpLearningMs };
    });
    return bucketTables({ node: own, ports }, this.kernel);
  }

  /** Yields, for each Service, the fraction of the buckets of its first address that this node owns, if it owns any. */
  *shares(): Generator<[service: string, share: number]> {
    const known = new Map<string, number>();
    for (const [service, [first]] of this.services.rules) {
      const { name = "", bucketNodes = [] } = first?.table ?? {};
      const share = known.get(name) ?? shareOf(bucketOwners(bucketNodes), this.settings.nodeName);
      known.set(name, share);
      if (share > 0 && !this.services.plan.beyondLimit.has(service)) yield [service, share];
    }
  }

  nextDeadline(): SteadyMs {
    return this.services.nextDeadline();
  }

  decide(view: ServeFromView): void {
    this.startDelayMs = rulesLimitMs;
    // The previous speaker's buckets stay until this one has probed its paths.
    if (!view.forwardingNodes) return;
    const areNodesNew = view.takeChanged("nodeFacts", "paths", "forwardingNodes", "joiningNodes");
    const isPlanNew = this.services.update(view, areNodesNew);
    const { ports, addresses } = this.services.plan;
    const { lacksDup = false } = view.netAdmin ?? {};
    if (isPlanNew || !this.kernel || lacksDup !== this.#lacksDup)
      this.kernel = bucketTables({ node: this.settings.nodeName, ports: lacksDup ? [] : ports }, this.kernel);
    this.#lacksDup = lacksDup;
    if (isPlanNew || areNodesNew) this.usedGateways = gatewaysFor(addresses, view);
    this.#isPending = addresses.size > 0 && kernelStatus(view, this.kernel).isPending;
    if (addresses.size === 0 || view.applied) this.startDelayMs = undefined;
  }
}

/** Returns the next hops to all nodes on the links of these addresses. Their paths must be probed. */
function gatewaysFor(addresses: ReadonlySet<string>, { paths, nodeFacts }: ServeFromView): Set<string> {
  const byLink = new Map(addresses.values().map((address) => [paths.linkOf(address), address]));
  const of = (address: string) => nodeFacts.flatMap(({ name }) => paths.possibleGateway(name, address) ?? []);
  return new Set(byLink.values().flatMap(of));
}
