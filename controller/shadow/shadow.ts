import type { Config } from "#core/config/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type { ShadowReport } from "#core/report/mod.ts";
import {
  type Clock,
  type ControllerCaches,
  type KubeClient,
  type KubeObject,
  type Logger,
  onAnyChange,
  type ServiceL2StatusView,
  serviceL2StatusView,
  whenAllocatable,
} from "#k8s/mod.ts";
import type { SpeakerFetch } from "../speaker_link.ts";
import { NewAllocations, otherChoices } from "./choices.ts";
import { compareElections } from "./elections.ts";
import { type DifferenceChanges, LastingDifferences } from "./lasting_differences.ts";
import { takeover } from "./takeover.ts";
import { WrittenSpeakers } from "./written_speakers.ts";

interface Parts {
  caches: ControllerCaches;
  endpointsOf(service: string): readonly EndpointView[];
  config(): Config | undefined;
  loadBalancerClass: string;
  client: KubeClient;
  namespace: string;
  log: Logger;
  clock: Clock;
  signal: AbortSignal;
  /** The report has changed. */
  changed(): void;
}

type Change = Omit<ShadowReport["changes"][number], "since">;
type OtherAnnouncer = Omit<ShadowReport["otherAnnouncers"][number], "since">;

/** The active controller needs a moment: shorter differences are ignored. */
const settleMs = 5_000;
/** Comparing uses at most a tenth of the time. */
const restShare = 10;
/** Limit of log lines of one kind in each comparison. */
const linesMax = 100;
/** How many choices the report keeps. They are history, not current differences. */
const choicesMax = 100;

/**
 * Compares the cluster after every change with the decisions that a controller would make if it took over now, and the
 * announcers with its own elections. It writes nothing. Each difference is logged once when it has lasted, and once
 * when it is over.
 */
export class Shadow {
  readonly #parts: Parts;
  readonly #speakers: WrittenSpeakers;
  readonly #changes: LastingDifferences<Change>;
  readonly #elections: LastingDifferences<OtherAnnouncer>;
  readonly #newAllocations = new NewAllocations();
  #report: ShadowReport = { services: 0, changes: [], elections: 0, otherAnnouncers: [] };
  #isStarted = false;
  #cancel: (() => void) | undefined;
  /** The shortest pause before the next comparison. */
  #restMs = settleMs;

