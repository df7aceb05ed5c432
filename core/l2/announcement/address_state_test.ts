import { describe, expect, test } from "bun:test";
import type { AddressArrival } from "#core/cluster/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import { momentOf, testEpochMs } from "#core/time/testing/mod.ts";
import {
  type Layer2Action,
  type Layer2Address,
  type Layer2Event,
  type NodeInterface,
  type NodeSituation,
  nextDeadline,
  transition,
} from "./address_state.ts";

const address = "192.0.2.1";
const mac = "02:00:00:00:00:01";
const eth0: NodeInterface = { name: "eth0", mac, families: ["ipv4", "ipv6"], faults: {} };
const eth1: NodeInterface = { name: "eth1", mac: "02:00:00:00:01:01", families: ["ipv4"], faults: {} };
const situation: NodeSituation = {
  ...{ node: "node1", now: momentOf(1_000), interfaces: [eth0], isRecordOnly: false },
  speakerMacs: new Set(),
  gateways: [],
};

const elected = {
  type: "elected",
  services: ["shop/web"],
  allowed: [],
  needsProbe: false,
} as const satisfies Layer2Event;
const lostElection = {
  type: "lost-election",
  why: reason("move.preferred", { to: "node2" }),
  to: "node2",
  canTake: true,
  isUnwanted: false,
} as const satisfies Layer2Event;
const sent = {
  type: "sent",
  on: [{ name: "eth0", mac }],
  at: testEpochMs + 1_000,
} as const satisfies Layer2Event;
const taken = { type: "taken", services: ["shop/web"], allowed: [], loss: 3 } as const satisfies Layer2Event;
const rival = (phase: "probe" | "owned") =>
  ({
    type: "conflict",
    conflict: { mac: "02:00:00:00:00:99", ownMac: mac, interface: "eth0", phase },
    at: testEpochMs + 1_000,
  }) as const satisfies Layer2Event;
const blocked = reason("announce.no-endpoints");
const { to: _, ...nobody } = { ...lostElection, why: blocked, canTake: false };

/** Applies events one after another. */
function play(events: readonly Layer2Event[], at: Partial<NodeSituation> = {}, from?: Layer2Address) {
  let record = from;
  const actions: Layer2Action[] = [];
  for (const event of events) {
    const [next, done] = transition({ address, family: "ipv4", record }, event, { ...situation, ...at });
    record = next;
    actions.push(...done);
  }
  return {
    record,
    actions,
    state: record?.state ?? "nothing",
    changes: changes(actions),
    orders: orders(actions),
  };
}

const changes = (actions: readonly Layer2Action[]) =>
  actions.flatMap((action) => (action.do === "record" ? action.change : []));
const orders = (actions: readonly Layer2Action[]) =>
  actions.flatMap((action) => (action.do === "record" ? [] : action.do));

/** The events that lead to each state. */
const states = {
  nothing: [],
  pending: [elected],
  probing: [{ ...elected, needsProbe: true }],
  announced: [elected, sent],
  "handing-over": [elected, sent, lostElection],
  "blocked by a missing interface": [{ ...elected, allowed: ["eth7"] }],
  "blocked by another host": [{ ...elected, needsProbe: true }, rival("probe")],
  withdrawn: [elected, sent, nobody],
  "taken over before the election": [taken, sent],
} as const satisfies Record<string, readonly Layer2Event[]>;

const events = {
  elected,
  "lost election, the next one can take it": lostElection,
  "lost election, the next one cannot": { ...lostElection, canTake: false },
  "lost election, there is nobody": nobody,
  "taken over": taken,
  "decided without the loss": { type: "decided", loss: 2 },
  "decided with the loss": { type: "decided", loss: 3 },
  sent,
  "released to the next one": { type: "released", to: "node2" },
  "released to another": { type: "released", to: "node3" },
  "conflict while probing": rival("probe"),
  "conflict while announced": rival("owned"),
  recheck: { type: "recheck" },
} as const satisfies Record<string, Layer2Event>;

