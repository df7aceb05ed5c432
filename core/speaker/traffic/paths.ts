/*
 * Which paths to other nodes carry passed packets. Each path is probed when it appears, when it comes into use, and
 * in turn with the others while it is in use. Without use, a proved path costs nothing.
 *
 * The turn has a fixed size, so the cluster's cost grows with the number of nodes. Most faults are a node's own, and
 * are still found in seconds: a node that loses probes tries all its paths, and all nodes try a gateway that one of
 * them reports as blocked.
 */
import { isEqual, type NodeFacts } from "#core/cluster/mod.ts";
import { emptied, type KernelState } from "#core/kernel/mod.ts";
import {
  type Family,
  formatPrefix,
  hostPrefix,
  type Prefix,
  parseAddress,
  prefixContains,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  familyOf,
  gatewayTo,
  linkOf,
  type Probe,
  pathTo,
  probeTables,
  returnsProbes,
  subnetsIn,
} from "#core/traffic/mod.ts";
import type { Announcements } from "../announcements.ts";
import type { KernelResult, SpeakerAction } from "../events.ts";
import type { Part } from "../part.ts";

export const probesPerTurn = 16;
export const turnMs = 1_000;
/** While no path is in use, only blocked ones have a turn. */
export const idleTurnMs = 10_000;
/** So many results in a row change a verdict. A probe counts as lost after 250 ms. */
export const resultsToChange = 8;
const resultsToTryAll = 3;
/** What the socket's buffer holds. */
const probesAtOnceMax = 256;
/** What a node's facts hold. With more, it passes nothing on their links. */
const blockedMax = 16;

interface ProbedPath {
  probe: Probe;
  subnet: Prefix | undefined;
  /** The other node's speaker runs, and has its rules. Otherwise the verdict stays as it is. */
  isProbed: boolean;
  /** Undefined until it is known. */
  isProved?: boolean;
  /** Results in a row that contradict the verdict. */
  doubts: number;
}

export class Paths implements Part {
  /** Grows when {@link gatewayTo} may have other results. */
  revision = 0;
  /** By gateway, beginning after this node, so that nodes have their turns at different times. */
  #paths = new Map<string, ProbedPath>();
  #nodes: ReadonlyMap<string, NodeFacts> = new Map();
  /** Those whose speaker returned no probes. After its update they have connections, so they stay open until a verdict. */
  #inherited: ReadonlySet<string> = new Set();
  #own: NodeFacts | undefined;
  #subnets: readonly Prefix[] = [];
  /** By link: the Service that its probes are for. */
  readonly #targets = new Map<string, { service: string; address: string; port: number; isTcp: boolean }>();
  readonly #changedServices = new Set<string>();
  #used: ReadonlySet<string> = new Set();
  readonly #usedBy = new Map<string, ReadonlySet<string>>();
  #blocked: readonly string[] = [];
  #blockedForOthers: ReadonlySet<string> = new Set();
  /** A family keeps its table while its links have no carrier, because the first probes come with the carrier. */
  readonly #families = new Set<Family>();
  #wanted: KernelState | undefined;
  #rules: "awaited" | "done" | "failed" = "awaited";
  /** Those whose verdict is in doubt. They are probed without a pause. */
  readonly #due = new Set<string>();
  #sent: readonly ProbedPath[] = [];
  #turnAt: SteadyMs = -Infinity;
  #nextInTurn = 0;

  /** `mayBePassed`: whether the Service's packets may ever be. Without such a Service no probe is sent. */
  constructor(
    private readonly node: string,
    private readonly announcements: Pick<Announcements, "services" | "addressesOf" | "known">,
    private readonly actions: SpeakerAction[],
    private readonly mayBePassed: (service: string) => boolean,
  ) {}

  kernel(): KernelState | undefined {
    return this.#wanted;
  }

  /** Other nodes go on probing until they learn that this speaker has left. */
  leftBehind(): KernelState | undefined {
    return this.#used.size > 0 ? this.#wanted : this.#wanted && emptied(this.#wanted);
  }