  constructor(parts: Parts) {
    this.#parts = parts;
    const { caches, signal } = parts;
    this.#speakers = new WrittenSpeakers({ ...parts, services: caches.services, pods: caches.speakers });
    this.#changes = new LastingDifferences(settleMs, ({ service, kind, has, wants }) =>
      JSON.stringify([service, kind, has, wants]),
    );
    this.#elections = new LastingDifferences(settleMs, ({ service, has, wants }) =>
      JSON.stringify([service, has, wants]),
    );
    signal.addEventListener("abort", () => this.#cancel?.(), { once: true });
    const mark = () => this.#schedule(this.#restMs);
    for (const cache of [caches.services, caches.namespaces, caches.nodes, caches.slices, caches.speakers]) {
      onAnyChange<unknown>(cache, mark);
    }
    onAnyChange(this.#speakers.layer2, mark);
  }

  get report(): ShadowReport {
    return this.#report;
  }

  /** Answers requests for the speakers' states from their status objects. */
  get fetch(): SpeakerFetch {
    return this.#speakers.fetch;
  }

  /** Compares as soon as every list is complete, and after each change. */
  run(): void {
    const { caches, log, signal } = this.#parts;
    log.info("shadow: looking on, writing nothing");
    const lists = [
      whenAllocatable(caches),
      caches.speakers.whenAnswered(),
      this.#speakers.layer2.whenAnswered(),
    ];
    void Promise.all(lists).then(() => {
      if (signal.aborted) return;
      this.#isStarted = true;
      this.#schedule(0);
    });
  }

  /** The configuration in force has changed. */
  configured(): void {
    this.#schedule(this.#restMs);
  }

  #schedule(delayMs: number): void {
    const { clock, signal } = this.#parts;
    if (!this.#isStarted || this.#cancel || signal.aborted) return;
    this.#cancel = clock.after(delayMs, () => {
      this.#cancel = undefined;
      this.#compare();
    });
  }

  #compare(): void {
    const { caches, endpointsOf, loadBalancerClass, clock, changed } = this.#parts;
    const config = this.#parts.config();
    const { layer2 } = this.#speakers;
    if (!config) return;
    const now = { wall: clock.now(), steady: clock.steady() };
    const accepted = new Set(config.pools.map(({ name }) => name));
    const present = [...caches.pools.values()].map(({ metadata }) => metadata.name);
    const services = [...caches.services.values()];
    const facts = {
      services,
      namespaces: [...caches.namespaces.values()],
      config,
      heldPools: new Set(present.filter((name) => !accepted.has(name))),
      loadBalancerClass,
    };
    const taken = takeover(facts);
    const chosen = otherChoices(facts, this.#newAllocations.since(services, loadBalancerClass));
    const { compared, others } = layer2.synced
      ? compareElections({
          services,
          book: taken.book,
          endpointsOf,
          config,
          nodes: caches.nodes.values(),
          speakerNodes: new Set(
            [...caches.speakers.values()].flatMap((pod) => (pod.ready && pod.nodeName) || []),
          ),
          statuses: [...layer2.values()].flatMap(understood),
        })
      : { compared: 0, others: [] };
    const changes = this.#changes.set(taken.changes, now);
    const elections = this.#elections.set(others, now);
    this.#logDifferences(changes, elections);
    this.#logChoices(chosen);
    const choices = [...chosen.map((one) => ({ ...one, since: now.wall })), ...(this.#report.choices ?? [])];
    const notCompared = layer2.synced ? undefined : (layer2.lastError ?? "no answer yet");
    this.#report = {
      comparedAt: now.wall,
      services: taken.services,
      changes: changes.lasting,
      choices: choices.slice(0, choicesMax),
      elections: compared,
      otherAnnouncers: elections.lasting,
      ...(notCompared !== undefined && { notCompared }),
    };
    changed();
    this.#restMs = Math.max(settleMs, (clock.steady() - now.steady) * restShare);
    if (changes.hasPending || elections.hasPending) this.#schedule(this.#restMs);
  }

  /** The report has all differences; the log has a limit for each comparison. */
  #logDifferences(changes: DifferenceChanges<Change>, elections: DifferenceChanges<OtherAnnouncer>): void {
    const { log } = this.#parts;
    // A MetalLB release that wrote no annotation yet leaves all Services without one: one line with their count is
    // enough.
    const recorded = changes.started.filter(({ kind }) => kind === "records").length;
    if (recorded > 0)
      log.info("shadow: would record the pool of Services that keep their address", { recorded });
    const started = changes.started.filter(({ kind }) => kind !== "records");
    for (const { service, kind, has, wants, why } of started.slice(0, linesMax)) {
      log.warn("shadow: would decide otherwise", {
        service,
        change: kind,
        has: has.addresses,
        wants: wants.addresses,
        hasPool: has.pool,
        wantsPool: wants.pool,
        why: why && reasonText(why),
      });
    }
    for (const { service, kind } of changes.ended.slice(0, linesMax)) {
      log.info("shadow: decides the same again", { service, change: kind });
    }
    for (const { service, has, wants, why } of elections.started.slice(0, linesMax)) {
      log.warn("shadow: would elect another announcer", { service, has, wants, why: why && reasonText(why) });
    }
    for (const { service } of elections.ended.slice(0, linesMax))
      log.info("shadow: elects the same again", { service });
  }

  #logChoices(chosen: readonly Omit<Change, "kind">[]): void {
    for (const { service, has, wants, why } of chosen.slice(0, linesMax)) {
      this.#parts.log.info("shadow: would have chosen another address; the one it has stays", {
        service,
        has: has.addresses,
        wants: wants.addresses,
        hasPool: has.pool,
        wantsPool: wants.pool,
        why: why && reasonText(why),
      });
    }
  }
}

/** MetalLB ignores objects without the labels for node and Service, too. */
function understood(object: KubeObject): ServiceL2StatusView[] {
  try {
    return [serviceL2StatusView(object)];
  } catch {
    return [];
  }
}
