/*
 * The part "elections" of the speaker. It decides what this node announces at layer 2 and over BGP. The class
 * `Announcements` makes the decisions; this file feeds it with changes, and limits how often it runs.
 */
import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { Announcements } from "./announcements.ts";
import type { EventOf } from "./events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "./part.ts";
import type { SpeakerSettings } from "./settings.ts";
import type { SkippedServices } from "./skipped_services.ts";
import type { ProvidedValues } from "./values.ts";

/**
 * After a decision, changes of Services wait 1 ms for every 4 Services. The data plane compares its whole list of addresses each
 * time, and after a node's death, Kubernetes changes the endpoints of 20 Services each second.
 */
const servicesPerPauseMs = 4;
const pauseMaxMs = 250;

const inputs = {
  needs: ["config", "nodeFacts", "bgpDrain", "phase", "isSafeMode"],
  consults: ["services", "members", "isSynced"],
} as const satisfies Inputs;
type ElectionsView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "elections". core/speaker/part.ts explains parts and their inputs. */
export const electionsPart = essentialPart({
  inputs,
  provides: ["announcements", "decision"],
  from: "joining",
  create: ({ settings, skipped }) => new Elections(settings, skipped),
});

class Elections {
  readonly #announcements: Announcements;
  /** The ServiceL2Status events that arrived before the configuration, without which their addresses are unknown. */
  readonly #earlyStatuses: EventOf<"l2-status">[] = [];
  #decision: ProvidedValues["decision"] = { services: new Set(), layer2: [], routes: [] };
  #hasDecided = false;
  #isElecting = false;
  #pausedUntil: SteadyMs = -Infinity;
  #decideAt: SteadyMs = Infinity;
  #backups = "";

  constructor(
    { nodeName: node, ignoreExcludeLabel, loadBalancerClass, recordOnly }: SpeakerSettings,
    skipped: SkippedServices,
  ) {
    this.#announcements = new Announcements(
      {
        node,
        ignoreExcludeLabel,
        loadBalancerClass,
        checksProxy: !recordOnly,
      },
      skipped,
    );
  }

  readonly handles: Handlers<ElectionsView> = {
    service: (_, { services }) => this.#announcements.follow({ services }),
    endpoints: (_, { services, isSynced }) => this.#announcements.follow({ services, isSynced }),
    incumbent: (_, { services }) => this.#announcements.follow({ services }),
    "l2-status": (event, { phase }) => {
      if (phase === "waiting") this.#earlyStatuses.push(event);
      this.#announcements.wasAnnounced(event.service, event.addresses);
    },
    "proxy-check": ({ service, result }) => this.#announcements.proxyChecked(service, result),
  };

  results(): Pick<ProvidedValues, "announcements" | "decision"> {
    return { announcements: this.#announcements, decision: this.#decision };
  }

  nextDeadline(): SteadyMs {
    const hasWork = this.#announcements.hasChanged || (this.#isElecting && this.#announcements.hasUndecided);
    return Math.min(this.#decideAt, hasWork ? this.#pausedUntil : Infinity);
  }

  *decide(view: ElectionsView): Yields {
    const { config, nodeFacts, isSafeMode, phase, now } = view;
    const announcements = this.#announcements;
    announcements.follow({ config, nodeFacts, isSafeMode, withdrawsRoutes: view.bgpDrain === "withdrawn" });
    if (!this.#hasDecided) this.#findAnnounced(view);
    this.#hasDecided = true;
    this.#isElecting = phase === "starting" || phase === "running";
    const { layer2 = [], routes = [], areBackupsChanged } = this.#isElecting ? announcements.decide(now) : {};
    this.#decision = { services: announcements.takeChanged(), layer2, routes };
    if (!this.#isElecting) return;
    // If every Service throws, the bug is in the elections and not in the Services, and it must not be swallowed.
    assert(announcements.serviceCount > 0 || view.skipped.size <= 1, "the elections work for some Service");

    if (areBackupsChanged) yield* this.#sendBackups();
    yield* [{ do: "check-proxy", checks: announcements.proxyChecks() }, { do: "count-decision" }];
    const pauseMs = Math.floor(announcements.serviceCount / servicesPerPauseMs);
    this.#pausedUntil = now.steadyMs + Math.min(pauseMaxMs, pauseMs);
    // Elections read the wall clock, which counts whole milliseconds, and may be 1 ms behind when the timer fires.
    this.#decideAt = Math.max(now.steadyMs, announcements.nextDeadline()) + 1;
  }

  /**
   * Finds the addresses that were announced before this speaker started, and so need no ARP probe. MetalLB's speakers
   * never probe, and old ones write no status, so all addresses count as announced if such a speaker is running.
   */
  #findAnnounced({ members }: ElectionsView): void {
    const statuses = this.#earlyStatuses.splice(0);
    for (const { service, addresses } of statuses) this.#announcements.wasAnnounced(service, addresses);
    if (statuses.length > 0 || !members.list().some(({ gossip, isCapable }) => gossip && !isCapable)) return;
    for (const service of this.#announcements.services()) this.#announcements.wasAnnounced(service);
  }

  /** Publishes this node's backup nodes. A speaker that finds this node dead informs them first. */
  *#sendBackups(): Yields {
    const nodes = this.#announcements.backups();
    if (nodes.join() !== this.#backups) yield { do: "set-backups", nodes };
    this.#backups = nodes.join();
  }
}
