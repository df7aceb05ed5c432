import { Deadline, momentOf } from "#clock/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import type { ShadowReport } from "#core/report/mod.ts";
import {
  createInformer,
  type Informer,
  type KubeObject,
  onAnyChange,
  type ServiceL2StatusView,
  serviceL2StatusView,
  whenAllocatable,
  withoutManagedFields,
} from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { statusKinds, WrittenStates } from "../reading/written_states.ts";
import { type SustainedChanges, SustainedConditions } from "../sustained_conditions.ts";
import { NewAllocations, otherChoices } from "./choices.ts";
import { compareElections } from "./elections.ts";
import { takeover } from "./takeover.ts";

type Change = Omit<ShadowReport["changes"][number], "since">;
type OtherAnnouncer = Omit<ShadowReport["otherAnnouncers"][number], "since">;

/** Differences that last less than this are ignored, because the active controller needs a moment to act. */
const settleMs = 5_000;
/** Comparing uses at most a tenth of the time. */
const restShare = 10;
/** Status objects come in bursts. */
const readAfterMs = 500;
/** Events that are no change of the cluster. */
const ownEvents: ReadonlySet<string> = new Set(["speakerState", "speakerSilent", "tick", "contact"]);
/** The most log lines of one kind in each comparison. */
const linesMax = 100;
/** How many choices the report keeps. They are history, not current differences. */
const choicesMax = 100;

/** The report of shadow mode before its first comparison. */
export const nothingCompared: ShadowReport = { services: 0, changes: [], elections: 0, otherAnnouncers: [] };

/**
 * Runs shadow mode, in which this controller writes nothing beside an active MetalLB. After every change, it compares the cluster
 * with the decisions that it would make if it took over now, and the announcing nodes with its own elections. Each difference is
 * logged once when it has lasted, and once when it is over.
 */
export class Shadow {
  /** One informer for each of {@link statusKinds}. */
  readonly #statuses: readonly Informer<KubeObject>[];
  readonly #changes = new SustainedConditions<Change>(
    ({ service, kind, has, wants }) => JSON.stringify([service, kind, has, wants]),
    () => settleMs,
  );
  readonly #elections = new SustainedConditions<OtherAnnouncer>(
    ({ service, has, wants }) => JSON.stringify([service, has, wants]),
    () => settleMs,
  );
  readonly #newAllocations = new NewAllocations();
  readonly #listeners: (() => void)[] = [];
  readonly #reading: Deadline;
  readonly #comparing: Deadline;
  report = nothingCompared;
  /** The shortest pause before the next comparison. */
  #restMs = settleMs;

  constructor(private readonly context: Context) {
    const { client, clock, signal } = context;
    this.#statuses = statusKinds.map((resource) =>
      createInformer(client, { ...context, resource, project: withoutManagedFields }),
    );
    this.#reading = new Deadline(clock, signal, () => this.#readSpeakers());
    this.#comparing = new Deadline(clock, signal, () => this.#compare());
  }

  /** Calls back after each comparison. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Compares as soon as every list is complete, and after each change. */
  async run(): Promise<void> {
    const { caches, loop, log, signal } = this.context;
    log.info("shadow: looking on, writing nothing");
    await Promise.all([
      whenAllocatable(caches),
      ...[caches.speakers, ...this.#statuses].map((copy) => copy.whenAnswered()),
    ]);
    const changed = (): void => {
      this.#reading.within(readAfterMs);
      this.#comparing.within(this.#restMs);
    };
    for (const copy of this.#statuses) onAnyChange(copy, changed);
    loop.subscribe(({ event }) => ownEvents.has(event.type) || changed(), signal);
    this.#comparing.within(0);
  }

  /** MetalLB's speakers serve no state, so their status objects take the place of reports. */
  #readSpeakers(): void {
    const { loop } = this.context;
    const written = new WrittenStates(
      loop.state,
      this.#statuses.map((copy) => copy.values()),
    );
    for (const { pod } of loop.state.speakers.all()) loop.send(written.eventOf(pod));
  }

  #compare(): void {
    const { loop, clock, log } = this.context;
    const { state } = loop;
    const [layer2] = this.#statuses;
    if (!state.configuration) return;
    this.#readSpeakers();
    const now = momentOf(clock);
    const { loadBalancerClass } = state.options;
    const services = [...state.services.keys()].flatMap((service) => state.allocations.view(service) ?? []);
    const namespaces = Array.from(state.namespaces, ([name, labels]) => ({ name, labels }));
    const facts = { ...state.configuration, services, namespaces, loadBalancerClass };
    const taken = takeover(facts);
    const chosen = otherChoices(facts, this.#newAllocations.since(services, loadBalancerClass));
    const { compared, others } = layer2?.synced
      ? compareElections(state, taken.allocations, [...layer2.values()].flatMap(understood))
      : { compared: 0, others: [] };
    const changes = this.#changes.set(taken.changes, now);
    const elections = this.#elections.set(others, now);
    this.#logDifferences(changes, elections);
    for (const choice of chosen.slice(0, linesMax))
      log.info("shadow: would have chosen another address; the one it has stays", logFields(choice));
    const choices = [...chosen.map((one) => ({ ...one, since: now.wallMs })), ...(this.report.choices ?? [])];
    this.report = {
      comparedAt: now.wallMs,
      services: taken.services,
      changes: changes.lasting,
      choices: choices.slice(0, choicesMax),
      elections: compared,
      otherAnnouncers: elections.lasting,
      notCompared: layer2?.synced ? undefined : (layer2?.lastError ?? "no answer yet"),
    };
    for (const listener of this.#listeners) listener();
    this.#restMs = Math.max(settleMs, (clock.steady() - now.steadyMs) * restShare);
    if (changes.nextAt ?? elections.nextAt) this.#comparing.within(this.#restMs);
  }

  /** The report has all differences; the log has a limit for each comparison. */
  #logDifferences(changes: SustainedChanges<Change>, elections: SustainedChanges<OtherAnnouncer>): void {
    const { log } = this.context;
    // A MetalLB release that wrote no annotation yet leaves all Services without one: one line with their count is
    // enough.
    const recorded = changes.started.filter(({ kind }) => kind === "records").length;
    if (recorded > 0)
      log.info("shadow: would record the pool of Services that keep their address", { recorded });
    const started = changes.started.filter(({ kind }) => kind !== "records");
    for (const change of started.slice(0, linesMax))
      log.warn("shadow: would decide otherwise", logFields(change, { change: change.kind }));
    for (const { service, kind } of changes.ended.slice(0, linesMax)) {
      log.info("shadow: decides the same again", { service, change: kind });
    }
    for (const { service, has, wants, why } of elections.started.slice(0, linesMax)) {
      log.warn("shadow: would elect another announcer", { service, has, wants, why: why && reasonText(why) });
    }
    for (const { service } of elections.ended.slice(0, linesMax))
      log.info("shadow: elects the same again", { service });
  }
}

function logFields({ service, has, wants, why }: Omit<Change, "kind">, more = {}): Record<string, unknown> {
  return {
    service,
    ...more,
    has: has.addresses,
    wants: wants.addresses,
    hasPool: has.pool,
    wantsPool: wants.pool,
    why: why && reasonText(why),
  };
}

/** MetalLB ignores objects without the labels for node and Service, too. */
function understood(object: KubeObject): ServiceL2StatusView[] {
  try {
    return [serviceL2StatusView(object)];
  } catch {
    return [];
  }
}
