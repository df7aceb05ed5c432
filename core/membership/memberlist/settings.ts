/** memberlist's settings as MetalLB uses them; docs/membership.md lists them. */
export type MemberlistSettings = typeof lanSettings;

/** The names, in this order, also give the keys of MetalLB's file. */
export const lanSettings = {
  /** Timeout of a connection. */
  tcpTimeoutMs: 10_000,
  /** How many others are asked to ping a member that did not answer. */
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  /** 0: no periodic exchange of full states. */
  pushPullIntervalMs: 30_000,
  probeTimeoutMs: 500,
  probeIntervalMs: 1000,
  disableTcpPings: false,
  /** Upper bound of the health score, exclusive. */
  awarenessMaxMultiplier: 8,
  gossipNodes: 3,
  gossipIntervalMs: 200,
  /** How long dead members still get gossip before they are forgotten. */
  gossipToTheDeadTimeMs: 30_000,
  gossipVerifyIncoming: true,
  gossipVerifyOutgoing: true,
  enableCompression: true,
  /** Length of a queue inside memberlist; not needed here, because each message is processed on arrival. */
  handoffQueueDepth: 1024,
  /** Maximum size of a gossip datagram. */
  udpBufferSize: 1400,
  /** How often memberlist measures its queue; not needed here. */
  queueCheckIntervalMs: 30_000,
};

/** `--ml-wan-config`: for nodes with slow or lossy links between them. */
export const wanSettings: MemberlistSettings = {
  ...lanSettings,
  tcpTimeoutMs: 30_000,
  suspicionMult: 6,
  pushPullIntervalMs: 60_000,
  probeTimeoutMs: 3000,
  probeIntervalMs: 5000,
  gossipNodes: 4,
  gossipIntervalMs: 500,
  gossipToTheDeadTimeMs: 60_000,
};
