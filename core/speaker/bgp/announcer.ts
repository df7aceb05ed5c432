/*
 * The part "bgp" of the speaker. It tells the BGP driver which peers to connect to and which routes to send. It records
 * which routers have been sent each route, and turns that into status objects and Kubernetes events.
 */
import { BgpRecords } from "#core/bgp/routes/mod.ts";
import { isDraining, peersOf, type ReportTables } from "#core/cluster/mod.ts";
import type { BgpPeer } from "#core/config/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { searchNodesMax } from "#core/traffic/mod.ts";
import type { BgpView, EventOf } from "../events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";

const inputs = {
  needs: ["config", "nodes", "nodeFacts", "decision"],
  consults: ["phase"],
} as const satisfies Inputs;
type AnnouncerView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "bgp". core/speaker/part.ts explains parts and their inputs. */
export const bgpPart = essentialPart({
  inputs,
  provides: ["routes", "peers", "bgp"],
  from: "starting",
  create: ({ settings }) => new BgpAnnouncer(settings),
});

class BgpAnnouncer {
  #isDraining = false;
  #peers: readonly BgpPeer[] = [];
  #sessions: BgpView | undefined;
  readonly records: BgpRecords;
  /** Services for which a `nodeAssigned` event was written. A session that comes back does not change the announcer. */
  readonly #assigned = new Set<string>();

  constructor({ nodeName, recordOnly }: SpeakerSettings) {
    this.records = new BgpRecords(nodeName, { isRecordOnly: recordOnly });
  }

  readonly handles: Handlers<AnnouncerView> = {
    "routes-progressed": (event, view) => this.#progressed(event, view),
    "bgp-sessions": (event) => {
      this.#sessions = event;
      const isRouting = event.sessions.some(({ state }) => state === "Established") || undefined;
      return [{ do: "set-facts", facts: { isRouting } }];
    },
  };

  results(): Pick<ProvidedValues, "routes" | "peers" | "bgp"> {
    return { routes: this.records, peers: this.#peers, bgp: this.#sessions };
  }

  get tables(): ReportTables {
    return this.records.tables;
  }

  /** The sessions are included although the driver reports them, so that their changes wake the readers of the state. */
  changeToken(): unknown {
    return [this.records.revision, this.#sessions?.sessions];
  }

  nextDeadline(): SteadyMs {
    return this.records.nextDeadline();
  }

  *decide({ changed, settings, nodes, nodeFacts, config, decision, now }: AnnouncerView): Yields {
    this.records.tick(now);
    const node = nodes.get(settings.nodeName) ?? { name: settings.nodeName, labels: {}, annotations: {} };
    // `nodeFacts` may count a cordon as a drain, whereas `isDraining(node)` reads only the annotation
    // `metallb.io/drain`. A drain makes routers move connections to other nodes, and these survive only because the
    // nodes search one another for their conntrack entries. That search visits at most `searchNodesMax` nodes, so in a
    // larger cluster only the annotation drains a node over BGP.
    const own =
      nodeFacts.length <= searchNodesMax ? nodeFacts.find(({ name }) => name === node.name) : undefined;
    const wasDraining = this.#isDraining;
    this.#isDraining = own?.isDraining ?? isDraining(node);
    if ((changed("config", "nodes") || this.#isDraining !== wasDraining) && !settings.recordOnly) {
      this.#peers = peersOf(node, config.peers);
      yield { do: "set-peers", peers: this.#peers, isDraining: this.#isDraining };
    }
    if (changed("decision") && decision.routes.length > 0)
      yield { do: "change-routes", changes: decision.routes };
  }

  *#progressed({ services }: EventOf<"routes-progressed">, { now, phase }: AnnouncerView): Yields {
    for (const [service, routes] of services) {
      for (const change of this.records.setService(service, routes, {
        now,
        isStarting: phase === "starting",
      }))
        yield { do: "record-change", change };
      const sent = routes.flatMap(({ peers }) => peers).filter(({ state }) => state === "sent");
      yield { do: "write-bgp-status", service, peers: [...new Set(sent.map(({ peer }) => peer))] };
      if (routes.length === 0) this.#assigned.delete(service);
      else if (this.records.isAnnounced(service) && !this.#assigned.has(service)) {
        this.#assigned.add(service);
        yield { do: "report-assigned", service, protocol: "bgp" };
      }
    }
  }
}