describe("an address at layer 2: every state and every event", () => {
  type State = keyof typeof states;
  type Row = Partial<Record<keyof typeof events, string>>;
  /** The next state for each event; without an entry the state stays. Orders to the data plane follow the state. */
  const expected: Readonly<Record<State, Row>> = {
    nothing: { elected: "pending answer", "taken over": "pending" },
    pending: {
      "lost election, the next one can take it": "handing-over hand-over",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
      sent: "announced",
      "conflict while probing": "blocked",
    },
    probing: {
      "lost election, the next one can take it": "handing-over hand-over",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
      sent: "announced",
      "conflict while probing": "blocked",
    },
    announced: {
      "lost election, the next one can take it": "handing-over hand-over",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
    },
    "handing-over": {
      elected: "announced answer",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
      "taken over": "pending",
      "released to the next one": "withdrawn stop",
    },
    "blocked by a missing interface": {
      elected: "pending answer",
      "lost election, the next one can take it": "withdrawn stop",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
    },
    "blocked by another host": {
      "lost election, the next one can take it": "withdrawn stop",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
      sent: "announced",
      // The same host, seen after this node's own frames.
      "conflict while announced": "probing",
    },
    withdrawn: { elected: "pending answer", "taken over": "pending" },
    "taken over before the election": {
      elected: "announced answer",
      "lost election, the next one can take it": "handing-over hand-over",
      "lost election, the next one cannot": "withdrawn stop",
      "lost election, there is nobody": "withdrawn stop",
      "decided with the loss": "nothing",
    },
  };
  for (const [state, before] of Object.entries(states)) {
    for (const [name, event] of Object.entries(events)) {
      test(`${state}: ${name}`, () => {
        const { record, state: was } = play(before);
        const { state: now, orders } = play([event], {}, record);
        const wanted = expected[state as State][name as keyof typeof events];
        expect([now, ...orders].join(" ")).toBe(wanted ?? was);
      });
    }
  }
});

