import {
  type AnnouncedService,
  isDeliveryKnown,
  isEqual,
  type NodeFacts,
  sharedLinks,
} from "#core/cluster/mod.ts";
import type { DeliveryState, ServiceCheck, StandInRequest } from "#core/delivery/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import { type Mac, parseAddress, prefixContains } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Announcements } from "./announcements.ts";
import { type CheckingNodes, checksOf, isCheckable } from "./check_paths.ts";
import type { SpeakerAction } from "./events.ts";

const sampleMax = 16;
/** Changed Services that one update takes into the sample. */
const changedMax = 4;
/** With more Services than fit, this many are replaced at intervals. Each stays longer than the grace of a new Service. */
const rotation = { count: 4, everyMs: 10_000 };
/** Services and nodes that one update looks at, so that its cost does not grow with the cluster. */
const searched = { services: 256, nodes: 32 };
const updateGapMs = 250;
const standInTargetsMax = 3;

export interface DeliverySettings {
  /** Other speakers are asked to check that this node delivers. */
  readonly checksDelivery?: boolean;
  /** How long another speaker answers for this node after its speaker has stopped; 0 or absent: not at all. */
  readonly standInMs?: number;
}

/**
 * The main thread's part of the delivery check: it keeps a small sample of the Services that this node may announce,
 * reports the results, and chooses a stand-in. The data plane runs the check. Times are steady ms.
 */
export class Delivery {
  /** Undefined until the first sample was checked. */
  state: DeliveryState | undefined;
  /** When the node began to fail, epoch ms. */
  #failingSince = 0;
  /** With the revision of each, the oldest first. */
  readonly #sample = new Map<string, number>();
  readonly #changed = new Set<string>();
  #cursor: Iterator<string> | undefined;
  #nodes: CheckingNodes | undefined;
  #sent: readonly ServiceCheck[] | undefined;
  #isKnownToAll = false;
  #failingNodes: string[] = [];
  #isOutdated = true;
  #updatedAt = -Infinity;
  #rotateAt = Infinity;

  constructor(
    private readonly node: string,
    private readonly settings: DeliverySettings,
    private readonly services: Pick<Announcements, "services" | "serviceCount" | "announced" | "isCandidate">,
    private readonly actions: SpeakerAction[],
  ) {}

  /** The first sample is being checked. */
  get isAwaited(): boolean {
    return this.state === undefined && (this.#sent?.length ?? 0) > 0;
  }

  /** Also after a change of the configuration. */
  setNodes(nodes: readonly NodeFacts[], ownMacs: readonly Mac[]): void {
    const own = nodes.find(({ name }) => name === this.node);
    // Each node asks those that follow it by name, which spreads the work.
    const turn = ({ name, failsCheck }: NodeFacts): string =>
      `${failsCheck ? 1 : 0}${name > this.node ? 0 : 1}${name}`;
    const others = nodes
      .filter(
        ({ name, hasSpeaker, standIn, facts }) =>
          name !== this.node && hasSpeaker && !standIn && facts?.knowsDelivery,
      )
      .sort((a, b) => (turn(a) < turn(b) ? -1 : 1))
      .slice(0, searched.nodes);
    this.#isKnownToAll = isDeliveryKnown(nodes);
    this.#failingNodes = nodes.flatMap(({ name, hasSpeaker, facts }) =>
      name !== this.node && hasSpeaker && facts?.failsCheck ? name : [],
    );
    this.#nodes = own && { own, ownMacs, others };
    this.#isOutdated = true;
  }

