import { describe, expect, test } from "bun:test";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { parseSpeakerState } from "./speaker_state.ts";

const state: SpeakerState = {
  version: 7,
  node: "node1",
  pod: "speaker-abc",
  build: "0.1.0",
  startedAt: 1_000,
  recordOnly: false,
  announcements: [
    {
      address: "192.168.1.240",
      services: ["default/web"],
      protocol: "layer2",
      interfaces: [{ name: "eth0", mac: "02:00:00:00:00:01" }],
      since: 2_000,
      requests: 3,
      responses: 2,
      gratuitous: 1,
    },
  ],
  routes: [{ prefix: "192.168.1.240/32", services: ["default/web"], peers: ["router"], since: 2_000 }],
  sessions: [
    {
      peer: "router",
      address: "192.168.1.1",
      port: 179,
      myASN: 64_512,
      peerASN: 64_513,
      state: "Established",
      since: 2_000,
      prefixesSent: 1,
      prefixesReceived: 0,
      flaps: 0,
      capabilities: [],
    },
  ],
  members: [{ node: "node2", address: "192.168.1.12", state: "alive", since: 2_000 }],
  moves: [{ at: 3_000, address: "192.168.1.240", to: "node1", why: reason("move.first") }],
  issues: [],
};

describe("parseSpeakerState()", () => {
  test("reads the JSON that a speaker sends", () => {
    expect(parseSpeakerState(JSON.parse(JSON.stringify(state)))).toEqual(state);
  });

  test("reads the state of addresses and the history", () => {
    const full: SpeakerState = {
      ...state,
      addresses: [
        {
          address: "192.168.1.240",
          protocol: "layer2",
          services: ["default/web"],
          state: "announced",
          why: reason("state.announced", { node: "node1", interfaces: "eth0" }),
          since: 2_000,
          interfaces: ["eth0"],
        },
        {
          address: "192.168.1.240/32",
          protocol: "bgp",
          services: ["default/web"],
          state: "pending",
          why: reason("bgp.session-down", { peer: "tor" }),
          since: 2_000,
          peers: [],
          missingPeers: [{ peer: "tor", why: reason("bgp.session-down", { peer: "tor" }) }],
        },
      ],
      history: [
        {
          id: 1,
          kind: "moved",
          protocol: "layer2",
          at: 3_000,
          startedAt: 2_900,
          from: "node3",
          to: "node1",
          why: reason("move.node-lost", { from: "node3" }),
          tookMs: 600,
          count: 2,
          addresses: ["192.168.1.240", "192.168.1.241"],
        },
      ],
    };
    expect(parseSpeakerState(JSON.parse(JSON.stringify(full)))).toEqual(full);
  });

  test("reads the routes of each BGP peer", () => {
    const why = reason("bgp.session-down", { peer: "router" });
    const group = { family: "ipv4", nextHops: [], communities: ["64500:100"], count: 1 } as const;
    const routes = [
      {
        ...group,
        communities: [...group.communities],
        nextHops: [],
        state: "down",
        why,
        prefixes: ["192.0.2.1/32"],
      },
    ] as const;
    const full = { ...state, sessions: state.sessions.map((one) => ({ ...one, downSince: 1, routes })) };
    expect(parseSpeakerState(JSON.parse(JSON.stringify(full)))).toEqual(full as never);
  });

  test("keeps an address with a state and reason of a newer speaker", () => {
    const later = {
      address: "192.168.1.240",
      protocol: "layer2",
      services: [],
      state: "resting",
      why: { code: "state.resting", params: {} },
      since: 1,
    };
    const { addresses } = parseSpeakerState({ ...state, addresses: [later], history: [] });
    expect(addresses).toEqual([{ ...later, state: "pending", why: reason("state.other") }] as never);
  });

  test("reads conflicts, interfaces, the speaker's facts and the ring", () => {
    const full: SpeakerState = {
      ...state,
      announcements: state.announcements.map((one) => ({ ...one, phase: "probing", yieldingTo: "node2" })),
      members: state.members.map((one) => ({ ...one, by: "ring", roundTripMs: 0.4 })),
      conflicts: [
        {
          address: "192.168.1.240",
          mac: "02:00:00:00:00:99",
          ownMac: "02:00:00:00:00:01",
          interface: "eth0",
          phase: "probe",
          since: 1_000,
          lastAt: 2_000,
        },
      ],
      interfaces: [
        { name: "eth1", mac: "", isUsable: false, unusable: "no-carrier", addresses: ["192.168.1.11/24"] },
      ],
      facts: {
        interfaces: [{ name: "eth0", connected: ["192.168.1.0/24"] }],
        isTruncated: false,
        stableSince: 1_000,
        flaps: 1,
        isAnswering: true,
      },
      ring: {
        port: 7_947,
        isBlocked: false,
        watchers: ["node2"],
        targets: ["node3"],
        awareness: 0,
        accusations: 1,
        vetoes: 2,
        verdicts: [{ at: 3_000, node: "node3", silentMs: 601.5, accusers: ["node2"], hasWitness: true }],
      },
    };
    expect(parseSpeakerState(JSON.parse(JSON.stringify(full)))).toEqual(full);
  });

  test("ignores unknown fields, and moves with a reason of a newer version", () => {
    const newer = {
      ...state,
      colour: "green",
      moves: [
        ...state.moves,
        { at: 4_000, address: "192.168.1.241", why: { code: "move.moon-phase", params: {} } },
      ],
    };
    expect(parseSpeakerState(newer)).toEqual(state);
  });

  test.each([
    ["no object", null, "document"],
    ["a version that is text", { ...state, version: "7" }, "version"],
    ["a negative version", { ...state, version: -1 }, "version"],
    [
      "a state RFC 4271 has not",
      { ...state, sessions: [{ ...state.sessions[0], state: "Up" }] },
      "sessions.0.state",
    ],
    ["a name beyond all bounds", { ...state, node: "n".repeat(5_000) }, "node"],
    ["a time that no page can show", { ...state, startedAt: 2 ** 53 }, "startedAt"],
    ["a field that is missing", { ...state, members: undefined }, "members"],
  ])("refuses %s and names the field", (_, json, place) => {
    expect(() => parseSpeakerState(json)).toThrow(`cannot read the speaker's state: ${place}`);
  });

  test("replaces half a character, and keeps the state", () => {
    expect(parseSpeakerState({ ...state, node: "a\ud800" }).node).toBe("a\ufffd");
  });
});
