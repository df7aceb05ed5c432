import { assert } from "#core/bytes/mod.ts";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { failureChange, isDeliveryKnown, type NodeFacts, unroutedAddress } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import {
  checkIntervalMs,
  clusterIpServices,
  type DeliveryFailure,
  type DeliveryState,
  inTurns,
  type ServiceCheck,
  type StandInRequest,
  type Target,
} from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { log } from "../events.ts";
import type { Handlers, Part, View, Yields } from "../part.ts";
import type { SpeakerSettings } from "../settings.ts";
import { type CheckingNodes, checksOf, whyUncheckable } from "./check_paths.ts";
import { type Plan, Proofs, type ProvedServices } from "./proofs.ts";
import { RouterPaths } from "./router_paths.ts";
import { changedMax, DeliverySample, namespaceOf } from "./sample.ts";
import { chooseStandIn } from "./stand_in_choice.ts";

/** Nodes that one update looks at, so that its cost does not grow with the cluster. */
const searchedNodesMax = 32;
/** The least time between two updates. */
const updateGapMs = 250;
/** So many Services that do not answer stay in the sample, so that their problem stays in sight. */
const keptUnansweredMax = 4;
/** A tenant chooses the text, and the speaker reports it. */
const requestLengthMax = 40;
/** The choice of a stand-in reads every address that this node announces. */
const choiceGapMs = 1_000;

/**
 * The main thread's part of the delivery check: it says what to check and how, reports the results, and chooses a
 * stand-in. The data plane runs the check.
 */
export class Delivery implements Part {
  /** Undefined until the first sample was checked. */
  state: DeliveryState | undefined;
  /** Undefined if the check is off. */
  readonly #proofs: Proofs | undefined;
  /** When the node began to fail. */
  #failingSince: WallMs = 0;
  readonly #sample = new DeliverySample();
  readonly #routers = new RouterPaths();
  /** The revision of each Service whose cluster IPs are checked. */
  readonly #clusterIps: Map<string, number>;
  #all: readonly NodeFacts[] = [];
  /** The other speakers that know the check, in the order in which they are asked. */
  #others: readonly NodeFacts[] = [];
  #nodes: CheckingNodes | undefined;
  #sent: readonly ServiceCheck[] | undefined;
  /** The next update is due this long after the last one; Infinity if nothing has changed. */
  #gapMs = updateGapMs;
  #updatedAt: SteadyMs = -Infinity;
  /** The stand-in for the case that this speaker is killed. */
  #inAdvance: StandInRequest | undefined;
  #chosenAt: SteadyMs = -Infinity;
  #chooseAt: SteadyMs = Infinity;
  readonly #node: string;

  constructor(private readonly settings: SpeakerSettings) {
    this.#node = settings.nodeName;
    this.#proofs = settings.checksDelivery ? new Proofs() : undefined;
    this.#clusterIps = new Map(clusterIpServices(settings.namespace).map((service) => [service, 0]));
  }

  readonly handles: Handlers = {
    delivery: ({ state }, view) => this.#checked(state, view),
    tried: ({ id, tallies }, { now }) => this.#proofs?.result(id, tallies, now.steadyMs),
    "routes-progressed": ({ services }, view) => this.#prove(services.keys(), view),
  };

  /** While the first sample is being checked. */
  get delaysStartMs(): number | undefined {
    return this.state === undefined && this.#sent?.length ? Infinity : undefined;
  }