  serviceChanged(service: string): void {
    this.#changed.delete(service);
    this.#changed.add(service);
    if (this.#changed.size > changedMax) this.#changed.delete(this.#changed.values().next().value ?? "");
    const revision = this.#sample.get(service);
    if (revision !== undefined) this.#sample.set(service, revision + 1);
    this.#isOutdated = true;
  }

  setState(state: DeliveryState, epochMs: number): void {
    const [before, after] = [this.state?.failure, state.failure];
    this.state = state;
    this.actions.push({ do: "publish" });
    if (!before === !after) return;
    this.#failingSince = epochMs;
    const message = after
      ? "this node fails the delivery check"
      : "this node passes the delivery check again";
    this.actions.push({ do: "log", level: after ? "warn" : "info", message, fields: { ...after } });
    if (after) this.actions.push({ do: "report-not-delivering", service: after.service, why: this.#why() });
  }

  /** Its part of the speaker's state. */
  view() {
    const { failure, unanswered = [] } = this.state ?? {};
    const failingNodes = this.#failingNodes;
    if (!failure && unanswered.length + failingNodes.length === 0) return undefined;
    return {
      failure: failure && { why: this.#why(), since: this.#failingSince },
      failingNodes,
      unanswered: [...unanswered],
    };
  }

  nextDeadline(): number {
    if (!this.settings.checksDelivery && !this.settings.standInMs) return Infinity;
    return this.#isOutdated ? this.#updatedAt + updateGapMs : this.#rotateAt;
  }

  /** Brings the sample up to date, and sends it if it changed. */
  tick(now: number): void {
    const isRotating = now >= this.#rotateAt;
    for (const service of this.#sample.keys()) if (!this.#serviceOf(service)) this.#sample.delete(service);
    for (const service of this.#changed) this.#add(service);
    this.#changed.clear();
    this.#search(Math.max(sampleMax - this.#sample.size, isRotating ? rotation.count : 0));
    this.#evict();
    this.#isOutdated = false;
    this.#updatedAt = now;
    if (this.services.serviceCount <= sampleMax) this.#rotateAt = Infinity;
    else if (isRotating || this.#rotateAt === Infinity) this.#rotateAt = now + rotation.everyMs;
    const checks = this.#nodes && this.settings.checksDelivery ? this.#checks(this.#nodes) : [];
    if (!this.settings.checksDelivery || isEqual(checks, this.#sent)) return;
    this.#sent = checks;
    this.actions.push({ do: "check-delivery", checks });
  }

  /** A speaker that can answer for all that this node announces, and check the node meanwhile. */
  standInFor(records: readonly Layer2Address[]): StandInRequest | undefined {
    const { standInMs: limitMs = 0 } = this.settings;
    const nodes = this.#nodes;
    const announced = records.filter(({ state, standIn }) => state === "announced" && !standIn);
    if (!nodes || !this.#isKnownToAll || nodes.own.isShuttingDown) return undefined;
    if (this.state?.failure || announced.length === 0 || limitMs === 0) return undefined;
    const unanswered = new Set(this.state?.unanswered.map(({ service }) => service));
    for (const other of nodes.others) {
      if (
        other.facts?.standsInFor !== undefined ||
        other.isShuttingDown ||
        !covers(other, nodes.own, announced)
      )
        continue;
      const targets = this.#checks({ ...nodes, others: [other] })
        .filter(({ service }) => !unanswered.has(service))
        .flatMap(({ askers }) => askers.map(({ target }) => target))
        .slice(0, standInTargetsMax);
      if (targets.length > 0) return { node: other.name, targets, limitMs };
    }
    return undefined;
  }

  #why(): Reason {
    const { service = "", address = "", port = 0, by = "", reference = "" } = this.state?.failure ?? {};
    return reason("delivery.failed", { node: this.node, service, address, port, by, reference });
  }

  #serviceOf(key: string): AnnouncedService | undefined {
    const service = this.services.announced(key);
    return service && isCheckable(service, this.node) && this.services.isCandidate(key) ? service : undefined;
  }

  #add(service: string): boolean {
    if (this.#sample.has(service) || !this.#serviceOf(service)) return false;
    this.#sample.set(service, 0);
    return true;
  }

  /** Continues where the last search stopped. */
  #search(wanted: number): void {
    let left = wanted;
    for (
      let count = Math.min(searched.services, this.services.serviceCount);
      count > 0 && left > 0;
      count--
    ) {
      let next = this.#cursor?.next();
      if (!next || next.done) {
        this.#cursor = this.services.services();
        next = this.#cursor.next();
      }
      if (!next.done && this.#add(next.value)) left--;
    }
  }

  /** The oldest go, except those that show a problem and the first of each kind: only a Service that passed can fail at once. */
  #evict(): void {
    if (this.#sample.size <= sampleMax) return;
    const { failure, unanswered = [] } = this.state ?? {};
    const shown = new Set([failure, ...unanswered.slice(0, changedMax)].map((each) => each?.service));
    const kinds = new Set<string>();
    for (const service of this.#sample.keys()) {
      if (shown.has(service)) continue;
      const { externalTrafficPolicy, ingress = [] } = this.services.announced(service)?.view ?? {};
      const kind = `${externalTrafficPolicy} ${[...new Set(ingress.map((address) => address.includes(":")))]}`;
      if (kinds.has(kind) && this.#sample.size > sampleMax) this.#sample.delete(service);
      kinds.add(kind);
    }
  }

  #checks(nodes: CheckingNodes): ServiceCheck[] {
    return [...this.#sample].flatMap(([key, revision]) => {
      const service = this.services.announced(key);
      return service ? checksOf(service, nodes).map((check) => ({ ...check, service: key, revision })) : [];
    });
  }
}

/** The other node is on a link on which each address is announced: on that of its subnet, if there is one. */
function covers(other: NodeFacts, own: NodeFacts, announced: readonly Layer2Address[]): boolean {
  const shared = new Set(sharedLinks(other.facts, own.facts).map(({ to }) => to));
  return announced.every(({ address: text, sentOn }) => {
    const address = parseAddress(text);
    const used = own.facts?.interfaces.filter(({ name }) => sentOn.some((on) => on.name === name)) ?? [];
    const home = used.filter(({ connected }) =>
      connected.some((prefix) => address && prefixContains(prefix, address)),
    );
    return home.length > 0
      ? home.some(({ name }) => shared.has(name))
      : used.some(({ name }) => shared.has(name));
  });
}
