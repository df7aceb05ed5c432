/*
 * The part "bgp" of the speaker. It tells the BGP driver which peers to connect to and which routes to send. It records
 * which routers have been sent each route, and turns that into status objects and Kubernetes events.
 */
import { BgpRecords } from "#core/bgp/routes/mod.ts";
import { Reader, sha256 } from "#core/bytes/mod.ts";
import { peersOf, type ReportTables, type RoutingSession } from "#core/cluster/mod.ts";
import type { BgpPeer } from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { BgpView, EventOf } from "../events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import type { ProvidedValues } from "../values.ts";

const inputs = {
  needs: ["config", "nodes", "bgpDrain", "decision"],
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
  #peers: readonly BgpPeer[] = [];
  #sessions: BgpView | undefined;
  #routing: readonly RoutingSession[] = [];
  readonly records: BgpRecords;
  /** Services for which a `nodeAssigned` event was written. A session that comes back does not change the announcer. */
  readonly #assigned = new Set<string>();
  /** Why a Service has lost its routes, from the decision until the driver has withdrawn them. */
  readonly #blocked = new Map<string, Reason | undefined>();

  constructor({ nodeName, recordOnly }: SpeakerSettings) {
    this.records = new BgpRecords(nodeName, { isRecordOnly: recordOnly });
  }

  readonly handles: Handlers<AnnouncerView> = {
    "routes-progressed": (event, view) => this.#progressed(event, view),
    "bgp-sessions": (event) => {
      this.#sessions = event;
      const isRouting = event.sessions.some(({ state }) => state === "Established") || undefined;
      this.#routing = event.sessions.flatMap((session) => this.#routingSession(session) ?? []);
      return [{ do: "set-facts", facts: { isRouting, sessions: isRouting && this.#routing } }];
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

  *decide({ takeChanged, settings, nodes, bgpDrain, config, decision, now }: AnnouncerView): Yields {
    this.records.tick(now);
    const node = nodes.get(settings.nodeName) ?? { name: settings.nodeName, labels: {}, annotations: {} };
    if (takeChanged("config", "nodes", "bgpDrain") && !settings.recordOnly) {
      this.#peers = peersOf(node, config.peers);
      yield { do: "set-peers", peers: this.#peers, isDraining: bgpDrain !== "none" };
    }
    if (!takeChanged("decision") || decision.routes.length === 0) return;
    for (const { service, blocked } of decision.routes) this.#blocked.set(service, blocked);
    yield { do: "change-routes", changes: decision.routes };
  }

  /** A session counts once its first routes have been sent, because a drained node withdraws its own as soon as it knows of it. */
  #routingSession(session: BgpView["sessions"][number]): RoutingSession | undefined {
    const { peer, state, pending, peerASN, peerID, vrf = "", routedFamilies: families = [] } = session;
    if (state !== "Established") return undefined;
    if (pending && !this.#routing.some((known) => known.peer === peer)) return undefined;
    const digest = sha256(new TextEncoder().encode(`${peerASN} ${peerID} ${vrf}`));
    return { peer, router: new Reader(digest).u32(), families };
  }

  *#progressed({ services }: EventOf<"routes-progressed">, { now, phase }: AnnouncerView): Yields {
    for (const [service, routes] of services) {
      const situation = { now, isStarting: phase === "starting", blocked: this.#blocked.get(service) };
      this.#blocked.delete(service);
      for (const change of this.records.setService(service, routes, situation))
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
