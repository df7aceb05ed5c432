import * as v from "valibot";
import type { AddressRecord, SpeakerState } from "#core/cluster/mod.ts";
import { dhcpProblems } from "#core/config/mod.ts";
import { type Reason, type ReasonCode, reasonTexts } from "#core/reason/mod.ts";

/** Limits, so that a broken speaker cannot fill the controller's memory. */
const addressesMax = 65_536;
const servicesMax = 10_000;
const nodesMax = 4_096;
const movesMax = 10_000;
const issuesMax = 10_000;
/** Well within what a Date can hold. */
const instantMax = 1e15;

const text = v.pipe(
  v.string(),
  v.maxLength(4_096),
  // A shortened message may end inside a character, and no link can hold that.
  v.transform((each) => each.toWellFormed()),
);
const instant = v.pipe(v.number(), v.minValue(-instantMax), v.maxValue(instantMax));
const measure = v.pipe(v.number(), v.finite());
const count = v.pipe(v.number(), v.integer(), v.minValue(0));

function list<Item extends v.GenericSchema>(item: Item, lengthMax: number) {
  return v.pipe(v.array(item), v.maxLength(lengthMax));
}

const reason = v.object({
  code: text,
  params: v.record(v.string(), v.union([v.string(), v.number()])),
});

const move = v.object({
  at: instant,
  address: text,
  from: v.exactOptional(text),
  to: v.exactOptional(text),
  why: reason,
  tookMs: v.exactOptional(v.number()),
});

const protocol = v.picklist(["layer2", "bgp"]);

const addressRecord = v.object({
  address: text,
  protocol,
  services: list(text, servicesMax),
  // A newer speaker may have more states.
  state: v.fallback(
    v.picklist(["pending", "probing", "announced", "handing-over", "blocked", "withdrawn"]),
    "pending",
  ),
  why: reason,
  since: instant,
  interfaces: v.exactOptional(list(text, 1_024)),
  to: v.exactOptional(text),
  peers: v.exactOptional(list(text, 1_024)),
  missingPeers: v.exactOptional(list(v.object({ peer: text, why: reason }), 1_024)),
});

const historyEntry = v.object({
  id: count,
  kind: v.picklist(["started", "moved", "lost", "returned", "withdrawn", "conflict"]),
  protocol,
  at: instant,
  startedAt: instant,
  from: v.exactOptional(text),
  to: v.exactOptional(text),
  why: reason,
  tookMs: v.exactOptional(measure),
  count,
  addresses: list(text, addressesMax),
});

const messageCounts = v.object({
  opens: count,
  updates: count,
  notifications: count,
  keepalives: count,
  routeRefreshes: count,
});

const routeGroup = v.object({
  state: v.picklist(["sent", "queued", "withheld", "down"]),
  why: v.exactOptional(reason),
  family: v.picklist(["ipv4", "ipv6"]),
  nextHops: list(text, 64),
  communities: list(text, 1_024),
  localPref: v.exactOptional(count),
  count,
  prefixes: list(text, 1_000),
});

const session = v.object({
  peer: text,
  address: text,
  port: count,
  myASN: count,
  peerASN: v.exactOptional(count),
  state: v.picklist(["Idle", "Connect", "Active", "OpenSent", "OpenConfirm", "Established"]),
  since: instant,
  downSince: v.exactOptional(instant),
  uptimeMs: v.exactOptional(v.number()),
  holdTimeMs: v.exactOptional(v.number()),
  keepaliveTimeMs: v.exactOptional(v.number()),
  prefixesSent: count,
  prefixesReceived: count,
  lastError: v.exactOptional(v.object({ at: instant, text })),
  flaps: count,
  capabilities: list(text, 64),
  bfd: v.exactOptional(v.picklist(["up", "down", "adminDown"])),
  vrf: v.exactOptional(text),
  isWaiting: v.exactOptional(v.boolean()),
  families: v.exactOptional(
    list(v.object({ family: v.picklist(["ipv4", "ipv6"]), sent: count, received: count }), 2),
  ),
  peerName: v.exactOptional(text),
  pending: v.exactOptional(count),
  routes: v.exactOptional(list(routeGroup, 1_024)),
  messages: v.exactOptional(v.object({ sent: messageCounts, received: messageCounts })),
  log: v.exactOptional(
    list(
      v.object({
        at: instant,
        direction: v.picklist(["sent", "received"]),
        text,
        count: v.exactOptional(count),
      }),
      256,
    ),
  ),
});

const bfdState = v.picklist(["AdminDown", "Down", "Init", "Up"]);

const bfdSession = v.object({
  peers: list(text, 1_024),
  address: text,
  interface: v.exactOptional(text),
  vrf: text,
  isMultihop: v.boolean(),
  state: bfdState,
  remoteState: bfdState,
  since: instant,
  localDiscr: count,
  remoteDiscr: count,
  diagnostic: v.exactOptional(text),
  remoteDiagnostic: v.exactOptional(text),
  transmitIntervalMs: v.exactOptional(v.number()),
  detectionTimeMs: v.exactOptional(v.number()),
  echoIntervalMs: v.exactOptional(v.number()),
  lastDown: v.exactOptional(v.object({ at: instant, why: text })),
  lastDiscard: v.exactOptional(v.object({ at: instant, why: text })),
  problem: v.exactOptional(text),
  counters: v.object({
    controlIn: count,
    controlOut: count,
    echoIn: count,
    echoOut: count,
    up: count,
    down: count,
    discarded: count,
  }),
});

const conflict = v.object({
  address: text,
  mac: text,
  ownMac: text,
  interface: text,
  phase: v.picklist(["probe", "owned"]),
  since: instant,
  lastAt: instant,
});