describe("an address at layer 2", () => {
  const arrival: AddressArrival = {
    kind: "moved",
    from: "node2",
    why: reason("move.node-lost", { from: "node2" }),
    startedAt: momentOf(400),
  };

  test("is announced only when a frame went out, and a takeover is timed until then", () => {
    const before = play([{ ...elected, arrival }]);
    expect([before.state, before.changes]).toEqual(["pending", []]);
    const after = play(
      [
        { ...sent, at: testEpochMs + 1_012 },
        { ...sent, at: testEpochMs + 2_100 },
      ],
      {},
      before.record,
    );
    const { startedAt: _, ...how } = arrival;
    const change = {
      ...how,
      protocol: "layer2",
      at: testEpochMs + 1_012,
      address,
      services: ["shop/web"],
      to: "node1",
      tookMs: 612,
    } as const;
    expect(after.changes).toEqual([change]);
  });

  test("a takeover by the data plane is reported once the election agrees, with the time of its first frame", () => {
    const before = play([taken, { ...sent, at: testEpochMs + 950 }]);
    expect([before.state, before.changes]).toEqual(["announced", []]);
    expect(play([{ ...elected, arrival }], {}, before.record).changes).toMatchObject([
      { at: testEpochMs + 950, tookMs: 550 },
    ]);
  });

  test("a backup that took over answers until the elected node does", () => {
    expect(play([taken, sent, lostElection, { type: "decided", loss: 3 }]).state).toBe("handing-over");
  });

  test("a host that turns out to be a speaker during a handover is no conflict afterwards", () => {
    const { record } = play([elected, sent, rival("owned"), lostElection]);
    expect(record?.conflicts).toHaveLength(1);
    const speakerMacs = new Set([rival("owned").conflict.mac]);
    expect(play([{ type: "recheck" }, elected], { speakerMacs }, record).record?.conflicts).toEqual([]);
  });

  test("a handover that the next node has not taken is no move", () => {
    const { record } = play(states["handing-over"]);
    const { changes } = play([{ type: "released", to: "node2", hasFailed: true }], {}, record);
    expect(changes).toMatchObject([{ kind: "withdrawn", from: "node1", to: undefined }]);
  });

  test("a planned move is reported by the old announcer when the new one answers", () => {
    const before = play(states["handing-over"]);
    expect(before.changes).toEqual([]);
    const { changes, record } = play([{ type: "released", to: "node2" }], {}, before.record);
    expect(changes).toEqual([
      {
        kind: "moved",
        protocol: "layer2",
        at: testEpochMs + 1_000,
        address,
        services: ["shop/web"],
        from: "node1",
        to: "node2",
        why: lostElection.why,
      },
    ]);
    expect(record).toMatchObject({ to: "node2", why: lostElection.why });
  });

  test("with no candidate left it is lost, with no Service left it is withdrawn", () => {
    expect(play([elected, sent, nobody]).changes).toMatchObject([
      { kind: "lost", from: "node1", why: blocked },
    ]);
    expect(play([elected, sent, { ...nobody, isUnwanted: true }]).changes).toMatchObject([
      { kind: "withdrawn" },
    ]);
    // An address that was never announced is not lost.
    expect(play([elected, nobody]).changes).toEqual([]);
  });

  test("without its interface it is blocked, and lost unless another node takes it; with the interface it returns", () => {
    const { record } = play(states.announced);
    const recheck = [{ type: "recheck" }] as const;
    const gone = play(recheck, { interfaces: [] }, record);
    expect([gone.state, gone.changes, gone.record?.why.code]).toEqual(["blocked", [], "state.no-interface"]);
    expect(gone.record && nextDeadline(gone.record)).toBe(3_000);
    const lost = play(recheck, { interfaces: [], now: momentOf(3_000) }, gone.record);
    expect(lost.changes).toMatchObject([{ kind: "lost", at: testEpochMs + 1_000, from: "node1" }]);
    expect(play(recheck, { interfaces: [], now: momentOf(9_000) }, lost.record).changes).toEqual([]);
    const again = play(recheck, { now: momentOf(60_000) }, lost.record);
    expect([again.state, again.changes]).toEqual(["pending", []]);
    const back = play([{ ...sent, at: testEpochMs + 60_010 }], { now: momentOf(60_010) }, again.record);
    expect([back.state, back.changes]).toMatchObject(["announced", [{ kind: "returned", tookMs: 59_010 }]]);
  });

  test("names the allowed and the existing interfaces", () => {
    const { record } = play(states.announced, { interfaces: [eth0, eth1] });
    const other = play([{ ...elected, allowed: ["ens18"] }], { interfaces: [eth0, eth1] }, record);
    expect(other.record?.why).toEqual(
      reason("state.no-such-interface", { node: "node1", wanted: "ens18", present: "eth0, eth1" }),
    );
    expect(other.state).toBe("blocked");
  });

  test("IPv6 needs an interface that can carry it", () => {
    const v6 = { address: "2001:db8::1", family: "ipv6", record: undefined } as const;
    const [record] = transition(v6, elected, { ...situation, interfaces: [eth1] });
    expect(record).toMatchObject({ state: "blocked", why: { code: "state.no-interface" } });
  });

  test("a new MAC on the interface needs new frames", () => {
    const { record } = play(states.announced);
    const interfaces = [{ ...eth0, mac: "02:00:00:00:00:77" }];
    expect(play([{ type: "recheck" }], { interfaces }, record).state).toBe("pending");
  });

  test("the self-check matters only if it finds faults on every interface of the address", () => {
    const faulty = { ...eth0, faults: { ipv4: "its socket has another filter" } };
    const both = play([elected, { ...sent, on: [eth0, eth1] }], { interfaces: [faulty, eth1] });
    expect(both.state).toBe("announced");
    const one = play([{ type: "recheck" }], { interfaces: [faulty] }, play(states.announced).record);
    expect([one.state, one.record?.why.params.fault]).toEqual(["blocked", "its socket has another filter"]);
  });

  test("a conflict is reported once, and is over when the other host is silent", () => {
    const { record, changes, state } = play([elected, sent, rival("owned"), rival("owned")]);
    expect([state, changes.map(({ kind }) => kind)]).toEqual(["announced", ["conflict"]]);
    expect(record?.conflicts).toMatchObject([
      { address, mac: "02:00:00:00:00:99", since: testEpochMs + 1_000 },
    ]);
    expect(record && nextDeadline(record)).toBe(301_000);
    expect(play([{ type: "recheck" }], { now: momentOf(301_000) }, record).record?.conflicts).toEqual([]);
  });

  test("another speaker that answers too is no conflict, even if it is recognized only later", () => {
    const speakerMacs = new Set(["02:00:00:00:00:99"]);
    expect(play([elected, sent, rival("owned")], { speakerMacs }).changes).toEqual([]);
    const { record } = play([elected, sent, rival("owned")]);
    expect(play([{ type: "recheck" }], { speakerMacs }, record).record?.conflicts).toEqual([]);
  });

  test("names the node that keeps answering its probes, until the address is announced", () => {
    const speakerMacs = new Set(["02:00:00:00:00:99"]);
    const { record } = play([{ ...elected, needsProbe: true }, rival("probe")], { speakerMacs });
    expect(record?.why.code).toBe("state.probing");
    const later = { speakerMacs, now: momentOf(6_000) };
    const answered = play([rival("probe"), { type: "recheck" }], later, record);
    expect(answered.record?.why).toEqual(
      reason("state.node-answers", { node: "node1", address, mac: "02:00:00:00:00:99" }),
    );
    expect(play([sent], later, answered.record).record?.why.code).toBe("state.announced");
  });

  test("is forgotten 15 s after it was withdrawn", () => {
    const { record } = play(states.withdrawn);
    expect(play([{ type: "recheck" }], { now: momentOf(15_999) }, record).state).toBe("withdrawn");
    expect(play([{ type: "recheck" }], { now: momentOf(16_000) }, record).state).toBe("nothing");
  });

  test("counts as announced once decided, if announcements are only recorded", () => {
    const { state, record } = play([elected], { isRecordOnly: true });
    expect([state, record?.why.code]).toEqual(["announced", "state.recorded"]);
  });
});