  report(view: View): Partial<SpeakerState> {
    return { delivery: this.#shown(view), proofs: this.#proofs?.list() };
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#nextUpdate(), this.#chooseAt, this.#proofs?.nextDeadline() ?? Infinity);
  }

  *decide(view: View): Yields {
    const { changed, now } = view;
    if (changed("nodeFacts", "config", "phase")) yield* this.#followNodes(view);
    if (changed("decision")) {
      this.#prove(view.decision.services, view);
      for (const service of view.decision.services) this.#followService(service, view);
    }
    if (changed("bgp") && this.#routers.follow(view)) this.#proofs?.allChanged();
    const areStatusesNew = changed("layer2Statuses");
    if (areStatusesNew) this.#prove(view.layer2Statuses.services, view);
    if (changed("watchers") || areStatusesNew) this.#chooseSoon(view);
    if (this.#nextUpdate() <= now.steadyMs) yield* this.#update(view);
    if (this.#chooseAt <= now.steadyMs) yield* this.#askInAdvance(view);
    if (!this.#proofs || this.#proofs.nextDeadline() > now.steadyMs) return;
    yield* this.#proofs.tick(now, this.#proved(view));
    for (const service of this.#proofs.stopped.splice(0)) {
      this.#sample.prefer(service);
      this.#gapMs = Math.min(this.#gapMs, checkIntervalMs);
    }
  }

  #prove(services: Iterable<string>, view: View): void {
    const source = this.#proved(view);
    for (const service of services) this.#proofs?.changed(service, source);
  }

  #proved(view: View): ProvedServices {
    const { announcements, layer2, routes } = view;
    const isAnswered = (address: string) =>
      layer2.get(address)?.state === "announced" && !layer2.get(address)?.standIn;
    return {
      announcedOf: (service) =>
        announcements.addressesOf(service).filter((each) => isAnswered(each) || routes.isAnnounced(service)),
      planOf: (service, address) => this.#planOf(service, address, view),
      requestOf: (service) =>
        serviceAnnotations.probe.text(announcements.known(service).view ?? {})?.slice(0, requestLengthMax) ||
        undefined,
      poolOf: (service) => announcements.announced(service)?.pool,
    };
  }

  #chooseSoon({ watchers }: View): void {
    if (watchers.length > 0 || this.#inAdvance) this.#chooseAt = this.#chosenAt + choiceGapMs;
  }

  /** Only its watchers notice in time that a speaker's heartbeats have stopped. */
  *#askInAdvance(view: View): Yields {
    const before = this.#inAdvance;
    const standIn = this.standIn(view, view.watchers);
    this.#inAdvance = standIn;
    this.#chosenAt = view.now.steadyMs;
    this.#chooseAt = Infinity;
    if (!isEqual(standIn, before)) yield { do: "ask-in-advance", standIn };
    const message = standIn ? "a stand-in is asked in advance" : "no stand-in is asked in advance";
    if (standIn?.node !== before?.node) yield log("info", message, { standIn: standIn?.node });
  }

  *#followNodes({ nodeFacts: nodes, interfaces = [], announcements }: View): Yields {
    if (nodes.some(({ standIn, isShuttingDown }) => standIn === this.#node && isShuttingDown))
      yield { do: "end-stand-in" };
    const ownMacs = interfaces.map(({ mac }) => mac).filter((mac) => mac !== "");
    const own = nodes.find(({ name }) => name === this.#node);
    // Each node asks those that follow it by name, which spreads the work.
    const turn = ({ name, failsCheck }: NodeFacts): string =>
      `${failsCheck ? 1 : 0}${name > this.#node ? 0 : 1}${name}`;
    this.#others = nodes
      .filter(
        ({ name, hasSpeaker, standIn, facts }) =>
          name !== this.#node && hasSpeaker && !standIn && facts?.knowsDelivery,
      )
      .sort((a, b) => (turn(a) < turn(b) ? -1 : 1));
    // An address that leaves another node may come to this one.
    for (const address of failureChange(this.#all, nodes))
      for (const service of announcements.holdersOf(address)) this.#sample.prefer(service);
    this.#all = nodes;
    this.#nodes = own && { own, ownMacs, others: this.#others.slice(0, searchedNodesMax) };
    this.#gapMs = updateGapMs;
  }

  #followService(service: string, { announcements }: View): void {
    const revision = this.#clusterIps.get(service);
    if (revision === undefined) this.#sample.changed(service, announcements);
    else this.#clusterIps.set(service, revision + 1);
    // The check tries one changed Service in each interval. Those of an update get their turns before the next come.
    const mayWait = revision === undefined && this.#sample.isFullWithout(service);
    this.#gapMs = Math.min(this.#gapMs, mayWait ? changedMax * checkIntervalMs : updateGapMs);
    // Other nodes know failures by address, and another Service may get this one at once.
    const failed = this.state?.failedServices.filter((each) => each.service === service) ?? [];
    if (failed.some(({ serviceAddress }) => !announcements.addressesOf(service).includes(serviceAddress)))
      this.#gapMs = 0;
    // Nor may a failure move the address of a namespace that has just begun to share it.
    const sharers = this.state?.failedServices.length ? announcements.groupOf(service)?.services : undefined;
    const isMoving = this.state?.failedServices.some(
      (each) => !each.isKept && sharers?.includes(each.service),
    );
    if (isMoving && this.#sharingOf(service, announcements)) this.#gapMs = 0;
  }

  *#checked(state: DeliveryState, view: View): Yields {
    const { announcements } = view;
    this.#chooseSoon(view);
    const { failure: before, failedServices = [], unanswered = [] } = this.state ?? {};
    const after = state.failure;
    this.state = state;
    yield { do: "publish" };
    const [listed, listedBefore] = [
      [...state.failedServices, ...state.unanswered],
      [...failedServices, ...unanswered],
    ].map((all) => new Set(all.map(({ service }) => service))) as [Set<string>, Set<string>];
    this.#prove(listed.symmetricDifference(listedBefore), view);
    const known = new Set(failedServices.map(({ service }) => service));
    for (const failure of after ? [] : state.failedServices) {
      if (known.has(failure.service)) continue;
      known.add(failure.service);
      if (failure.isKept) {
        // The address moves if these fail too.
        for (const sharer of announcements.groupOf(failure.service)?.services ?? [])
          this.#sample.prefer(sharer);
        this.#gapMs = Math.min(this.#gapMs, updateGapMs);
      }
      const { address, port, reference } = failure;
      const why = reason("delivery.service-failed", { address, port, reference, nodes: this.#node });
      yield* this.#report("a Service fails the delivery check through this node", failure, why);
    }
    if (!before === !after) return;
    this.#proofs?.allChanged();
    this.#failingSince = view.now.wallMs;
    if (after) yield* this.#report("this node fails the delivery check", after, this.#why(after));
    else yield log("info", "this node passes the delivery check again");
  }

  #shown(view: View): SpeakerState["delivery"] {
    const { failure, failedServices = [], unanswered = [], unchecked = [] } = this.state ?? {};
    const isOfTenant = ({ service }: { service: string }): boolean => !this.#clusterIps.has(service);
    const lists = {
      failingNodes: this.#all.flatMap(({ name, hasSpeaker, facts }) =>
        name !== this.#node && hasSpeaker && facts?.failsCheck ? name : [],
      ),
      failedServices: failedServices.map(({ service, address, port, by, reference }) => ({
        service,
        address,
        port,
        by,
        reference,
      })),
      unanswered: unanswered.filter(isOfTenant),
      unchecked: unchecked.filter(isOfTenant),
      notForwarded: this.#proofs?.notForwarded(this.#proved(view)) ?? [],
    };
    if (!failure && Object.values(lists).every(({ length }) => length === 0)) return undefined;
    return { failure: failure && { why: this.#why(failure), since: this.#failingSince }, ...lists };
  }

  #nextUpdate(): SteadyMs {
    if (!this.settings.checksDelivery && !this.settings.standInMs) return Infinity;
    return this.#gapMs < Infinity ? this.#updatedAt + this.#gapMs : this.#sample.rotateAt;
  }

  /** Brings the sample up to date, and sends it if it changed. */
  *#update(view: View): Yields {
    const { failedServices = [], unanswered = [] } = this.state ?? {};
    const kept = [...failedServices, ...unanswered.slice(0, keptUnansweredMax)];
    this.#sample.update(new Set(kept.map(({ service }) => service)), view);
    // A rotation must not delay the next change.
    if (this.#gapMs < Infinity) {
      this.#updatedAt = view.now.steadyMs;
      this.#chooseSoon(view);
    }
    this.#gapMs = Infinity;
    const checks = this.#nodes && this.settings.checksDelivery ? this.#checks(this.#nodes, view) : [];
    if (!this.settings.checksDelivery || isEqual(checks, this.#sent)) return;
    this.#sent = checks;
    yield { do: "check-delivery", checks };
  }

  /** The speaker to ask when this one stops. With `watchers`: the one of them to ask in advance. */
  standIn(view: View, watchers?: readonly string[]): StandInRequest | undefined {
    const { standInMs: limitMs = 0 } = this.settings;
    const { failure, failedServices = [], unanswered = [], unchecked = [] } = this.state ?? {};
    const nodes = this.#nodes;
    if (!nodes || !isDeliveryKnown(this.#all) || failure || limitMs === 0) return undefined;
    const silent = new Set([...failedServices, ...unanswered, ...unchecked].map(({ service }) => service));
    const targetsFrom = (other: NodeFacts): Target[] => {
      const checks = this.#checks({ ...nodes, others: [other] }, view).filter(
        ({ service }) => !silent.has(service),
      );
      // Cluster IPs may never answer, and a tenant may delete its Services.
      const fair = inTurns(checks, ({ tenant }) => tenant);
      const both = inTurns(fair, ({ isClusterIp }) => String(isClusterIp));
      return both.flatMap(({ askers }) => askers.map(({ target }) => target));
    };
    const { own, others } = nodes;
    const areAllNew = this.#all.every(({ hasSpeaker, facts }) => !hasSpeaker || facts?.failingAddresses);
    if (watchers && !areAllNew) return undefined;
    const candidates = watchers ? this.#others.filter(({ name }) => watchers.includes(name)) : others;
    // A speaker that was killed cannot say whether the test answers arrive.
    const observers = areAllNew ? (watchers ? others : [own]) : undefined;
    const chosen = chooseStandIn({ own, candidates, observers, targetsFrom }, view.layer2.values());
    return chosen && { ...chosen, limitMs };
  }

  *#report(message: string, failure: DeliveryFailure, why: Reason): Yields {
    yield* [
      log("warn", message, { ...failure }),
      { do: "report-not-delivering", service: failure.service, why },
    ];
  }

  #why({ service, address, port, by, reference }: DeliveryFailure): Reason {
    return reason("delivery.failed", { node: this.#node, service, address, port, by, reference });
  }

  #sharingOf(service: string, announcements: View["announcements"]): ServiceCheck["sharing"] {
    const { firstAddress: group = "", services = [] } = announcements.groupOf(service) ?? {};
    const namespaceCount = new Set(services.map(namespaceOf)).size;
    return namespaceCount > 1 ? { group, namespaceCount } : undefined;
  }

  #planOf(service: string, address: string, speaker: View): Plan {
    const { announcements } = speaker;
    const { view, endpoints } = announcements.known(service);
    const nodes = this.#nodes;
    if (!view || !nodes) return "no-sender";
    const why = whyUncheckable({ view, endpoints }, this.#node);
    const [check] = why ? [] : checksOf({ view, endpoints }, [address], nodes);
    const parsed = parseAddress(address);
    if (!check || !parsed) return why ?? "no-sender";
    return {
      check: { ...check, service, tenant: service, isClusterIp: false, revision: 0 },
      routers: this.#routers.of(service, address, nodes, speaker),
      isOnLink: nodes.own.facts !== undefined && unroutedAddress(nodes.own.facts, [], [parsed]) === undefined,
    };
  }

  #checks(nodes: CheckingNodes, { announcements }: View): ServiceCheck[] {
    const sample = this.#sample;
    return [...this.#clusterIps, ...sample.revisions].flatMap(([service, revision]) => {
      const isClusterIp = this.#clusterIps.has(service);
      const { view, endpoints } = announcements.known(service);
      if (!view || (isClusterIp && whyUncheckable({ view, endpoints }, this.#node))) return [];
      const addresses = isClusterIp
        ? view.clusterIPs.filter((text) => parseAddress(text) && sample.families.has(text.includes(":")))
        : announcements.addressesOf(service);
      const sharing = isClusterIp ? undefined : this.#sharingOf(service, announcements);
      const tenant = isClusterIp ? service : sharing ? namespaceOf(service) : sample.tenantOf(service);
      return checksOf({ view, endpoints }, addresses, nodes).map((check) => {
        const paths = [...check.askers, ...check.references];
        assert(
          paths.every(({ node }) => node !== this.#node),
          "a node is checked from others, and compared with others",
        );
        return {
          ...check,
          service,
          tenant,
          isClusterIp,
          revision,
          ...(sharing && { sharing }),
        };
      });
    });
  }
}
