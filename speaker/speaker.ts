import type { SpeakerState } from "#core/cluster/mod.ts";
import { whenAnswered } from "#k8s/mod.ts";
import { followCluster } from "./follow_cluster.ts";
import type { SpeakerOptions, Surroundings } from "./options.ts";
import { openParts, type SpeakerParts } from "./parts.ts";
import { Prober } from "./probe.ts";
import { reportHandler } from "./report_handler.ts";
import { ringPeers } from "./ring_peers.ts";
import { serveSpeaker } from "./serving.ts";
import { contactState, Version } from "./status.ts";

/** Time for other nodes to take this node's addresses; they need a fraction of it. */
const handoverGraceMs = 1_500;
/** Time for BGP to end its sessions while BFD still runs. */
const bfdGraceMs = 2_000;

export interface RunningSpeaker {
  /** Hands the addresses over, ends the sessions, then closes everything. */
  stop(): Promise<void>;
}

/**
 * Runs one node's speaker. `decisions` turns facts from the cluster and the data plane into announcements,
 * `announcements` applies and records them, and the server shows the record.
 */
export async function runSpeaker(
  options: SpeakerOptions,
  surroundings: Surroundings = {},
): Promise<RunningSpeaker> {
  const ended = new AbortController();
  const version = new Version();
  const { signal } = ended;
  const parts = await openParts(options, surroundings, { signal, changed: () => version.bump() });
  const speaker = new Speaker(parts, version);
  const served = await speaker.serve();
  // Not awaited, so that metrics and state are served even if the API server is unavailable.
  void speaker.begin();
  return {
    async stop() {
      if (signal.aborted) return;
      ended.abort();
      await speaker.leave();
      await served.stop();
      parts.log.info("speaker stopped");
    },
  };
}

class Speaker {
  readonly #parts: SpeakerParts;
  readonly #version: Version;
  readonly #startedAt: number;
  /** Resolves when every live speaker has had time to send a heartbeat. */
  readonly #settled = Promise.withResolvers<void>();
  #areCachesComplete = false;

  constructor(parts: SpeakerParts, version: Version) {
    this.#parts = parts;
    this.#version = version;
    this.#startedAt = parts.clock.now();
    parts.dataPlane?.onReport(
      reportHandler({
        ...parts,
        settled: () => this.#settled.resolve(),
        refreshed: () => version.refresh(parts.cluster.services.size),
      }),
    );
    followCluster(parts, () => this.#followSpeakers());
  }

  async serve(): Promise<{ stop(): Promise<void> }> {
    const { options, log, view, decisions } = this.#parts;
    const { recordOnly, version } = options;
    const served = await serveSpeaker({
      ...this.#parts,
      version: this.#version,
      prober: recordOnly
        ? undefined
        : new Prober({ interfaces: () => view.interfaces, pools: () => decisions.ranges }),
      state: () => this.#state(),
      waitingFor: () =>
        this.#areCachesComplete ? [] : ["Services, nodes and configuration are not listed yet"],
    });
    log.info("speaker started", { version, port: served.port, recordOnly });
    return served;
  }

  /**
   * Announces nothing until the live speakers are known: a node that restarts would otherwise answer at the same time
   * as its backup.
   */
  async begin(): Promise<void> {
    const { cluster, dataPlane, decisions, statuses, bgpStatuses, signal, log } = this.#parts;
    await whenAnswered(cluster);
    this.#areCachesComplete = true;
    this.#followSpeakers();
    if (dataPlane) await this.#settled.promise;
    if (signal.aborted) return;
    decisions.start();
    statuses.start();
    bgpStatuses?.start();
    log.info("caches complete", { services: cluster.services.size, nodes: cluster.nodes.size });
  }

  /** Keeps answering until other nodes do. If no speaker takes part in handovers, the goodbye is enough. */
  async leave(): Promise<void> {
    const { dataPlane, members, bgp, bfd, memberlist, recorder } = this.#parts;
    for (const part of ["decisions", "announcements", "dhcp", "metrics"] as const) this.#parts[part].stop();
    const canHandOver = members.list().some(({ state, isCapable }) => state === "alive" && isCapable);
    // Routers may take the end of BFD for a failure, so it ends after BGP.
    const bfdMs = bfd.isWatching ? bfdGraceMs + bgp.gracefulShutdownMs : 0;
    await Promise.all([
      dataPlane?.stop(Math.max(canHandOver ? handoverGraceMs : 0, bfdMs)),
      memberlist?.leave(),
      bgp.stop("speaker shutting down").then(() => bfd.stop()),
      recorder.flush(),
    ]);
  }

  #followSpeakers(): void {
    if (!this.#areCachesComplete) return;
    const { options, members, cluster, clock, dataPlane, memberlist, decisions } = this.#parts;
    members.setPods(cluster.speakers.values(), clock.now());
    dataPlane?.peers(ringPeers(options, members, cluster.nodes));
    memberlist?.follow();
    decisions.mark("nodes");
  }

  #state(): SpeakerState {
    const { node, options, record, bgp, bfd, view, decisions, contact, memberlist } = this.#parts;
    const { podName: pod, version: build, recordOnly } = options;
    return {
      ...{ version: this.#version.number, node, pod, build, startedAt: this.#startedAt, recordOnly },
      flags: { ignoreExcludeLabel: options.ignoreExcludeLabel, loadBalancerClass: options.loadBalancerClass },
      ...record.state(),
      sessions: bgp.sessionsWithRoutes(),
      bfd: bfd.list(),
      dhcp: this.#parts.dhcp.reports(),
      readsDhcpIdentity: true,
      ...view.state(),
      issues: [...decisions.issues],
      ...contactState(contact),
      ...(memberlist && { memberlist: memberlist.state() }),
    };
  }
}
