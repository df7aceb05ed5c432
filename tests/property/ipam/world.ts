import { expect } from "bun:test";
import { type Config, type Pool, parseConfig, poolAnnotations, type Resource } from "#core/config/mod.ts";
import {
  type Decision,
  formatAddressRecord,
  onRemovalAnnotation,
  parseAddressRecord,
  poolAnnotation,
  ServiceAllocations,
  type ServiceView,
  serviceKey,
} from "#core/ipam/mod.ts";
import type { Moment } from "#core/time/mod.ts";
import type { PoolObjects, Spec } from "./generators.ts";

const kinds = { l2Advertisements: [], bgpAdvertisements: [], peers: [], bfdProfiles: [], communities: [] };
const restoreMs = 5_000;

interface Stored {
  readonly view: ServiceView;
  readonly version: number;
}

/**
 * An API server and a controller, with every possible delay between them: each object's versions reach the
 * controller in their order, some left out, some twice, with any lag, and in any order among objects; the
 * controller's writes reach the API server later, and conflict with changes made meanwhile.
 */
export class World {
  now = 1_000_000;
  readonly api = new Map<string, Stored>();
  /** Versions of each object that the watch has not delivered yet; undefined: deleted. */
  readonly lag = new Map<string, (Stored | undefined)[]>();
  /** The controller's last known state. */
  readonly seen = new Map<string, Stored>();
  readonly toWrite = new Set<string>();
  /** Services whose request changed, or that were deleted, in the controller's view since the last check. */
  readonly asked = new Set<string>();
  objects: PoolObjects = [];
  /** The annotation that the controller writes, by pool; it goes with the pool. */
  readonly recorded = new Map<string, string>();
  /** The stored record of who had each address. */
  addressRecord = "";
  config: Config = parseConfig({ ...kinds, pools: [] }).config;
  rejected: ReadonlySet<string> = new Set();
  /** A rejected pool may be in force in an earlier version, which ends with the pool. */
  hasIssues = false;
  /** Last accepted version of every pool, also of deleted ones. */
  readonly lastVersions = new Map<string, Pool>();
  allocations = new ServiceAllocations({ restoreMs });
  #version = 0;

  constructor() {
    this.allocations.tick(this.now);
    this.allocations.startAllocating();
  }

