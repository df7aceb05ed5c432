import { Deadline } from "#clock/mod.ts";
import type { ClusterState } from "#core/cluster/mod.ts";
import {
  formatDhcpRecords,
  formatReservations,
  type Pool,
  type PrefixState,
  poolAnnotations,
  rangeInPrefix,
  usableRanges,
} from "#core/config/mod.ts";
import { choosePrefix, dhcpRecordsOf, dhcpSeedOf, restorePrefix } from "#core/ipam/mod.ts";
import { nodesOfPool } from "#core/l2/election/mod.ts";
import { matchesInterface, parseAddresses, rangesOverlap } from "#core/net/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import { announcedService, clusterOf } from "#core/report/mod.ts";
import { assignSlices } from "#core/traffic/mod.ts";
import type { ConfigObject, EventRecorder } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { subjectOf } from "./configuration_events.ts";

/**
 * Computes the state that the leader stores in the annotations of a pool: reservations, announced external IPs, the IPv6 prefix,
 * the nodes' source port ranges for egress, and DHCP leases (docs/decisions/003 and 013). These annotations are in no manifest,
 * so tools that apply manifests leave them alone.
 */
export class PoolAnnotations {
  /** The last warning about each pool's prefix. */
  readonly #warned = new WeakMap<Pool, string>();
  /** The next time at which an annotation must change without any event. */
  readonly #ends: Deadline;

  constructor(
    private readonly context: Context,
    private readonly recorder: Pick<EventRecorder, "record">,
  ) {
    this.#ends = new Deadline(context.clock, context.signal, () => context.loop.send({ type: "tick" }));
  }

  get #state(): ClusterState {
    return this.context.loop.state;
  }

  /** The annotations that the pool should have. A value of null removes one. */
  of(object: ConfigObject, pool: Pool): Record<string, string | null> {
    const { allocations } = this.#state;
    const prefix = this.#prefix(pool);
    const uids = {
      pool: object.metadata.uid,
      cluster: this.context.caches.namespaces.get("kube-system")?.uid,
    };
    const seed = pool.dhcp && dhcpSeedOf(pool, allocations, uids);
    return {
      [poolAnnotations.recorded.name]: allocations.recordedIn(pool.name) ?? null,
      [poolAnnotations.announcedExternal.name]: this.#externalIps(pool) || null,
      [poolAnnotations.currentPrefix.name]: prefix ? JSON.stringify(prefix) : null,
      [poolAnnotations.leases.name]: seed ? this.#leases(pool, seed) : null,
      [poolAnnotations.dhcpSeed.name]: seed ?? null,
      [poolAnnotations.egressSlices.name]: this.#slices(pool),
    };
  }

  #externalIps({ name, policy }: Pool): string {
    if (!policy?.announcesExternalIps) return "";
    return formatReservations(
      [...this.#state.allocations.decisions()].flatMap(({ service, external }) =>
        external?.pool === name ? { service, addresses: parseAddresses(external.addresses) } : [],
      ),
    );
  }

  #slices({ name, policy }: Pool): string | null {
    if (!policy?.egressSlices) return null;
    const [state, now] = [this.#state, this.context.clock.now()];
    const egressNodes = (): Set<string> =>
      new Set(
        [...state.allocations.decisions()].flatMap(({ service, pool }) =>
          pool === name ? (announcedService(state, service)?.egressNodes ?? []) : [],
        ),
      );
    const slices = assignSlices(policy.egressSlices, [...state.nodes.keys()], egressNodes, now);
    for (const { restsUntilMs } of slices) if (restsUntilMs) this.#ends.within(restsUntilMs - now);
    return JSON.stringify(slices);
  }

  #leases(pool: Pool, seed: string): string {
    const { allocations, speakers } = this.#state;
    const probed = speakers.announcers.conflicts().filter(({ phase }) => phase === "probe");
    const states = speakers.announcers.states();
    const records = dhcpRecordsOf(pool, allocations, {
      seed,
      reports: states.flatMap(({ dhcp = [] }) => dhcp),
      strangerAt: (address) => probed.find((conflict) => conflict.address === address)?.mac,
      nowMs: this.context.clock.now(),
    });
    return formatDhcpRecords(records);
  }

  #prefix(pool: Pool): PrefixState | undefined {
    if (!pool.prefix) return undefined;
    const { graceMs, interface: on } = pool.prefix;
    const now = this.context.clock.now();
    const reports = this.#reportedPrefixes(pool.name, on);
    const state = pool.prefix.state ?? restorePrefix(this.#statuses(pool), reports, graceMs, now);
    let next = choosePrefix(state, reports, graceMs, now);
    const other = next && next.current !== state?.current ? this.#overlapped(pool, next.current) : undefined;
    if (next && other) {
      this.#warn(pool, reason("prefix.overlap", { prefix: next.current, interface: on, other: other.name }));
      next = choosePrefix(state, [], graceMs, now);
    }
    for (const endsAt of Object.values(next?.former ?? {})) this.#ends.within(endsAt - now);
    return next;
  }

  #statuses({ name }: Pool): (readonly string[])[] {
    return [...this.#state.allocations.decisions()]
      .filter(({ pool }) => pool === name)
      .map(({ addresses }) => addresses);
  }

  /** The list is empty until every speaker was polled, because the first one to answer after a start must not decide alone. */
  #reportedPrefixes(pool: string, pattern: string): string[][] {
    const { speakers, config } = this.#state;
    if (speakers.all().some(({ pod, state, silent }) => pod.podIP !== undefined && !state && !silent))
      return [];
    return nodesOfPool(pool, config.l2Advertisements, clusterOf(this.#state).nodes).map(({ name }) =>
      (speakers.announcers.stateOf(name)?.prefixes ?? [])
        .filter((each) => matchesInterface([pattern], each.interface))
        .map(({ prefix }) => prefix),
    );
  }

  #overlapped({ name, ranges }: Pool, prefix: string): Pool | undefined {
    const moved = ranges.map((range) => rangeInPrefix(range, prefix));
    return this.#state.config.pools.find(
      (other) =>
        other.name !== name &&
        usableRanges(other).some((range) => moved.some((own) => rangesOverlap(own, range))),
    );
  }

  #warn(pool: Pool, why: Reason): void {
    const text = reasonText(why);
    if (this.#warned.get(pool) === text) return;
    this.#warned.set(pool, text);
    const subject = subjectOf(this.context, "IPAddressPool", pool.name);
    if (subject) this.recorder.record(subject, "Warning", "PrefixNotUsed", text);
  }
}
