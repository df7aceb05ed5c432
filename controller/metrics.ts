import type { Gauge } from "prom-client";
import type { Clock } from "#clock/mod.ts";
import {
  type ClusterEvent,
  type ClusterState,
  hasStoppedPolling,
  isSafeMode,
  type ValidatedConfiguration,
} from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Decision, ServiceAllocations } from "#core/ipam/mod.ts";
import { rateOf } from "#core/load/mod.ts";
import {
  forecastOf,
  isAnnouncedElsewhere,
  issuesOf,
  type LossyCard,
  lossyCards,
  presumedServices,
  safeModeSummary,
  serviceVerdicts,
  speakerRows,
  standbyRouters,
} from "#core/report/mod.ts";
import { ComponentMetrics } from "#server/controller/mod.ts";
import type { Context } from "./context.ts";

/** The events upon which addresses are decided. */
const decidedEvents: ReadonlySet<ClusterEvent["type"]> = new Set([
  "service",
  "namespace",
  "configuration",
  "role",
] as const);

/**
 * The controller's metrics. Values of the live state are read at each scrape, so a series exists exactly as long as its
 * pool, Service or object.
 */
export class ControllerMetrics extends ComponentMetrics {
  readonly #reconcile = this.histogram(
    "metallb_controller_reconcile_duration_seconds",
    "Time to decide upon one change",
    [0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5],
  );
  readonly #allocationErrors = this.counter(
    "metallb_allocator_addresses_errors_total",
    "Allocations that failed; pool is empty where no single pool is to blame",
    ["pool", "reason"],
  );
  #poolNames: ReadonlySet<string> = new Set();
  /** The reasons that are counted for each pool. */
  readonly #failedPools = new Map<string, Set<string>>();

  #loaded: ValidatedConfiguration | undefined;

  /** `runOptional` runs the code that reads the state. If that fails, a scrape still gets the metrics about the process. */
  constructor(
    version: string,
    state: ClusterState,
    clock: Pick<Clock, "now">,
    private readonly runOptional: (collect: () => void) => void,
  ) {
    super(version);
    this.#pools(state.allocations);
    this.#holders(state.allocations);
    this.#services(state, clock);
    this.#configuration(state);
    this.#fullLinks(state);
    this.#safeMode(state);
    this.#collected(
      "metallb_controller_speakers",
      "Speakers by whether they answer",
      ["answers"],
      (gauge) => {
        const speakers = speakerRows(state);
        const answering = speakers.filter((speaker) => speaker.answers || speaker.isUnread).length;
        gauge.set({ answers: "true" }, answering);
        gauge.set({ answers: "false" }, speakers.length - answering);
      },
    );
    this.#collected(
      "metallb_controller_speakers_switched_off",
      "Speakers that do not answer because their node is off on purpose",
      [],
      (gauge) => gauge.set(speakerRows(state).filter(({ isOff }) => isOff).length),
    );
    this.#collected(
      "metallb_controller_standby_router",
      "1 for each router whose sessions are down on purpose",
      ["peer", "vrf"],
      (gauge) => {
        for (const labels of standbyRouters(state)) gauge.set(labels, 1);
      },
    );
  }

  /** Keeps the metrics about events up to date. */
  follow(loop: Context["loop"]): void {
    if (loop.state.configuration) this.#configured(loop.state.configuration);
    loop.subscribe(({ event }, tookMs) => {
      if (decidedEvents.has(event.type)) this.#reconcile.observe(tookMs / 1_000);
      if (event.type === "configuration") this.#configured(event.configuration);
    });
  }

  watchLeadership(leadership: { readonly leads: boolean }): void {
    this.live(
      "metallb_controller_leader",
      "1 on the replica that is the leader, 0 on a standby",
      [],
      (gauge) => gauge.set(leadership.leads ? 1 : 0),
    );
  }

  decided(): void {
    this.updates.inc();
  }

  failed({ pending }: Decision): void {
    if (!pending) return;
    // A mistyped pool name must not create a series.
    const asked = String(pending.params.pool ?? "");
    const pool = this.#poolNames.has(asked) ? asked : "";
    this.#allocationErrors.inc({ pool, reason: pending.code });
    this.#failedPools.set(pool, (this.#failedPools.get(pool) ?? new Set()).add(pending.code));
  }

  #collected(name: string, help: string, labelNames: string[], fill: (gauge: Gauge) => void): void {
    this.live(name, help, labelNames, (gauge) => {
      // A gauge without labels would otherwise report 0 while the feature is stopped.
      gauge.remove({});
      this.runOptional(() => fill(gauge));
    });
  }

  /** A configuration was loaded; the series of deleted pools are removed. */
  #configured(configuration: ValidatedConfiguration): void {
    const { config, issues } = configuration;
    if (isEqual([config, issues], [this.#loaded?.config, this.#loaded?.issues])) return;
    this.#loaded = configuration;
    this.updates.inc();
    this.configLoaded.set(1);
    this.configStale.set(issues.length > 0 ? 1 : 0);
    if (issues.length > 0) this.updateErrors.inc();
    this.#poolNames = new Set(config.pools.map((pool) => pool.name));
    for (const [pool, codes] of this.#failedPools) {
      if (pool === "" || this.#poolNames.has(pool)) continue;
      for (const code of codes) this.#allocationErrors.remove({ pool, reason: code });
      this.#failedPools.delete(pool);
    }
  }

  #pools(allocations: ServiceAllocations): void {
    const families = [
      ["metallb_allocator_addresses", "addresses", ["ipv4", "ipv6"]],
      ["metallb_allocator_ipv4_addresses", "IPv4 addresses", ["ipv4"]],
      ["metallb_allocator_ipv6_addresses", "IPv6 addresses", ["ipv6"]],
    ] as const;
    for (const [name, what, counted] of families) {
      this.#collected(`${name}_total`, `Usable ${what} of the pool`, ["pool"], (gauge) => {
        for (const { pool, total } of allocations.allocator.poolUses()) {
          gauge.set({ pool: pool.name }, Number(counted.reduce((sum, family) => sum + total[family], 0n)));
        }
      });
      this.#collected(`${name}_in_use_total`, `Distinct ${what} of the pool in use`, ["pool"], (gauge) => {
        for (const { pool, used } of allocations.allocator.poolUses()) {
          gauge.set(
            { pool: pool.name },
            counted.reduce((sum, family) => sum + Number(used[family]), 0),
          );
        }
      });
    }
    for (const [state, help] of policyStates) {
      this.#collected(`metallb_allocator_addresses_${state}`, help, ["pool"], (gauge) => {
        for (const use of allocations.allocator.poolUses()) {
          gauge.set({ pool: use.pool.name }, Number(use[state].ipv4) + Number(use[state].ipv6));
        }
      });
    }
    this.#collected(
      "metallb_allocator_holding_bool",
      "1 while every pool has vanished and Services keep their addresses",
      [],
      (gauge) => gauge.set(allocations.isHolding ? 1 : 0),
    );
    this.#collected(
      "metallb_allocator_services_allocated_total",
      "Services that hold an address of the pool",
      ["pool"],
      (gauge) => {
        for (const { pool, services } of allocations.allocator.poolUses())
          gauge.set({ pool: pool.name }, services);
      },
    );
  }

  #holders(allocations: ServiceAllocations): void {
    const labels = ["pool", "namespace", "service"];
    this.#collected(
      "metallb_allocator_ip_addresses_in_use_total",
      "Addresses that the Service holds",
      labels,
      (gauge) => {
        for (const { pool, addresses, service: key } of allocations.decisions()) {
          if (pool === undefined || addresses.length === 0) continue;
          const [namespace = "", service = ""] = key.split("/");
          gauge.set({ pool, namespace, service }, addresses.length);
        }
      },
    );
  }

  #services(state: ClusterState, clock: Pick<Clock, "now">): void {
    const { pending } = state.byStatus;
    this.#collected(
      "metallb_controller_services",
      "Services by state: announced, partial (some nodes or peers are missing), unannounced, pending, elsewhere (not announced on purpose), unknown (its speaker cannot be read)",
      ["state"],
      (gauge) => {
        const { unannounced } = state.byStatus;
        const elsewhere = [...unannounced].filter(({ key }) => isAnnouncedElsewhere(state, key)).length;
        const unknown = [...presumedServices(state).keys()].filter(
          (key) => !isAnnouncedElsewhere(state, key),
        ).length;
        for (const [status, { size }] of Object.entries(state.byStatus)) gauge.set({ state: status }, size);
        gauge.set({ state: "unannounced" }, unannounced.size - elsewhere - unknown);
        if (unknown > 0) gauge.set({ state: "unknown" }, unknown);
        if (elsewhere > 0) gauge.set({ state: "elsewhere" }, elsewhere);
      },
    );
    this.#collected(
      "metallb_controller_service_health",
      "1 for each Service with an address: it answers, is announced and not checked, or is down",
      ["service", "health"],
      (gauge) => {
        // Without the speakers' reports the health of every Service is unknown.
        if (hasStoppedPolling(state)) return;
        for (const [service, { health }] of serviceVerdicts(state))
          if (health) gauge.set({ service, health }, 1);
      },
    );
    this.#collected(
      "metallb_controller_service_phase",
      "1 for each Service that is down as planned: starting or paused",
      ["service", "phase"],
      (gauge) => {
        for (const [service, { phase }] of serviceVerdicts(state))
          if (phase) gauge.set({ service, phase }, 1);
      },
    );
    this.#collected(
      "metallb_controller_node_failure_seconds",
      "Forecast: for how long the node's failure would affect Services, by cause; +Inf: until it is back",
      ["node", "cause"],
      (gauge) => {
        for (const { node, costs } of forecastOf(state).nodes)
          for (const { cause, seconds = Infinity, isAccepted } of costs.toReversed())
            if (!isAccepted) gauge.set({ node, cause }, seconds);
      },
    );
    // The alert MetalLBControllerAbsent fires without this series, so it is also served while collection has stopped.
    this.live("metallb_controller_services_pending", "Services that wait for an address", [], (gauge) =>
      gauge.set(pending.size),
    );
    this.live(
      "metallb_controller_helm_values_unapplied",
      "1 for each reason why objects differ from the Helm value configuration: the change is refused, or an edit by hand is kept",
      ["reason"],
      (gauge) => {
        const { refusal, keptEdits = [] } = state.latest("helmValues") ?? {};
        if (refusal !== undefined) gauge.set({ reason: "refused" }, 1);
        if (keptEdits.length > 0) gauge.set({ reason: "edit-kept" }, 1);
      },
    );
    this.#collected(
      "metallb_controller_service_pending_oldest_seconds",
      "Age of the Service that has waited longest; 0 without one",
      [],
      (gauge) => {
        const now = clock.now();
        let oldest = now;
        for (const { key } of pending)
          oldest = Math.min(oldest, state.allocations.view(key)?.creationTimestampMs ?? now);
        gauge.set((now - oldest) / 1000);
      },
    );
  }

  #fullLinks(state: ClusterState): void {
    const busyCards = (): LossyCard[] => lossyCards(state).filter((card) => rateOf(card) > 0);
    this.#collected(
      "metallb_controller_full_link_bits_per_second",
      "The traffic of each card that loses packets under load, by direction: received or sent",
      ["node", "interface", "direction"],
      (gauge) => {
        for (const { node, interface: card, receivedBitsPerSecond, sentBitsPerSecond } of busyCards()) {
          gauge.set({ node, interface: card, direction: "received" }, receivedBitsPerSecond);
          gauge.set({ node, interface: card, direction: "sent" }, sentBitsPerSecond);
        }
      },
    );
    this.#collected(
      "metallb_controller_full_link_address_bits_per_second",
      "The traffic of the busiest address of each card that loses packets under load",
      ["node", "interface", "ip", "service"],
      (gauge) => {
        for (const { node, interface: card, busiest } of busyCards()) {
          if (!busiest) continue;
          const { address: ip, services, bitsPerSecond } = busiest;
          gauge.set({ node, interface: card, ip, service: services.join(",") }, bitsPerSecond);
        }
      },
    );
  }

  #safeMode(state: ClusterState): void {
    this.#collected("metallb_controller_safe_mode", "1 while safe mode is on", [], (gauge) =>
      gauge.set(isSafeMode(state) ? 1 : 0),
    );
    this.#collected(
      "metallb_controller_safe_mode_unfinished_speakers",
      "Speakers that have not entered safe mode although it is on, or have not removed their rules",
      [],
      (gauge) => gauge.set(safeModeSummary(state)?.unfinished.length ?? 0),
    );
  }

  #configuration(state: ClusterState): void {
    this.#collected(
      "metallb_controller_config_rejected",
      "Objects of the configuration that are rejected now",
      ["kind"],
      (gauge) => {
        const rejected = new Map(issuesOf(state).map(({ kind, name }) => [`${kind}/${name}`, kind]));
        for (const kind of rejected.values()) gauge.inc({ kind });
      },
    );
  }
}

/** The effects of pool annotations, as `PoolUse` counts them. */
const policyStates = [
  ["excluded", "Addresses of the pool that are never given out (metallb.io/exclude-addresses)"],
  ["reserved", "Addresses of the pool that are reserved for a Service and held by nobody"],
  ["cooling", "Addresses of the pool that were given back and are not reused yet (metallb.io/reuse-after)"],
  ["kept", "Addresses that Services keep although the pool excludes them, or no longer contains them"],
] as const;
