/*
 * One attempt of the delivery check (check_table.ts): does a Service's address answer a TCP SYN that another node sends
 * through this node? Nearly always the first SYN is answered, which ends the attempt.
 *
 * Otherwise each retry sends as many SYNs through this node as through a comparison node, at the same time. A single SYN-ACK
 * through this node passes the check. The node fails once 20 SYN-ACKs have come through comparison nodes, and none through
 * it. If both nodes reach the same Pods, each SYN-ACK is equally likely to come through either, whatever the loss and
 * however many Pods are down or overloaded. A node that works therefore fails at most one attempt in 2^20, or about one in a
 * million.
 *
 * If the nodes reach different Pods, this node's Pod alone may be down or overloaded. Half of the packets are then bare
 * ACKs. The Pod's kernel answers those with a reset in any case, which shows that the node delivers.
 */
import { assert } from "#core/bytes/mod.ts";
import type { RoundPart, Trial } from "./round.ts";
import { sourcePortCount } from "./sender.ts";
import type { Path, ServiceCheck, Tally, Target, TrialResult } from "./types.ts";

const roundsMax = 8;
/**
 * The number of SYNs in a retry until a comparison node has answered. A Service that answers through no node never gets
 * more.
 */
const fewSyns = 4;
/** The number of SYNs that go to the node port while the Service's address is tested, and the other way round. */
const sideSyns = 2;
/** A burst counts as lossy if it loses this many SYNs. Any network loses a single packet now and then. */
const lostMin = 2;
/** The weight that earlier bursts keep with each new one. */
const fading = 0.85;

/**
 * How thorough an attempt is. "burst" measures the loss first, and "alarm" follows the suspicion that the whole node fails.
 *
 * - `syns` is the number of SYNs in the first step, which uses a comparison node only if `isCompared`.
 * - `steps` is the number of steps without any answer after which the port counts as silent. Two steps reach both comparison
 *   nodes.
 * - `passes` is the number of answers through comparison nodes that make this node fail.
 */
const depths = {
  routine: { syns: 1, isCompared: false, rounds: 3, passes: 20 },
  burst: { syns: fewSyns, isCompared: true, rounds: 2, passes: 20 },
  alarm: { syns: fewSyns, isCompared: true, rounds: 2, passes: 20 },
  "known-silent": { syns: 1, isCompared: true, rounds: 1, passes: 20 },
  "known-failing": { syns: 1, isCompared: true, rounds: 3, passes: 1 },
} as const;
export type Depth = keyof typeof depths;

/** What an attempt knows when it begins. */
export interface TrialStart {
  readonly depth: Depth;
  /** The previous result. The attempt begins with the same port, and with the node port if that was needed. */
  readonly last: TrialResult | undefined;
  /** Selects the first checking node and the first comparison node. */
  readonly turn: number;
  /** Called when the Service has answered through a comparison node, and not yet through this node. */
  suspect(): void;
}

type Way = ServiceCheck["ports"][number] & { readonly usesNodePort: boolean };

/** Runs one attempt for an address. If a port answers through no node, the attempt goes on with the Service's next port. */
export function* nodeTrial(check: ServiceCheck, start: TrialStart): Trial {
  const { last } = start;
  const measured = start.depth === "burst" ? yield* measure(check, start) : undefined;
  if (measured) return measured;
  const ports = check.ports.toSorted((a, b) => Number(b.port === last?.port) - Number(a.port === last?.port));
  const silent: TrialResult[] = [];
  for (const port of ports) {
    const from = silent.length > 0 ? ({ ...start, depth: "known-silent" } as const) : start;
    const usesNodePort = last?.usesNodePort === true;
    let found = yield* check.askers.length > 0
      ? tryPort(check, { ...port, usesNodePort }, from)
      : tryAlone(check, port.port);
    // A node without the proxy's rules refuses its node port; one with direct server return does not.
    if (!found && !usesNodePort && check.askers.some(({ nodePort }) => nodePort))
      found = yield* tryPort(check, { ...port, usesNodePort: true }, from);
    if (found?.result !== "silent") return found ?? { result: "unknown" };
    silent.push(found);
  }
  const [first] = silent;
  assert(first, "a check has at least one port");
  const allClosed: TrialResult = check.hasOtherPorts ? { ...first, refusal: "rejected" } : first;
  return (
    silent.find(({ nodePort }) => nodePort) ?? silent.find(({ refusal }) => refusal !== "closed") ?? allClosed
  );
}

/**
 * Measures how many SYNs of a burst are lost, and returns undefined if all are. A request without SYNs goes to each node
 * with Pods, because its result shows that the node can reach this one.
 */
function* measure(
  { ports, askers, podNodes, own: self }: ServiceCheck,
  { last, turn }: TrialStart,
): Trial<TrialResult | undefined> {
  const port = ports.find((each) => each.port === last?.port);
  for (let round = 0; port && !last?.usesNodePort && round < askers.length; round++) {
    const asker = askers[(turn + round) % askers.length] as Path;
    const ours = partOf(asker, { ...port, usesNodePort: false }, sourcePortCount);
    const beside = asker.nodePort && partOf(asker, { ...port, usesNodePort: true }, fewSyns);
    const [own, side, ...heard] = yield [ours, beside, ...podNodes.map((by) => ({ ...ours, by, syns: 0 }))];
    if (!own?.sent) continue;
    if (own.answered === 0) break;
    // With direct server return or a tunnel, the checking node misses replies that a client gets.
    let lost = own.elsewhere > 0 || side?.elsewhere ? 0 : own.sent - own.answered;
    // A network policy for this node's Pods may drop only the checking node's address. It always admits the node itself.
    const again = lost >= lostMin && ownPart(self, port.port, sourcePortCount);
    const [second] = again ? yield [again] : [];
    if (second && second.answered + second.elsewhere === sourcePortCount) lost = 0;
    const apart = podNodes.filter((node, at) => !heard[at] && (last?.loss?.apart.includes(node) ?? true));
    const before = last?.loss ?? { lost: 0, sent: 0 };
    const loss = { lost: fading * before.lost + lost, sent: fading * before.sent + own.sent, apart };
    return { result: lost >= lostMin ? "lossy" : "answers", port: port.port, by: asker.node, loss };
  }
  return undefined;
}

