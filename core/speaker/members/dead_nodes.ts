/*
 * The speaker's part that tells a dead node from a node whose speaker alone is gone.
 *
 * The heartbeat ring and memberlist know only of speakers. A speaker that was killed, hangs or is being updated leaves its
 * node and its Pods working, and so does a blocked port. When a speaker becomes unreachable, this part therefore opens TCP
 * connections to its node: to memberlist's port, to the kubelet and to a Pod. A refused connection is an answer too. The
 * node is dead only if nothing answers.
 *
 * New connections avoid the node before that, because the worker thread acts on the ring's verdict alone
 * (speaker/data_plane/dead_node_signals.ts). This part confirms that, or ends it if the node answers.
 *
 * This is one speaker's view. core/cluster/node_verdicts.ts explains all the steps by which the cluster decides that a node
 * is dead.
 */

import type { SteadyMs } from "#core/time/mod.ts";
import { type EventOf, log, type TcpTarget } from "../events.ts";
import { type Handlers, type Inputs, optionalPart, type ViewOf, type Yields } from "../part.ts";
import type { ProvidedValues } from "../values.ts";
import { firstPodOn } from "./pods.ts";

/** The time between two TCP probes of a node that answers, of one that has just stopped answering, and of one that stays silent. */
const probeEveryMs = { answering: 250, silent: 50, staysSilent: 1_000 } as const;
/** How long a node must leave probes unanswered to be dead. The time is short if its heartbeats have been missing all along. */
const silenceMs = { afterHeartbeats: 150, alone: 500 } as const;
/** A thread without CPU time sends no probes, so the time alone is no evidence. */
const probesMin = 3;
const kubeletPort = 10_250;

interface ProbedNode {
  address: string;
  /**
   * "failed" if the ring has declared the speaker dead, "other" if it is gone for another reason, and undefined while it is
   * only suspected.
   */
  absence: "failed" | "other" | undefined;
  probeAt: SteadyMs;
  /** The number of probes since the last answer. */
  probes: number;
  silentSince: SteadyMs;
  hasAnswered: boolean;
  /** Whether it has left the probes unanswered for long enough to be dead, if its speaker were gone. */
  isSilent?: boolean;
  isDead: boolean;
}

const inputs = {
  needs: ["members", "suspects", "isRingReady"],
  consults: ["readyPods", "removedPods", "announcements", "hasAllServices", "nodes"],
} as const satisfies Inputs;
type DeadNodesView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "dead-nodes". core/speaker/part.ts explains parts and their inputs. */
export const deadNodesPart = optionalPart({
  inputs,
  provides: {
    deadNodes: new Set(),
    avoidedNodes: new Set(),
    silentNodes: new Map(),
    areDeadNodesKnown: true,
  },
  from: "joining",
  create: () => new DeadNodes(),
});

class DeadNodes {
  readonly #asked = new Map<string, ProbedNode>();
  readonly #avoided = new Set<string>();
  /** The worker has added a node to the avoided ones since the last decision. */
  #hasNewVerdict = false;
  #isStarted = false;

  readonly handles: Handlers<DeadNodesView> = {
    member: ({ node, state, isAnswering }) => {
      if (state !== "dead" || isAnswering) return;
      this.#avoided.add(node);
      this.#hasNewVerdict = true;
    },
    "node-answered": (event, view) => this.#answered(event, view),
  };

