/*
 * The part "size-limits" of the speaker. Some features list each port, Pod or source range of a Service in nftables. That
 * takes CPU time, and memory for each element. This part names the Services that those features must skip.
 *
 * The result depends only on the cluster's objects. All speakers therefore skip the same Services, and users learn of it
 * before a node fails. docs/limits.md states the sizes.
 */
import {
  compareNames,
  type OversizedService,
  type SpeakerState,
  steeringOutside,
} from "#core/cluster/mod.ts";
import { asksForEgress, egressDestinations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { podCount } from "../members/pods.ts";
import { type Handlers, hasNetAdmin, type Inputs, optionalPart, type ViewOf } from "../part.ts";
import type { ProvidedValues } from "../values.ts";
import { beyondFairShare } from "./fair_share.ts";
import { type ServiceWithPods, steeredSize } from "./steered_ports.ts";

type Measure = OversizedService["measure"];

/** The limits for one Service, and for all Services above {@link smallSize} together. */
const limits = {
  ports: { serviceMax: 2_500, totalMax: 5_000 },
  endpoints: { serviceMax: 5_000, totalMax: 15_000 },
} as const satisfies Record<Measure, unknown>;
/** A Service up to this size is never skipped. Its rules cost about as much as announcing it does. */
const smallSize = 10;
const reportedMax = 100;

const inputs = {
  needs: ["decision", "config", "services", "readyPods", "netAdmin"],
  consults: ["announcements"],
} as const satisfies Inputs;
type SizeLimitsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "size-limits". core/speaker/part.ts explains parts and their inputs. */
export const sizeLimitsPart = optionalPart({
  inputs,
  provides: { beyondPortLimit: new Set(), beyondEndpointLimit: new Set() },
  from: "joining",
  isEnabled: hasNetAdmin,
  staysInSafeMode: true,
  create: (view) => new SizeLimits(view),
});

class SizeLimits {
  /** The Services that may be large, each with its sizes unless it has changed since they were counted. */
  readonly #candidates = new Map<
    string,
    (Record<Measure, number> & { addresses: readonly string[] }) | undefined
  >();
  #isOutdated = false;
  #oversized: readonly OversizedService[] = [];
  #results = { beyondPortLimit: new Set<string>(), beyondEndpointLimit: new Set<string>() };

  constructor(view: SizeLimitsView) {
    for (const key of view.services.keys()) this.#serviceChanged(key, view);
  }

  readonly handles: Handlers<SizeLimitsView> = {
    service: ({ service }, view) => this.#serviceChanged(service, view),
    endpoints: ({ service }, view) => this.#serviceChanged(service, view),
  };

  get isIdle(): boolean {
    return this.#candidates.size === 0;
  }

  nextDeadline(): SteadyMs {
    return this.#isOutdated ? -Infinity : Infinity;
  }

  results(): Pick<ProvidedValues, "beyondPortLimit" | "beyondEndpointLimit"> {
    return this.#results;
  }

  report(): Partial<SpeakerState> {
    return {
      oversizedServices: this.#oversized.length > 0 ? this.#oversized.slice(0, reportedMax) : undefined,
    };
  }

  decide(view: SizeLimitsView): void {
    this.#countChanged(view);
    if (!view.takeChanged("netAdmin") && !this.#isOutdated) return;
    this.#isOutdated = false;
    const byPorts = this.#beyondLimit("ports", new Set());
    const beyondPortLimit = new Set(byPorts.map(({ service }) => service));
    const avoidsDeadPods = view.settings.netAdmin?.avoidsDeadNodes && !view.netAdmin?.ebpfProxy;
    const byEndpoints = avoidsDeadPods ? this.#beyondLimit("endpoints", beyondPortLimit) : [];
    this.#oversized = [...byPorts, ...byEndpoints].sort((a, b) => compareNames(a.service, b.service));
    this.#results = {
      beyondPortLimit,
      beyondEndpointLimit: new Set(this.#oversized.map(({ service }) => service)),
    };
  }

  #serviceChanged(key: string, view: SizeLimitsView): void {
    if (this.#candidates.delete(key)) this.#isOutdated = true;
    if (!view.skipped.attempt([key], () => mayBeLarge(key, view))) return;
    this.#candidates.set(key, undefined);
    this.#isOutdated = true;
  }

  #countChanged({ announcements, services, readyPods, skipped }: SizeLimitsView): void {
    for (const [key, known] of this.#candidates) {
      const addresses = announcements.addressesOf(key);
      const view = services.get(key)?.view;
      if (!view || isEqual(addresses, known?.addresses)) continue;
      const sizes = skipped.attempt([key], () =>
        sizesOf({ view, addresses, slices: readyPods.get(key) ?? [] }),
      );
      this.#candidates.set(key, sizes && { ...sizes, addresses });
      this.#isOutdated = true;
    }
  }

  #beyondLimit(measure: Measure, leftOut: ReadonlySet<string>): OversizedService[] {
    const { serviceMax, totalMax } = limits[measure];
    const large = [...this.#candidates]
      .map(([service, sizes]) => [service, sizes?.[measure] ?? 0] as const)
      .filter(([service, size]) => size > smallSize && !leftOut.has(service));
    const beyondTotal = beyondFairShare(new Map(large.filter(([, size]) => size <= serviceMax)), totalMax);
    return large
      .filter(([service, size]) => size > serviceMax || beyondTotal.has(service))
      .map(([service, size]) => ({ service, measure, size, serviceMax, totalMax }));
  }
}

/** A cheap upper bound of both sizes spares most Services the exact count. */
function mayBeLarge(key: string, { services, readyPods }: SizeLimitsView): boolean {
  const view = services.get(key)?.view;
  if (!view) return false;
  const slices = readyPods.get(key) ?? [];
  const addressCount = view.ingress.length + (view.externalIPs?.length ?? 0);
  const sizePerPort = Math.max(1, slices.length) + podCount(slices) + (view.sourceRanges?.length ?? 0);
  return addressCount * view.ports.length * sizePerPort > smallSize || asksForEgress(view);
}

function sizesOf(service: ServiceWithPods): Record<Measure, number> {
  const { view, addresses } = service;
  const destinations = asksForEgress(view) ? (egressDestinations(view)?.length ?? 0) : 0;
  const ports = addresses.length * (view.ports.length + destinations);
  const isSteered = ports <= limits.ports.serviceMax && steeringOutside(view) !== "never";
  return { ports, endpoints: isSteered ? steeredSize(service) : 0 };
}
