import { electDhcpNode } from "#core/l2/election/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { Announcements } from "./announcements.ts";
import type { EventOf } from "./events.ts";
import type { KnownAddresses } from "./layer2/addresses.ts";
import type { Handlers, Part, Results, View, Yields } from "./part.ts";
import type { SpeakerSettings } from "./settings.ts";

/** After a decision, changes of Services wait, because the data plane's orders are compared as a whole. */
const servicesPerPauseMs = 40;
const pauseMaxMs = 250;

/** What this node announces, at layer 2 and over BGP, and whose DHCP clients it runs. */
export class Elections implements Part {
  readonly from = "joining";
  readonly #announcements: Announcements;
  /** They say which addresses were announced, which is known only with the configuration. */
  readonly #earlyStatuses: EventOf<"l2-status">[] = [];
  #decision: Results["decision"] = { revision: 0, services: new Set(), layer2: [], routes: [] };
  #isElecting = false;
  #pausedUntil: SteadyMs = -Infinity;
  #decideAt: SteadyMs = Infinity;
  #backups = "";

  constructor(
    { nodeName: node, ignoreExcludeLabel, loadBalancerClass, recordOnly }: SpeakerSettings,
    addresses: KnownAddresses,
  ) {
    this.#announcements = new Announcements(
      { node, ignoreExcludeLabel, loadBalancerClass, checksProxy: !recordOnly },
      addresses,
    );
  }

  readonly handles: Handlers = {
    service: (_, { services }) => this.#announcements.follow({ services }),
    endpoints: (_, { services }) => this.#announcements.follow({ services }),
    incumbent: (_, { services }) => this.#announcements.follow({ services }),
    "l2-status": (event, { phase }) => {
      if (phase === "waiting") this.#earlyStatuses.push(event);
      this.#announcements.wasAnnounced(event.service, event.addresses);
    },
    "proxy-check": ({ service, result }) => this.#announcements.proxyChecked(service, result),
  };

  results(): Partial<Results> {
    return { announcements: this.#announcements, decision: this.#decision };
  }

  nextDeadline(): SteadyMs {
    const hasWork = this.#announcements.hasChanged || (this.#isElecting && this.#announcements.hasUndecided);
    return Math.min(this.#decideAt, hasWork ? this.#pausedUntil : Infinity);
  }

  *decide(view: View): Yields {
    const { config, nodeFacts, phase, now, settings } = view;
    const announcements = this.#announcements;
    const isConfigNew = view.changed("config");
    const areNodesNew = view.changed("nodeFacts");
    announcements.follow({ config, nodeFacts });
    if (this.#decision.revision === 0) this.#findAnnounced(view);
    this.#isElecting = phase === "starting" || phase === "running";
    const { layer2 = [], routes = [], areBackupsChanged } = this.#isElecting ? announcements.decide(now) : {};
    this.#decision = {
      revision: this.#decision.revision + 1,
      services: announcements.takeChanged(),
      layer2,
      routes,
    };
    if (!this.#isElecting) return;

    if (areBackupsChanged) yield* this.#sendBackups();
    yield* [{ do: "check-proxy", checks: announcements.proxyChecks() }, { do: "count-decision" }];
    const pauseMs = Math.floor(announcements.serviceCount / servicesPerPauseMs);
    this.#pausedUntil = now.steadyMs + Math.min(pauseMaxMs, pauseMs);
    // Elections read the wall clock, which counts whole milliseconds, and may be one behind when the timer fires.
    this.#decideAt = Math.max(now.steadyMs, announcements.nextDeadline()) + 1;
    if (!isConfigNew && !areNodesNew && phase === "running") return;
    const { pools, l2Advertisements } = config;
    const own = pools.filter(
      (pool) => electDhcpNode(pool, l2Advertisements, nodeFacts) === settings.nodeName,
    );
    if (!settings.recordOnly) yield { do: "run-dhcp", own, pools };
  }

  /** What was announced before this speaker started. MetalLB's speakers never probe, and old ones write no status. */
  #findAnnounced({ members }: View): void {
    const statuses = this.#earlyStatuses.splice(0);
    for (const { service, addresses } of statuses) this.#announcements.wasAnnounced(service, addresses);
    if (statuses.length > 0 || !members.list().some(({ gossip, isCapable }) => gossip && !isCapable)) return;
    for (const service of this.#announcements.services()) this.#announcements.wasAnnounced(service);
  }

  /** A member that finds this node dead informs its backups first. */
  *#sendBackups(): Yields {
    const nodes = this.#announcements.backups();
    if (nodes.join() !== this.#backups) yield { do: "set-backups", nodes };
    this.#backups = nodes.join();
  }
}