const interfaces = list(
  v.object({
    name: text,
    mac: text,
    isUsable: v.boolean(),
    unusable: v.exactOptional(text),
    addresses: list(text, 1_024),
  }),
  4_096,
);

const dhcpReport = v.object({
  mac: text,
  lease: v.exactOptional(v.object({ address: text, server: text, expiresAt: instant })),
  problem: v.exactOptional(
    v.object({ code: v.fallback(v.picklist(dhcpProblems), "dhcp.no-answer"), params: v.record(text, text) }),
  ),
});

const facts = v.object({
  interfaces: list(v.object({ name: text, connected: list(text, 1_024) }), 1_024),
  isTruncated: v.boolean(),
  stableSince: instant,
  flaps: count,
  isAnswering: v.boolean(),
  ranksReadiness: v.exactOptional(v.literal(true)),
});

const ring = v.object({
  port: count,
  isBlocked: v.boolean(),
  watchers: list(text, nodesMax),
  targets: list(text, nodesMax),
  awareness: measure,
  accusations: count,
  vetoes: count,
  verdicts: list(
    v.object({
      at: instant,
      node: text,
      silentMs: v.exactOptional(measure),
      accusers: list(text, 64),
      hasWitness: v.exactOptional(v.boolean()),
    }),
    1_024,
  ),
});

export const speakerStateSchema = v.object({
  version: count,
  node: text,
  pod: text,
  build: text,
  startedAt: instant,
  recordOnly: v.boolean(),
  flags: v.optional(v.object({ ignoreExcludeLabel: v.boolean(), loadBalancerClass: text })),
  addresses: v.exactOptional(list(addressRecord, 2 * addressesMax)),
  history: v.exactOptional(list(historyEntry, movesMax)),
  announcements: list(
    v.object({
      address: text,
      services: list(text, servicesMax),
      protocol: v.literal("layer2"),
      interfaces: list(v.object({ name: text, mac: text }), 1_024),
      since: instant,
      gratuitousAt: v.exactOptional(instant),
      requests: count,
      responses: count,
      gratuitous: count,
      phase: v.exactOptional(v.literal("probing")),
      yieldingTo: v.exactOptional(text),
    }),
    addressesMax,
  ),
  routes: list(
    v.object({ prefix: text, services: list(text, servicesMax), peers: list(text, 1_024), since: instant }),
    addressesMax,
  ),
  sessions: list(session, 1_024),
  bfd: v.exactOptional(list(bfdSession, 1_024)),
  members: list(
    v.object({
      node: text,
      address: text,
      state: v.picklist(["alive", "dead", "left"]),
      since: instant,
      lastHeardAt: v.exactOptional(instant),
      by: v.exactOptional(v.picklist(["ring", "memberlist", "pod"])),
      roundTripMs: v.exactOptional(measure),
    }),
    nodesMax,
  ),
  moves: list(move, movesMax),
  gateways: v.exactOptional(list(text, 64)),
  prefixes: v.exactOptional(list(v.object({ interface: text, prefix: text }), addressesMax)),
  dhcp: v.exactOptional(list(dhcpReport, addressesMax)),
  readsDhcpIdentity: v.exactOptional(v.boolean()),
  conflicts: v.exactOptional(list(conflict, addressesMax)),
  interfaces: v.exactOptional(interfaces),
  cachedSince: v.exactOptional(instant),
  denials: v.exactOptional(
    list(v.object({ verb: text, resource: text, since: instant, message: text }), 1_024),
  ),
  facts: v.exactOptional(facts),
  ring: v.exactOptional(ring),
  issues: list(v.object({ kind: text, name: text, path: text, code: text, message: text }), issuesMax),
});

/**
 * Reads a speaker's answer to `GET /api/v1/state`. Ignores fields of newer speakers, and moves and history entries
 * whose reason this version does not know. Throws an Error with the first invalid field.
 */
export function parseSpeakerState(json: unknown): SpeakerState {
  const result = v.safeParse(speakerStateSchema, json);
  if (!result.success) {
    const issue = result.issues[0];
    throw new Error(
      `cannot read the speaker's state: ${v.getDotPath(issue) ?? "document"}: ${issue.message}`,
    );
  }
  const { moves, addresses, history, sessions, ...state } = result.output;
  return {
    ...state,
    sessions: sessions.map(withKnownRoutes),
    moves: moves.filter(hasKnownReason),
    ...(addresses && { addresses: addresses.map(withKnownReasons) }),
    ...(history && { history: history.filter(hasKnownReason) }),
  };
}

interface Parsed {
  readonly why: v.InferOutput<typeof reason>;
}

/** An address with unknown reasons is still shown. */
function withKnownReasons(record: v.InferOutput<typeof addressRecord>): AddressRecord {
  if (!record.missingPeers) return withKnownReason<Omit<typeof record, "missingPeers">>(record);
  return { ...withKnownReason(record), missingPeers: record.missingPeers.map(withKnownReason) };
}

function withKnownRoutes({
  routes,
  ...row
}: v.InferOutput<typeof session>): SpeakerState["sessions"][number] {
  const known = routes?.map(({ why, ...group }) => ({
    ...group,
    ...(why && { why: withKnownReason({ why }).why }),
  }));
  return { ...row, ...(known && { routes: known }) };
}

function withKnownReason<Row extends Parsed>(row: Row): Row & { why: Reason } {
  return hasKnownReason(row) ? row : { ...row, why: { code: "state.other", params: {} } };
}

function hasKnownReason<Row extends Parsed>(row: Row): row is Row & { why: Reason } {
  return isReasonCode(row.why.code);
}

function isReasonCode(code: string): code is ReasonCode {
  return Object.hasOwn(reasonTexts, code);
}