  create(name: string, spec: Spec): void {
    const [namespace, own] = name.includes("/") ? name.split("/") : ["default", name];
    this.#put({
      namespace: namespace ?? "",
      name: own ?? "",
      uid: `uid-${this.#version}`,
      creationTimestampMs: this.#version,
      labels: {},
      type: "LoadBalancer",
      clusterIPs: ["10.96.0.1"],
      ipFamilies: ["IPv4"],
      ipFamilyPolicy: "SingleStack",
      externalTrafficPolicy: "Cluster",
      selector: { app: own ?? "" },
      ports: [],
      ingress: [],
      annotations: {},
      ...spec,
    });
  }

  edit(key: string, spec: Spec): void {
    const stored = this.api.get(key);
    if (!stored) return;
    const ours = Object.entries(stored.view.annotations).filter(([each]) =>
      [poolAnnotation, onRemovalAnnotation].includes(each),
    );
    const base = { clusterIPs: ["10.96.0.1"], ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" } as const;
    const annotations = { ...spec.annotations, ...Object.fromEntries(ours) };
    this.#put({ ...stored.view, ...base, ...spec, annotations });
  }

  remove(key: string): void {
    if (!this.api.delete(key)) return;
    this.#queue(key, undefined);
  }

  /** Delivers the next version of the object; `skip` leaves out those before the last, as a relist would. */
  deliver(key: string, skip = false): void {
    const versions = this.lag.get(key);
    const next = skip ? versions?.splice(0).at(-1) : versions?.shift();
    if (
      versions === undefined ||
      (next === undefined && !skip && versions.length === 0 && !this.seen.has(key))
    ) {
      this.lag.delete(key);
      return;
    }
    if (versions.length === 0) this.lag.delete(key);
    const before = this.seen.get(key);
    if (!before || !next || requestText(before.view) !== requestText(next.view)) this.asked.add(key);
    this.carryOut(() => {
      if (next) {
        this.seen.set(key, next);
        return this.allocations.upsert(next.view);
      }
      this.seen.delete(key);
      this.toWrite.delete(key);
      return this.allocations.remove(key);
    });
  }

  deliverAll(): void {
    for (const key of [...this.lag.keys()]) while (this.lag.has(key)) this.deliver(key);
  }

  deliverAgain(key: string): void {
    const stored = this.seen.get(key);
    if (!stored) return;
    const decisions = this.carryOut(() => this.allocations.upsert(stored.view));
    for (const { service, events } of decisions) expect([service, events]).toEqual([key, []]);
  }

  /** The controller's status write arrives: a conflict if the object changed since the controller read it. */
  write(key: string): void {
    this.toWrite.delete(key);
    const decision = this.allocations.decision(key);
    const stored = this.api.get(key);
    if (!decision?.needsWrite || !stored) return;
    if (stored.version !== this.seen.get(key)?.version) {
      this.toWrite.add(key);
      return;
    }
    const { [poolAnnotation]: _pool, [onRemovalAnnotation]: _keep, ...rest } = stored.view.annotations;
    const annotations = {
      ...rest,
      ...(decision.pool !== undefined && { [poolAnnotation]: decision.pool }),
      ...(decision.outlivesPool && { [onRemovalAnnotation]: "keep" }),
    };
    this.#put({ ...stored.view, annotations, ingress: decision.addresses });
  }

  setPools(objects: PoolObjects): void {
    this.objects = objects;
    const present = new Set(objects.map(({ metadata }) => metadata.name));
    for (const name of this.recorded.keys()) if (!present.has(name)) this.recorded.delete(name);
    this.judge();
  }

  /** The controller writes the reservations of Services, and reads the result. */
  writeRecorded(): void {
    for (const { metadata } of this.objects) {
      const text = this.allocations.recordedIn(metadata.name);
      if (text === undefined) this.recorded.delete(metadata.name);
      else this.recorded.set(metadata.name, text);
    }
    this.judge();
  }

  writeAddressRecord(): void {
    this.addressRecord = formatAddressRecord(
      this.allocations.allocator.record.remembered(),
      this.#moment,
    ).text;
  }

  /** A user restores a backup of the record while the controller runs. */
  restoreAddressRecord(): void {
    this.carryOut(() =>
      this.allocations.remember(parseAddressRecord(this.addressRecord, this.#moment).entries),
    );
  }

  get #moment(): Moment {
    return { wallMs: this.now, steadyMs: this.now };
  }

  judge(): void {
    this.carryOut(() => {
      const { config, issues } = parseConfig(
        { ...kinds, pools: this.objects.map(this.#withRecorded) },
        this.config,
      );
      this.hasIssues = issues.length > 0;
      this.config = config;
      const accepted = new Set(config.pools.map((pool) => pool.name));
      for (const pool of config.pools) this.lastVersions.set(pool.name, pool);
      const names = this.objects.map(({ metadata }) => metadata.name);
      this.rejected = new Set(names.filter((each) => !accepted.has(each)));
      return this.allocations.setPools(config.pools, this.rejected);
    });
  }

  advance(ms: number): void {
    this.now += ms;
    this.carryOut(() => []);
  }

  /** The controller restarts: it lists everything in this order, and unfinished writes are lost. */
  restart(order: number): void {
    const make = (turn: number) => {
      const allocations = new ServiceAllocations({ restoreMs });
      allocations.tick(this.now);
      const views = [...this.api.values()].map(({ view }) => view);
      const at = turn % Math.max(1, views.length);
      const turned = [...views.slice(at), ...views.slice(0, at)];
      const listed = turn % 2 === 0 ? turned : turned.toReversed();
      const poolsAt = turn % (listed.length + 1);
      const { config } = parseConfig({ ...kinds, pools: this.objects.map(this.#withRecorded) });
      const accepted = new Set(config.pools.map((pool) => pool.name));
      const names = this.objects.map(({ metadata }) => metadata.name);
      const rejected = new Set(names.filter((each) => !accepted.has(each)));
      for (const [index, view] of listed.entries()) {
        if (index === poolsAt) allocations.setPools(config.pools, rejected);
        allocations.upsert(view);
      }
      if (poolsAt === listed.length) allocations.setPools(config.pools, rejected);
      allocations.remember(parseAddressRecord(this.addressRecord, this.#moment).entries);
      return { allocations, config, rejected, decisions: allocations.startAllocating() };
    };
    const [first, second] = [make(order), make(order * 7 + 3)];
    // A state in which the order of delivery does not matter: everything is known before any address is
    // assigned.
    expect(outcome(first.allocations)).toEqual(outcome(second.allocations));
    Object.assign(this, { allocations: first.allocations, config: first.config, rejected: first.rejected });
    this.lag.clear();
    this.toWrite.clear();
    this.seen.clear();
    // State that was not written is lost.
    this.lastVersions.clear();
    for (const pool of first.config.pools) this.lastVersions.set(pool.name, pool);
    for (const [key, stored] of this.api) this.seen.set(key, stored);
    this.#note(first.decisions);
  }

  carryOut(work: () => Decision[]): Decision[] {
    const ticked = this.allocations.tick(this.now);
    const decisions = work();
    this.#note([...ticked, ...decisions]);
    return decisions;
  }

  #note(decisions: readonly Decision[]): void {
    for (const { service, needsWrite } of decisions) if (needsWrite) this.toWrite.add(service);
  }

  readonly #withRecorded = (object: Resource): Resource => {
    const text = this.recorded.get(object.metadata.name);
    if (text === undefined) return object;
    const annotations = { ...object.metadata.annotations, [poolAnnotations.recorded.name]: text };
    return { ...object, metadata: { ...object.metadata, annotations } };
  };

  #put(view: ServiceView): void {
    const stored = { view, version: this.#version++ };
    this.api.set(serviceKey(view), stored);
    this.#queue(serviceKey(view), stored);
  }

  #queue(key: string, stored: Stored | undefined): void {
    const versions = this.lag.get(key) ?? [];
    versions.push(stored);
    this.lag.set(key, versions);
  }
}

/** Each Service with its address, and the waiting ones. */
function outcome(allocations: ServiceAllocations): Record<string, string> {
  return Object.fromEntries(
    [...allocations.decisions()]
      .map(({ service, addresses, pool, pending }) => [service, `${addresses} ${pool} ${pending?.code}`])
      .sort(),
  );
}

/** The Service's request: all fields except those of the controller. */
function requestText({ ingress: _, annotations, ...rest }: ServiceView): string {
  const asked = Object.entries(annotations).filter(
    ([name]) => !name.endsWith("from-pool") && !name.endsWith("on-removal"),
  );
  return JSON.stringify([rest, asked.sort()]);
}
