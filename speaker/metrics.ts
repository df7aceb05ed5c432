import type { Counter, Gauge } from "prom-client";
import type {
  AddressChange,
  AddressTraffic,
  BfdSessionRow,
  BgpMessageCounts,
  NetAdminState,
} from "#core/cluster/mod.ts";
import type { RingState } from "#core/membership/ring/mod.ts";
import { hostPort } from "#core/net/mod.ts";
import type { Speaker } from "#core/speaker/mod.ts";
import { bfdPeerText } from "#core/speaker/mod.ts";
import type { Supervised } from "#core/supervisor/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { ComponentMetrics } from "#server/metrics/mod.ts";
import type { BgpSpeaker } from "./bgp/mod.ts";
import type { FeatureTimes } from "./feature_times.ts";

/** The Prometheus metrics of a speaker. Most of them are read from its current state at each scrape. */
export class SpeakerMetrics extends ComponentMetrics {
  readonly #node: string;
  readonly takeovers = this.histogram(
    "metallb_speaker_takeover_duration_seconds",
    "Time from the last sign of life of the previous announcing node to this node's first gratuitous ARP or NDP message",
    [0.1, 0.25, 0.5, 0.75, 1, 1.5, 2, 5, 10, 30],
  );
  readonly announcerChanges = this.counter(
    "metallb_speaker_announcer_changes_total",
    "Moves of an address to or from this node",
    ["cause"],
  );
  readonly ringVerdicts = this.counter(
    "metallb_speaker_ring_verdicts_total",
    "Failures of other speakers that this node detected or learned of",
  );
  readonly configHeld = this.gauge(
    "metallb_speaker_config_held_bool",
    "1 while every pool has vanished and the last configuration stays in effect for the addresses that Services already have",
  );
  readonly kernelRepairs = this.counter(
    "metallb_speaker_kernel_repairs_total",
    "Times that the speaker found one of its nftables tables, or its routes, changed by something else",
    ["area"],
  );
  readonly conflictFrames = this.counter(
    "metallb_speaker_address_conflict_frames_total",
    "ARP and NDP frames in which another host claimed an address of this node",
    ["ip"],
  );
  /** A feature has its series from its first failure on. */
  readonly #featureFailures = new Map<string, number>();
  /**
   * The supervised feature that fills the series. It is undefined while the base class adds the series of the process,
   * so those are always served.
   */
  private collector: Pick<Supervised<unknown>, "call"> | undefined;

  constructor({ node, version }: { node: string; version: string }) {
    super(version);
    this.#node = node;
  }