  results(): Pick<ProvidedValues, "deadNodes" | "avoidedNodes" | "silentNodes" | "areDeadNodesKnown"> {
    const isKnown = ({ absence, hasAnswered, isDead }: ProbedNode) => !absence || isDead || hasAnswered;
    const silent = this.#asked.entries().filter(([, { absence, isSilent }]) => !absence && isSilent);
    return {
      silentNodes: new Map(silent.map(([node, { silentSince }]) => [node, silentSince])),
      deadNodes: new Set(this.#asked.keys().filter((node) => this.#asked.get(node)?.isDead)),
      avoidedNodes: new Set(this.#avoided),
      areDeadNodesKnown: this.#isStarted && this.#asked.values().every(isKnown),
    };
  }

  nextDeadline(): SteadyMs {
    return this.#hasNewVerdict ? -Infinity : Math.min(...this.#asked.values().map(({ probeAt }) => probeAt));
  }

  *decide(view: DeadNodesView): Yields {
    this.#isStarted = view.isRingReady;
    if (this.#isStarted && view.takeChanged("members", "suspects")) this.#follow(view);
    for (const [node, asked] of this.#asked) {
      yield* this.#judge(node, asked, view.now.steadyMs);
      if (asked.probeAt <= view.now.steadyMs) yield* this.#ask(node, asked, view);
    }
    this.#hasNewVerdict = false;
    for (const node of this.#avoided) if (!this.#asked.get(node)?.absence) yield* this.#stopAvoiding(node);
  }

  *#answered({ node, target }: EventOf<"node-answered">, view: DeadNodesView): Yields {
    const asked = this.#asked.get(node);
    if (!asked) return;
    Object.assign(asked, {
      hasAnswered: true,
      isSilent: false,
      probes: 0,
      probeAt: view.now.steadyMs + probeEveryMs.answering,
    });
    // A booting node answers before its kubelet has reported that the old Pods are gone, so it stays dead until then.
    if (asked.isDead && !target.isPod && podOn(node, view)) return;
    if (asked.isDead) yield log("info", "node answers again", { member: node });
    asked.isDead = false;
    yield* this.#stopAvoiding(node);
  }

  *#stopAvoiding(node: string): Yields {
    if (this.#avoided.delete(node)) yield { do: "avoid-node", node, isAvoided: false };
  }

  /** Updates the list of nodes to probe. Probing suspects before the ring declares them dead keeps a failover short. */
  #follow({ members, suspects, now: { steadyMs: now } }: DeadNodesView): void {
    const before = new Map(this.#asked);
    this.#asked.clear();
    for (const { node, address, state, by } of members.list()) {
      const absence = state === "alive" ? undefined : state === "dead" && by === "ring" ? "failed" : "other";
      if (!absence && !suspects.includes(node)) continue;
      const fresh = { probeAt: now, probes: 0, silentSince: now, hasAnswered: false, isDead: false };
      const known = before.get(node);
      this.#asked.set(node, { ...(known && (absence || !known.absence) ? known : fresh), address, absence });
    }
  }

  *#judge(node: string, asked: ProbedNode, now: SteadyMs): Yields {
    const { absence, probes, silentSince, hasAnswered, isDead } = asked;
    const neededMs = absence === "failed" && !hasAnswered ? silenceMs.afterHeartbeats : silenceMs.alone;
    if (isDead || !absence || probes < probesMin || now < silentSince + neededMs) return;
    asked.isDead = true;
    this.#avoided.add(node);
    yield { do: "avoid-node", node, isAvoided: true };
    yield log("warn", "node answers nothing", { member: node });
  }

  /** A kubelet logs each such connection, and a Pod may too, so they are probed only if memberlist's port does not answer. */
  *#ask(node: string, asked: ProbedNode, view: DeadNodesView): Yields {
    const { address, probes, isDead } = asked;
    const asksAll = probes > 0 || isDead;
    const pod = asksAll ? podOn(node, view) : undefined;
    const others = asksAll ? [{ address, port: kubeletPort }, pod ?? []].flat() : [];
    // Once no Service has a Pod on the node, the kernel's element times out, and the rules are at rest again.
    if (isDead && pod) yield { do: "avoid-node", node, isAvoided: true };
    if (asked.probes++ === 0) asked.silentSince = view.now.steadyMs;
    // An isolated speaker suspects all others for as long as the fault lasts, and never gets a verdict from the ring.
    asked.isSilent =
      isDead || (probes >= probesMin && view.now.steadyMs >= asked.silentSince + silenceMs.alone);
    asked.probeAt = view.now.steadyMs + (asked.isSilent ? probeEveryMs.staysSilent : probeEveryMs.silent);
    yield { do: "ask-node", node, targets: [{ address, port: view.settings.memberlistPort }, ...others] };
  }
}

/** Returns a port of a Pod on that node. A Pod behind one of our addresses comes first, because it admits clients from elsewhere. */
function podOn(node: string, view: DeadNodesView): TcpTarget | undefined {
  const [announced] = podsOf(node, view, (service) => view.announcements.addressesOf(service).length > 0);
  if (announced || !view.hasAllServices) return announced;
  const all = [...podsOf(node, view, () => true)];
  // A Pod on the host network answers as soon as its node boots.
  const own = all.filter(
    ({ address }) => !view.nodes.get(node)?.internalIPs.some((each) => each === address),
  );
  const pods = own.length > 0 ? own : all;
  // A network policy may drop the probes for some of them, so they take turns.
  return pods[Math.floor(view.now.steadyMs / probeEveryMs.staysSilent) % pods.length];
}

/** Yields one Pod on that node for each EndpointSlice of the Services. A Pod without TCP answers by refusing the connection. */
function* podsOf(
  node: string,
  { readyPods, removedPods }: DeadNodesView,
  isWanted: (service: string) => boolean,
): Generator<TcpTarget> {
  const removed = removedPods.map(({ service, slice }) => [service, [slice]] as const);
  for (const [service, slices] of [...removed, ...readyPods])
    for (const slice of isWanted(service) ? slices : []) {
      const address = firstPodOn(node, slice);
      if (!address) continue;
      const port = (slice.ports.find(({ protocol }) => protocol === "TCP") ?? slice.ports[0])?.port;
      if (port) yield { address, port, isPod: true };
    }
}