describe("what the record tells an admin", () => {
  const first: AddressArrival = { kind: "started", why: reason("move.first") };
  const broken = { interfaces: [{ ...eth0, faults: { ipv4: "no answer" } }] };
  const recheck = { type: "recheck" } as const;

  test.each([{}, { interfaces: [] }, broken, { isRecordOnly: true }])(
    "each reason has all its values: %j",
    (at) => {
      for (const events of Object.values(states)) {
        const { record, changes } = play(events, at);
        for (const { why } of [...changes, ...(record ? [record] : [])])
          expect(reasonText(why)).not.toMatch(/\{\w+\}/);
        for (const { protocol } of changes) expect(protocol).toBe("layer2");
      }
    },
  );

  test("`since` is the start of the state", () => {
    const { record } = play(states.pending);
    expect(
      [recheck, sent].map((event) => play([event], { now: momentOf(5_000) }, record).record?.since.steadyMs),
    ).toEqual([1_000, 5_000]);
  });

  test("a record without a handover names the next announcer, and leaves nothing behind", () => {
    const { record, changes } = play([elected, sent, rival("owned"), { ...lostElection, canTake: false }]);
    expect(record).toMatchObject({
      state: "withdrawn",
      to: "node2",
      sentOn: [],
      conflicts: [],
      needsProbe: false,
    });
    expect(changes.at(-1)).toMatchObject({ kind: "withdrawn", to: undefined });
    expect(play([{ type: "released", to: "node2" }], {}, record).actions).toEqual([]);
  });

  test("an arrival is reported once, and without a duration if its start is unknown", () => {
    const arriving = { ...elected, arrival: first };
    expect(play([arriving, sent, arriving], { now: momentOf(1_500) }).changes).toEqual([
      { ...first, protocol: "layer2", address, services: ["shop/web"], to: "node1", at: sent.at },
    ]);
  });

  test("an address that the self-check lost is not lost twice, and returns without a new frame", () => {
    const { record } = play(
      [recheck],
      { ...broken, now: momentOf(3_000) },
      play(states.announced, broken).record,
    );
    expect(play([nobody], broken, record).changes).toEqual([]);
    expect(play([{ ...nobody, isUnwanted: true }], broken, record).changes).toMatchObject([
      { kind: "withdrawn" },
    ]);
    expect(play([recheck], { now: momentOf(9_000) }, record).changes).toMatchObject([
      { kind: "returned", at: testEpochMs + 9_000, tookMs: 8_000, why: reason("move.back", { to: "node1" }) },
    ]);
  });

  test("the first frame ends a conflict of the probes, but not a later one", () => {
    const left = (phase: "probe" | "owned") => play([elected, rival(phase), sent]).record?.conflicts.length;
    expect([left("probe"), left("owned")]).toEqual([0, 1]);
  });

  test("16 hosts in conflict are remembered and reported, and no more", () => {
    const event = rival("owned");
    const hosts = Array.from({ length: 17 }, (_, index) => ({
      ...event,
      conflict: { ...event.conflict, mac: `02:00:00:00:09:${10 + index}` },
    }));
    const { record, changes } = play([elected, sent, ...hosts]);
    expect([record?.conflicts.length, changes.length]).toEqual([16, 16]);
  });

  test("an address is probed for again when the data plane starts over", () => {
    expect(play([elected, sent, { ...sent, on: [] }]).state).toBe("probing");
  });
});

test.each([
  [["eth0", "eth1"], []],
  [["eth0", "eth2"], ["answer"]],
  [["eth0", "eth1", "eth2"], ["answer"]],
])("changing the interfaces from eth0 and eth1 to %j gives the orders %j", (allowed, expected) => {
  const { record } = play([{ ...elected, allowed: ["eth0", "eth1"] }, sent]);
  expect<string[]>(play([{ ...elected, allowed }], {}, record).orders).toEqual([...expected]);
});