  /** Call this before {@link collectThrough}, so that these series are served while the others have stopped. */
  watchStoppedFeatures(speaker: Speaker): void {
    this.watchFeatures({ failures: this.#featureFailures, stopped: () => speaker.stoppedFeatures() });
  }

  watchFeatureTimes(times: FeatureTimes, features: ReadonlySet<string>): void {
    this.liveCounter(
      "metallb_feature_cpu_seconds_total",
      "Sampled CPU time of the feature in the main thread",
      ["feature"],
      (counter) => {
        for (const feature of features) counter.inc({ feature }, (times.totalsMs.get(feature) ?? 0) / 1_000);
      },
    );
    this.live(
      "metallb_feature_slow_seconds",
      "The longest CPU time for which a slow feature has held the main thread",
      ["feature"],
      (gauge) => {
        for (const { feature, cpuMs } of times.slowFeatures() ?? []) gauge.set({ feature }, cpuMs / 1_000);
      },
    );
  }

  countFailure(feature: string): void {
    this.#featureFailures.set(feature, (this.#featureFailures.get(feature) ?? 0) + 1);
  }

  /** An exception in a series that is added from now on stops that feature, and does not fail the scrape. */
  collectThrough(feature: Pick<Supervised<unknown>, "call">): void {
    this.collector = feature;
  }

  protected override live(name: string, help: string, labels: string[], fill: (gauge: Gauge) => void): void {
    const collect = collectedBy(this.collector, fill);
    super.live(name, help, labels, (gauge) => {
      // A gauge without labels would otherwise report 0 while the feature is stopped.
      gauge.remove({});
      collect(gauge);
    });
  }

  protected override liveCounter(
    name: string,
    help: string,
    labels: string[],
    fill: (counter: Counter) => void,
  ): void {
    super.liveCounter(name, help, labels, collectedBy(this.collector, fill));
  }

  /** Reads the current state at each scrape. */
  watch(speaker: Speaker, bgp: BgpSpeaker): void {
    this.#announced(speaker);
    this.#layer2(speaker);
    this.#conflicts(speaker);
    this.#delivery(speaker);
    this.#bgp(bgp);
    this.#bfd(speaker);
    this.#members(speaker.view.members);
    this.#ring(() => speaker.ask("membership", ({ ring }) => ring));
  }

  /** Adds the series of `--net-admin`. An address has them from its first packet on. */
  watchTraffic(
    counters: () => { traffic: AddressTraffic[]; connections?: number } | undefined,
    speaker: Speaker,
  ): void {
    const node = this.#node;
    this.live(
      "metallb_traffic_share_ratio",
      "With metallb.io/serve-from: all-nodes, the part of a Service's new connections that this node serves",
      ["service", "node"],
      (gauge) => {
        const shares = speaker.ask("serve-from", (tables) => [...tables.shares()]);
        for (const [service, share] of shares ?? []) gauge.set({ service, node }, share);
      },
    );
    const families = [
      ["received_packets", "Packets to the address", "packetsReceived"],
      ["received_bytes", "Bytes of IP packets to the address", "bytesReceived"],
      ["sent_packets", "Packets from the address", "packetsSent"],
      ["sent_bytes", "Bytes of IP packets from the address", "bytesSent"],
      ["connections", "New connections to the address", "connections"],
      [
        "passed_on_packets",
        "Packets forwarded to a node that announced the address earlier",
        "packetsPassedOn",
      ],
    ] as const;
    for (const [name, help, field] of families) {
      this.liveCounter(`metallb_traffic_${name}_total`, help, ["ip", "node"], (counter) => {
        for (const each of counters()?.traffic ?? []) counter.inc({ ip: each.address, node }, each[field]);
      });
    }
    const read = (name: string, help: string, value: (state: NetAdminState) => number | undefined): void =>
      this.live(name, help, ["node"], (gauge) => {
        const { netAdmin } = speaker.view;
        const current = netAdmin && value(netAdmin);
        if (current !== undefined) gauge.set({ node }, current);
      });
    read(
      "metallb_traffic_drained_connections",
      "Connections that this node still serves while it is drained",
      () => counters()?.connections,
    );
    read(
      "metallb_traffic_rules_ok_bool",
      "1 while the nftables rules are in place, and no proxy in eBPF bypasses them",
      ({ problem, ebpfProxy }) => Number(problem === undefined && ebpfProxy === undefined),
    );
  }

  /** Counts that this node took an address over, or gave it up. */
  moved({ why, from, tookMs }: AddressChange): void {
    this.announcerChanges.inc({ cause: why.code });
    if (from !== undefined && tookMs !== undefined) this.takeovers.observe(tookMs / 1000);
  }

  /** A conflict's series appears with its first frame, and disappears when the conflict is over. */
  #conflicts(speaker: Speaker): void {
    this.live(
      "metallb_speaker_address_conflicts",
      "Other hosts that claim an address which this node announces or is to announce",
      ["ip", "node", "phase"],
      (gauge) => {
        for (const { address, phase, isProxy } of speaker.ask("layer2", ({ records }) => records.conflicts()))
          if (!isProxy) gauge.inc({ ip: address, node: this.#node, phase });
      },
    );
  }

  #delivery(speaker: Speaker): void {
    const node = this.#node;
    const help = "SYNs that were sent to check this node, by other nodes and by itself";
    this.liveCounter("metallb_speaker_delivery_syns_total", help, ["node"], (counter) =>
      counter.inc({ node }, speaker.ask("delivery-check", ({ table }) => table.batch.syns) ?? 0),
    );
    type Tried = { service: string; address: string; port?: number };
    const list = (name: string, help: string, read: () => readonly Tried[] | undefined): void =>
      this.live(name, help, ["node", "service", "ip", "port"], (gauge) => {
        for (const { service, address: ip, port } of read() ?? []) gauge.set({ node, service, ip, port }, 1);
      });
    list(
      "metallb_speaker_delivery_failing",
      "1 while this node fails the delivery check as a whole; the labels say what was checked",
      () => speaker.ask("delivery-check", ({ failures: { node } }) => node.failure && [node.failure]),
    );
    list(
      "metallb_speaker_service_failing",
      "1 for a Service that answers through another node, but not through this one",
      () => speaker.ask("delivery-check", ({ failures }) => failures.services),
    );
    list(
      "metallb_speaker_service_unanswered",
      "1 for a checked Service that does not answer through this node, which is not the node's fault",
      () =>
        speaker
          .ask("delivery-check", (check, view) => check.report(view).delivery)
          ?.unanswered?.filter(({ cause }) => !cause || cause === "refused"),
    );
    this.live(
      "metallb_speaker_standing_in",
      "1 while this node answers for another, whose speaker restarts",
      ["node", "absent"],
      (gauge) => {
        const absent = speaker.view.reported.last(node)?.standsInFor;
        if (absent !== undefined) gauge.set({ node, absent }, 1);
      },
    );
  }

  /** The ring's series exist while this node takes part in it. */
  #ring(state: () => RingState<WallMs> | undefined): void {
    const read = (name: string, help: string, value: (ring: RingState<WallMs>) => number) =>
      this.live(name, help, [], (gauge) => {
        const ring = state();
        if (ring) gauge.set(value(ring));
        else gauge.remove();
      });
    read(
      "metallb_speaker_ring_awareness",
      "How slowly this node's own timers run; 0 is healthy",
      (ring) => ring.awareness,
    );
    read(
      "metallb_speaker_ring_watchers",
      "Nodes that monitor this node's heartbeats",
      (ring) => ring.watchers.length,
    );
    this.live(
      "metallb_speaker_ring_round_trip_seconds",
      "Round trips to the members that were asked, the median and the longest",
      ["quantile"],
      (gauge) => {
        const trips = (state()?.members ?? []).flatMap(({ roundTripMs }) => roundTripMs ?? []);
        const sorted = trips.sort((a, b) => a - b);
        const [median, longest] = [sorted[Math.floor((sorted.length - 1) / 2)], sorted.at(-1)];
        if (median !== undefined) gauge.set({ quantile: "0.5" }, median / 1000);
        if (longest !== undefined) gauge.set({ quantile: "1" }, longest / 1000);
      },
    );
    for (const field of ["accusations", "vetoes"] as const) {
      const help = `${field === "vetoes" ? "Vetoes" : "Accusations"} of other speakers that this node took part in`;
      this.liveCounter(`metallb_speaker_ring_${field}_total`, help, [], (counter) => {
        for (const member of state()?.members ?? []) counter.inc(member[field]);
      });
    }
  }

  #announced(speaker: Speaker): void {
    const node = this.#node;
    const labels = ["ip", "node", "protocol", "service"];
    this.live("metallb_speaker_announced", "1 for each address this node announces", labels, (gauge) => {
      for (const { address, protocol, services, state } of [
        ...speaker.ask("layer2", ({ records }) => records.list()),
        ...speaker.ask("bgp", ({ records }) => records.list()),
      ]) {
        if (state !== "announced") continue;
        const ip = address.replace(address.includes(":") ? /\/128$/ : /\/32$/, "");
        for (const service of services) gauge.set({ ip, node, protocol, service }, 1);
      }
    });
  }

