import type { Edit } from "./os/loader.ts";

export interface PlantedFault extends Edit {
  /** The invariant that has to find it. */
  readonly breaks: string;
  /** One of the seeds that do. After a change of scenario.ts, find another with `--seeds 600 --keep-going`. */
  readonly seed: number;
  /** It is found with `--previews`. */
  readonly isPreviewed?: true;
  /** It is found with `--flows`. */
  readonly hasFlows?: true;
  /** Removes a safeguard that would make the mistake harmless. */
  readonly unguarded?: Edit;
}

/** Mistakes that `--plant` puts into the product while it is loaded, to show that the simulator finds them. */
export const plantedFaults: Readonly<Record<string, PlantedFault>> = {
  /** After lost watch events the informer lists again, and takes the Services that it knew for deleted. */
  "lost-watch-event": {
    breaks: "one-owner",
    seed: 107,
    file: "k8s/informer.ts",
    find: "this.#listedKeys?.add(keyOf(object));",
    replace: `if (object.kind !== "Service" || !this.#entries.has(keyOf(object))) $&`,
  },
  /** A speaker that was found dead stays dead. */
  "unhealed-partition": {
    breaks: "one-announcer",
    seed: 727,
    file: "core/speaker/members/members.ts",
    find: `return this.get(node)?.state === "alive";`,
    replace: `if (this.#verdicts.get(node)?.state === "dead") this[node] = "lost"; if (this[node]) return false; $&`,
  },
  /** A session ignores that the node's addresses changed. */
  "stale-next-hop": {
    breaks: "routes",
    seed: 379,
    file: "speaker/bgp/peer_session.ts",
    find: /addressesChanged\(.*\{/,
    replace: "$& return;",
  },
  /** A standby waits for half of the Lease. */
  "early-lease": {
    breaks: "one-leader",
    seed: 135,
    file: "k8s/lease/election.ts",
    find: "atMs + durationMs",
    replace: "$& / 2",
  },
  /** A process prefers the version that it remembers to the controller's mark. */
  "own-verdict": {
    breaks: "one-verdict",
    seed: 40,
    file: "core/config/accept.ts",
    find: /const currentMark = .*;/,
    replace: "const currentMark = undefined;",
  },
  /** A speaker announces whatever is in the status of a Service that has the pool annotation. */
  "trusted-status": {
    breaks: "only-allocated",
    seed: 595,
    file: "core/cluster/allocated_addresses.ts",
    find: "const address = addressOfText(text);",
    replace: "if (name !== undefined) return true; $&",
  },
  /** A node that follows another as the elected one does not probe. */
  "unprobed-move": {
    breaks: "stranger-first",
    seed: 35,
    file: "core/speaker/layer2/ranks.ts",
    find: "const needsProbe = known.wasAnnounced",
    replace: `const needsProbe = known.wasAnnounced || (rank.rank === "first" && known.entry?.rank === "second")`,
  },
  /** The backup of a node that failed does not probe. */
  "unprobed-takeover": {
    breaks: "stranger-first",
    seed: 273,
    file: "speaker/data_plane/layer2.ts",
    find: "if (needsProbe) this.#probeFirst(found.entry",
    replace: "if (false) this.#probeFirst(found.entry",
  },
  /** The election ignores the delivery check. */
  "unranked-delivery": {
    breaks: "delivering",
    seed: 39,
    file: "core/cluster/nodes.ts",
    find: "hasSpeaker && (failsCheck || failingAddresses)",
    replace: "false",
  },
  /** One namespace's failure moves an address that another shares. */
  "moving-sharer": {
    breaks: "moves-alone",
    seed: 24,
    file: "core/delivery/failures.ts",
    find: "this.services.filter(moves)",
    replace: "this.services",
  },
  /** One Service is enough to make a node fail. */
  "condemning-service": {
    breaks: "moves-alone",
    seed: 18,
    file: "core/delivery/failures.ts",
    find: "= wholeNodeFailures(",
    replace: "= ((all) => all)(",
  },
  /** A backup takes the addresses of a node that has a stand-in. */
  "hasty-backup": {
    breaks: "no-flap",
    seed: 13,
    file: "speaker/data_plane/layer2.ts",
    find: "if (hasStandIn) return;",
    replace: "",
  },
  /** A preview forgets that routes need a session. */
  "routes-without-peers": {
    breaks: "true-preview",
    seed: 4,
    isPreviewed: true,
    file: "core/report/expected_sessions.ts",
    find: "peersOf(node, state.config.peers)",
    replace: "peersOf(node, real.config.peers)",
  },
  /** The leader does not publish that a speaker is silent. */
  "unpublished-silence": {
    breaks: "same-problems",
    seed: 1,
    isPreviewed: true,
    file: "controller/reading/published_reports.ts",
    find: "return silent.has(node)",
    replace: "return false",
  },
  /** The report takes a Service for reachable that is announced only on a link where no host asks for it. */
  "announced-is-reachable": {
    breaks: "true-preview",
    seed: 7,
    isPreviewed: true,
    file: "core/report/problems/reach.ts",
    find: "if (isOnLink ||",
    replace: "if (true ||",
  },
  /** Nodes that get no new connections are not asked for old ones. */
  "forgotten-drained-node": {
    breaks: "flows-kept",
    seed: 1,
    hasFlows: true,
    file: "core/traffic/buckets.ts",
    find: ".filter(({ node }) => node !== own)",
    replace: ".filter(({ node, weight }) => node !== own && weight > 0)",
  },
  /** A path is probed once, and not again while it is in use. */
  "path-proved-once": {
    breaks: "flows-kept",
    seed: 1,
    hasFlows: true,
    file: "core/speaker/traffic/path_probes.ts",
    find: "!isWorking || this.#probesAll || this.#used.has(probe.gateway)",
    replace: "!isWorking",
  },
  /** The next announcer does not wait for its rules. */
  "announced-before-its-rules": {
    breaks: "flows-kept",
    seed: 6,
    hasFlows: true,
    file: "core/speaker/traffic/forwarding.ts",
    find: "new Set(this.#delayed.keys())",
    replace: "new Set()",
  },
  /** Only the main thread holds resets back, so they get through when it is late. */
  "unheld-resets": {
    breaks: "flows-kept",
    seed: 3,
    hasFlows: true,
    file: "speaker/data_plane/reset_hold.ts",
    find: `this.dependencies.signal("hold", now);`,
    replace: "",
  },
  /** A node is dead as soon as its speaker is gone. */
  "speaker-taken-for-node": {
    breaks: "flows-kept",
    seed: 3,
    hasFlows: true,
    file: "core/speaker/members/dead_nodes.ts",
    find: "if (!asked) return;",
    replace: "return;",
  },
  /** A part changes a value in place, so its readers do not decide. */
  "changed-in-place": {
    breaks: "values-replaced",
    seed: 1,
    file: "core/speaker/local_node.ts",
    find: /(this\.\S*[gG]ateways) = gateways;/,
    replace: "$1.push(...gateways);",
  },
  /** A change of endpoints blocks the speaker's event loop for two seconds, and the worker sends no KEEPALIVEs for it. */
  "stalled-loop": {
    breaks: "on-time",
    seed: 716,
    file: "core/speaker/elections.ts",
    find: /endpoints: \(_, \{.*?\}\) =>/,
    replace: "$& (this.#isElecting && Bun.sleepSync(2_000)) ||",
    unguarded: { file: "speaker/keepalives/keepalives.ts", find: "silenceMs > limitMs", replace: "true" },
  },
};

/** The wall clock in place of the steady one. They break no invariant; clock_test.ts finds them. */
export const plantedMixUps: Readonly<Record<string, Edit>> = {
  /** The ages of endpoints. */
  "wall-ages": {
    file: "core/speaker/announcements.ts",
    find: "this.#history.tick(now,",
    replace: "this.#history.tick({ ...now, steadyMs: now.wallMs },",
  },
  /** The deadlines of the worker. */
  "wall-worker": {
    file: "speaker/data_plane/worker.ts",
    find: "const clock = systemClock;",
    replace: "const clock = { ...systemClock, steady: systemClock.now };",
  },
};

/** No speaker takes an address from a node that has failed. */
export const withoutFailover: readonly Edit[] = [
  {
    file: "core/speaker/members/members.ts",
    find: `return this.get(node)?.state === "alive";`,
    replace: "return true;",
  },
  { file: "speaker/data_plane/worker.ts", find: "layer2.lost(", replace: "void (" },
];

/** The rules that should avoid a dead node's Pods avoid those of another node instead. Safe mode has no such rules. */
export const harmfulRemedy: readonly Edit[] = [
  {
    file: "core/traffic/dead_pod_tables.ts",
    find: "const node = nodeNumber(name);",
    replace: "const node = nodeNumber(name.replace(/\\d+$/, (number) => (number % 3) + 1));",
  },
];