  /** The next hop to a node, if that path is proved. */
  gatewayTo(node: string, address: string): string | undefined {
    const to = this.#nodes.get(node);
    const gateway = to && this.#own && gatewayTo(to, this.#own, address);
    if (!gateway || !returnsProbes(to)) return gateway;
    return (this.#paths.get(gateway)?.isProved ?? this.#inherited.has(node)) ? gateway : undefined;
  }

  /** The same, whatever the probes say. */
  possibleGateway(node: string, address: string): string | undefined {
    const to = this.#nodes.get(node);
    return to && this.#own && pathTo(to, this.#own, address)?.gateway;
  }

  linkOf(address: string): string {
    return linkOf(this.#subnets, address);
  }

  /** An address of each link that has Services, with the node's subnet that holds it. Smaller subnets come first. */
  links(): { address: string; subnet: Prefix | undefined }[] {
    const subnets = this.#subnets.toSorted((a, b) => b.length - a.length);
    return Array.from(this.#targets.values(), ({ address }) => {
      const parsed = parseAddress(address);
      return { address, subnet: subnets.find((subnet) => parsed && prefixContains(subnet, parsed)) };
    }).sort((a, b) => (b.subnet?.length ?? 0) - (a.subnet?.length ?? 0));
  }

  /** Whether a verdict is awaited for that gateway, or for any. */
  isInDoubt(gateway?: string): boolean {
    return this.#rules !== "failed" && (gateway === undefined ? this.#due.size > 0 : this.#due.has(gateway));
  }

  serviceChanged(service: string): void {
    this.#changedServices.add(service);
  }

  /** With the nodes, if they have changed. */
  update(nodes: readonly NodeFacts[] | undefined): void {
    const changed = this.#changedServices;
    const subnets = this.#subnets;
    if (nodes) this.#setNodes(nodes);
    const targets = [...this.#targets.values()];
    const isAnew = !isEqual(subnets, this.#subnets) || targets.some(({ service }) => changed.has(service));
    if (isAnew) this.#targets.clear();
    for (const service of isAnew ? this.announcements.services() : changed) this.#offer(service);
    changed.clear();
    if (nodes || !isEqual(targets, [...this.#targets.values()])) this.#findPaths();
  }

  /** The gateways that packets are passed to, or would be. */
  setUsed(gateways: ReadonlySet<string>, by = "traffic"): void {
    this.#usedBy.set(by, gateways);
    const used = this.#usedBy.values().reduce((all, each) => all.union(each));
    this.#makeDue(used.difference(this.#used));
    this.#used = used;
  }

  applied(result: KernelResult | undefined, lacksDup: boolean): void {
    if (result !== undefined) this.#rules = result === "done" && !lacksDup ? "done" : "failed";
  }

  nextDeadline(): SteadyMs {
    if (this.#rules !== "done" || this.#sent.length > 0) return Infinity;
    if (this.isInDoubt()) return -Infinity;
    if (this.#used.size > 0) return this.#turnAt + turnMs;
    return this.#blocked.length > 0 ? this.#turnAt + idleTurnMs : Infinity;
  }

  tick(now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    const probed = [...this.#paths.values()].filter(({ isProbed }) => isProbed);
    const inTurn = now >= this.#turnAt + turnMs ? this.#turn(probed, now) : [];
    const due = probed.filter(({ probe }) => this.#due.has(probe.gateway));
    this.#sent = [...new Set([...inTurn, ...due])].slice(0, probesAtOnceMax);
    if (this.#sent.length > 0)
      this.actions.push({ do: "probe-paths", probes: this.#sent.map(({ probe }) => probe) });
  }

  /** `returned`: the gateways whose probes came back. A node that is cut off learns nothing about single paths. */
  probed(returned: readonly string[], isCutOff = false): void {
    const sent = this.#sent;
    this.#sent = [];
    // A firewall may have removed this node's own rules.
    if (this.#rules !== "done" || (isCutOff && returned.length === 0)) return;
    const { revision } = this;
    for (const path of sent) if (path.isProbed) this.#count(path, returned.includes(path.probe.gateway));
    if (this.revision !== revision) this.#publish();
  }

  #count(path: ProbedPath, isBack: boolean): void {
    path.doubts = isBack === path.isProved ? 0 : path.doubts + 1;
    if (path.doubts === resultsToTryAll) this.#makeDue(isBack ? this.#paths.keys() : this.#used);
    if (path.doubts >= resultsToChange || (isBack && path.isProved === undefined)) {
      const message = isBack ? "a path carries passed packets again" : "a path drops passed packets";
      if (!isBack || path.isProved === false)
        this.actions.push({ do: "log", level: isBack ? "info" : "warn", message, fields: { ...path.probe } });
      path.isProved = isBack;
      path.doubts = 0;
      this.revision++;
    }
    if (path.doubts > 0) this.#makeDue([path.probe.gateway]);
    else this.#due.delete(path.probe.gateway);
  }

  #turn(probed: readonly ProbedPath[], now: SteadyMs): ProbedPath[] {
    const all = probed.filter(({ probe, isProved }) => !isProved || this.#used.has(probe.gateway));
    const first = this.#nextInTurn % Math.max(1, all.length);
    this.#nextInTurn = first + probesPerTurn;
    this.#turnAt = now;
    return [...all.slice(first), ...all.slice(0, first)].slice(0, probesPerTurn);
  }

  #makeDue(gateways: Iterable<string>): void {
    for (const gateway of gateways) if (this.#paths.get(gateway)?.isProbed) this.#due.add(gateway);
  }

  #setNodes(nodes: readonly NodeFacts[]): void {
    const sorted = nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const at = sorted.findIndex(({ name }) => name === this.node);
    this.#nodes = new Map(
      [...sorted.slice(at + 1), ...sorted.slice(0, at + 1)].map((each) => [each.name, each]),
    );
    const isInherited = (node: NodeFacts): boolean =>
      this.#inherited.has(node.name) || (subnetsIn(node.facts).length > 0 && !returnsProbes(node));
    this.#inherited = new Set(nodes.filter(isInherited).map(({ name }) => name));
    const facts = this.#nodes.get(this.node)?.facts;
    this.#subnets = subnetsIn(facts);
    const blocked = new Set(
      nodes.flatMap(({ name, facts }) =>
        name === this.node ? [] : (facts?.blockedPaths ?? []).map((text) => text.replace(/\/.*/, "")),
      ),
    );
    this.#makeDue(blocked.symmetricDifference(this.#blockedForOthers));
    this.#blockedForOthers = blocked;
    for (const address of facts?.linkAddresses ?? []) this.#families.add(familyOf(address));
    const wanted = facts?.linkAddresses && probeTables([...this.#families]);
    if (wanted && !isEqual(wanted, this.#wanted)) this.#wanted = wanted;
  }

  #offer(service: string): void {
    if (!this.mayBePassed(service)) return;
    const { ports = [] } = this.announcements.known(service).view ?? {};
    const { port, protocol } = ports.find((each) => each.protocol === "TCP") ?? ports[0] ?? {};
    const isTcp = protocol === "TCP";
    for (const address of this.announcements.addressesOf(service)) {
      const known = this.#targets.get(this.linkOf(address));
      if (port && (!known || (isTcp && !known.isTcp)))
        this.#targets.set(this.linkOf(address), { service, address, port, isTcp });
    }
  }

  #findPaths(): void {
    const before = this.#paths;
    const own = this.#nodes.get(this.node);
    this.#paths = new Map();
    for (const to of this.#nodes.values())
      for (const { address, port } of own && to !== own && returnsProbes(to) ? this.#targets.values() : []) {
        const { gateway, sender, subnet } = (own && pathTo(to, own, address)) ?? {};
        if (gateway === undefined || sender === undefined || this.#paths.has(gateway)) continue;
        const isProbed = to.hasSpeaker && to.standIn === undefined && to.facts?.passesOn === true;
        const found = { probe: { gateway, sender, address, port }, subnet, isProbed };
        const known = before.get(gateway);
        if (known?.isProbed !== isProbed) this.#due.add(gateway);
        this.#paths.set(gateway, Object.assign(known ?? { doubts: 0 }, found, !isProbed && { doubts: 0 }));
      }
    for (const gateway of this.#due) if (!this.#paths.get(gateway)?.isProbed) this.#due.delete(gateway);
    this.revision++;
    this.#publish();
  }

  #publish(): void {
    const failed = [...this.#paths.values()].filter(({ isProved }) => isProved === false);
    const texts = failed.map(({ probe: { gateway }, subnet }) =>
      subnet && failed.length > blockedMax ? formatPrefix(subnet) : hostPrefix(gateway),
    );
    const blockedPaths = [...new Set(texts)];
    if (!isEqual(blockedPaths, this.#blocked))
      this.actions.push({ do: "set-facts", facts: { blockedPaths } });
    this.#blocked = blockedPaths;
    // Its own facts come back from the data plane a moment later.
    const own = this.#nodes.get(this.node);
    this.#own = own?.facts && { ...own, facts: { ...own.facts, blockedPaths } };
  }
}