  #layer2(speaker: Speaker): void {
    const node = this.#node;
    const families = [
      ["requests_received", "ARP and NDP requests for announced addresses", "requests"],
      ["responses_sent", "Replies to ARP and NDP requests for announced addresses", "responses"],
      [
        "gratuitous_sent",
        "Gratuitous ARP and NDP messages sent, after a failover or as a refresh",
        "gratuitous",
      ],
    ] as const;
    for (const [name, help, field] of families) {
      for (const spelling of [`metallb_layer2_${name}`, `metallb_layer2_${name}_total`]) {
        this.liveCounter(spelling, help, ["ip", "node"], (counter) => {
          for (const each of speaker.ask("layer2", ({ records }) => records.counters()))
            counter.inc({ ip: each.address, node }, each[field]);
        });
      }
    }
  }

  #bgp(bgp: BgpSpeaker): void {
    const labels = ["peer", "vrf"];
    const gauges = [
      ["session_up", "1 while the session is Established", "isUp"],
      ["announced_prefixes_total", "Prefixes announced to the peer", "prefixesAnnounced"],
      ["pending_prefixes_total", "Prefixes that are still to be sent to the peer", "prefixesPending"],
      ["received_prefixes_total", "Prefixes the peer announces to us", "prefixesReceived"],
    ] as const;
    for (const [name, help, field] of gauges) {
      this.live(`metallb_bgp_${name}`, help, labels, (gauge) => {
        for (const { labels, peer } of peerLabels(bgp)) gauge.set(labels, Number(peer[field]));
      });
    }
    const counted: [string, string, (sent: BgpMessageCounts, received: BgpMessageCounts) => number][] = [
      ["updates_total", "UPDATE messages sent", (sent) => sent.updates],
      ["updates_total_received", "UPDATE messages received", (_, received) => received.updates],
      ["opens_sent", "OPEN messages sent", (sent) => sent.opens],
      ["opens_received", "OPEN messages received", (_, received) => received.opens],
      ["notifications_sent", "NOTIFICATION messages sent", (sent) => sent.notifications],
      ["keepalives_sent", "KEEPALIVE messages sent", (sent) => sent.keepalives],
      ["keepalives_received", "KEEPALIVE messages received", (_, received) => received.keepalives],
      ["route_refresh_sent", "ROUTE-REFRESH messages sent", (sent) => sent.routeRefreshes],
      ["total_sent", "Messages sent", (sent) => total(sent)],
      ["total_received", "Messages received", (_, received) => total(received)],
    ];
    for (const [name, help, read] of counted) {
      this.liveCounter(`metallb_bgp_${name}`, help, labels, (counter) => {
        for (const { labels, peer } of peerLabels(bgp)) counter.inc(labels, read(peer.sent, peer.received));
      });
    }
  }

  /** The series are named as in FRR's exporter, whose counters have no `_total`. */
  #bfd(speaker: Speaker): void {
    const labels = ["peer", "vrf"];
    const sessions = () =>
      speaker
        .ask("bfd", (bfd) => bfd.list())
        .map((session) => ({
          session,
          labels: { peer: bfdPeerText(session), vrf: session.vrf || "default" },
        }));
    this.live("metallb_bfd_session_up", "1 while the BFD session is Up", labels, (gauge) => {
      for (const { labels, session } of sessions()) gauge.set(labels, session.state === "Up" ? 1 : 0);
    });
    const counted: [string, string, (counters: BfdSessionRow["counters"]) => number][] = [
      ["control_packet_input", "BFD control packets received", ({ controlIn }) => controlIn],
      ["control_packet_output", "BFD control packets sent", ({ controlOut }) => controlOut],
      ["echo_packet_input", "BFD echo packets that came back", ({ echoIn }) => echoIn],
      ["echo_packet_output", "BFD echo packets sent", ({ echoOut }) => echoOut],
      ["session_up_events", "Times that the BFD session came up", ({ up }) => up],
      ["session_down_events", "Times that the BFD session went down from up", ({ down }) => down],
    ];
    for (const [name, help, read] of counted) {
      this.liveCounter(`metallb_bfd_${name}`, help, labels, (counter) => {
        for (const { labels, session } of sessions()) counter.inc(labels, read(session.counters));
      });
    }
  }

  #members(members: Speaker["view"]["members"]): void {
    this.live("metallb_speaker_members", "Other speakers by state", ["state"], (gauge) => {
      for (const state of ["alive", "dead", "left"]) gauge.set({ state }, 0);
      for (const { state } of members.list()) gauge.inc({ state });
    });
  }
}

/** `peer` is the address alone, as in frr-k8s; `address:port` only if two peers share an address. */
function peerLabels(bgp: BgpSpeaker) {
  const peers = bgp.metrics();
  return peers.map((peer) => {
    const { address, port, vrf } = peer;
    const isShared = peers.some((other) => other !== peer && other.address === address && other.vrf === vrf);
    return { peer, labels: { peer: isShared ? hostPort(address, port) : address, vrf: vrf || "default" } };
  });
}

function total(messages: BgpMessageCounts): number {
  return Object.values(messages).reduce((sum: number, count: number) => sum + count, 0);
}

function collectedBy<Metric>(
  collector: Pick<Supervised<unknown>, "call"> | undefined,
  fill: (metric: Metric) => void,
): (metric: Metric) => void {
  return collector ? (metric) => collector.call(() => fill(metric)) : fill;
}