/**
 * The only node of a cluster checks itself. A network policy never blocks a node from its own Pods, so a reset comes from
 * the Pod.
 */
function* tryAlone({ own }: ServiceCheck, port: number): Trial<TrialResult | undefined> {
  let found: TrialResult | undefined;
  for (const syns of [1, fewSyns]) {
    const [tally] = yield [ownPart(own, port, syns)];
    if (!tally?.sent) return undefined;
    if (tally.answered + tally.elsewhere > 0) return { result: "answers", port, isOwn: true };
    found = { result: "silent", port, isOwn: true, refusal: tally.refused > 0 ? "closed" : undefined };
  }
  return found;
}

function ownPart(own: Target | undefined, port: number, syns: number): RoundPart | undefined {
  return own && { by: undefined, target: { ...own, port }, syns, acks: 0 };
}

/** Tests one port. Returns undefined if replies take another path, so that the node port must be tested instead. */
function* tryPort(check: ServiceCheck, way: Way, start: TrialStart): Trial<TrialResult | undefined> {
  const { askers, references, hasOwnPods } = check;
  const { port, usesNodePort } = way;
  const depth = depths[start.depth];
  let silent: TrialResult = { result: "silent", port };
  let kept: Path | undefined;
  let passes = 0;
  const missing = new Set<Path>();
  for (let round = 0; round < roundsMax; round++) {
    const asker = askers[(start.turn + round) % askers.length] as Path;
    const isCompared = round > 0 || depth.isCompared;
    const reference = isCompared ? (kept ?? references[(start.turn + round) % references.length]) : undefined;
    const retrySize = passes > 0 ? sourcePortCount : fewSyns;
    const size = round === 0 ? depth.syns : retrySize;
    const acks = hasOwnPods ? Math.floor(size / 2) : 0;
    const ours = { ...partOf(asker, way, size - acks), acks };
    const theirs = reference && { ...partOf(reference, way, size), by: undefined };
    const otherWay = { ...way, usesNodePort: !usesNodePort };
    const hasSide = asker.nodePort && (isCompared || usesNodePort);
    const beside = hasSide ? partOf(asker, otherWay, Math.min(size, sideSyns)) : undefined;
    const [own, compared, side] = yield [ours, theirs, beside];

    if (!own?.sent && round >= askers.length) break;
    if (!own?.sent) continue;
    if (answersTo(ours, own) > 0) {
      // The node port hides a fault of the address, so it is used again only while replies take another path.
      const isNeeded = !side?.sent || side.elsewhere + own.elsewhere > 0;
      const result = missing.size > 0 && !isRouted(ours) ? "lossy" : "answers";
      return { result, port, by: asker.node, usesNodePort: isRouted(ours) && isNeeded };
    }
    missing.add(asker);
    silent = { ...silent, by: asker.node };
    if (own.isClosed) silent = { ...silent, refusal: "closed" };
    else if (own.refused > acks) silent = { refusal: "rejected", ...silent };
    if (own.refused > 0 && hasOwnPods && isCompared) return silent;
    const nodePort = usesNodePort ? undefined : side;
    // A tunnel may drop what comes from the Service's address. Under the policy Local no proxy lets another node reply.
    if (nodePort?.elsewhere || (own.elsewhere > 0 && !check.isLocal)) return undefined;
    if (own.elsewhere > 0) silent = { result: "unknown" };
    else if (nodePort?.answered && own.refused === 0) silent = { ...silent, nodePort: way.nodePort };
    // A busy sender may have left packets out.
    const passed = Math.min(theirs && compared ? answersTo(theirs, compared) : 0, own.sent);
    // A comparison node that answers is kept, because the other one may have the same fault as this node.
    kept = passed > 0 ? reference : undefined;
    if (passed > 0 && passes === 0) start.suspect();
    passes += passed;
    // The fault may be that of one checking node, so a second one must miss too, unless it reports no result.
    const isAgreed = missing.size >= Math.min(askers.length, depth.passes) || round >= roundsMax - 2;
    if (kept && passes >= depth.passes && isAgreed) {
      const { address, port: tried } = ours.target;
      return {
        result: "fails",
        port,
        failure: { address, port: tried, by: asker.node, reference: kept.node },
      };
    }
    if (passes === 0 && round + 1 >= depth.rounds) return silent;
  }
  return { result: "unknown" };
}

function partOf(path: Path, { port, nodePort = port, usesNodePort }: Way, syns: number): RoundPart {
  const target = (usesNodePort && path.nodePort) || path.target;
  return {
    by: path.node,
    target: { ...target, port: isRouted({ target }) ? nodePort : port },
    syns,
    acks: 0,
  };
}

function isRouted({ target }: Pick<Path, "target">): boolean {
  return target.macs.length === 0;
}

/** Counts the answers that passed the checked node. The reply to a routed SYN may take any path. */
function answersTo(part: RoundPart, { answered, elsewhere }: Tally): number {
  return answered + (isRouted(part) ? elsewhere : 0);
}
