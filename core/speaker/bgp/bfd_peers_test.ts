import { describe, expect, test } from "bun:test";
import type { BfdProfile, BgpPeer } from "#core/config/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import type { BfdSessionSettings, BfdSessionStatus } from "../data_plane.ts";
import { LonePart } from "../testing/mod.ts";
import { wantedSessions } from "./bfd_peers.ts";

const profile: BfdProfile = {
  name: "fast",
  receiveIntervalMs: 50,
  transmitIntervalMs: 60,
  echoIntervalMs: 70,
  detectMultiplier: 4,
  minimumTtl: 250,
  echoMode: true,
  passiveMode: true,
};

const peer: BgpPeer = {
  name: "tor",
  myASN: 64512,
  peerASN: 64513,
  peerAddress: parseAddress("10.99.0.3") ?? expect.unreachable(),
  peerPort: 179,
  nodeSelectors: [],
  bfdProfile: "fast",
  enableGracefulRestart: false,
  ebgpMultiHop: false,
  dualStackAddressFamily: false,
};

function report(change: Partial<BfdSessionStatus> = {}): BfdSessionStatus {
  return {
    key: "10.99.0.3",
    state: "Up",
    remoteState: "Up",
    since: 1,
    localDiscr: 1,
    remoteDiscr: 2,
    counters: { controlIn: 1, controlOut: 2, echoIn: 3, echoOut: 4, up: 5, down: 6, discarded: 7 },
    ...change,
  };
}

function lab(peers: BgpPeer[] = [peer], profiles = [profile]) {
  const part = new LonePart("bfd", {});
  const { actions } = part;
  const bfd = Object.assign(part.instance, {
    setPeers: (peers, bfdProfiles) => part.tick({ peers, config: { bfdProfiles, pools: [] } }),
    setSessions: (sessions) => part.tick({ bgp: { sessions } }),
    update: (sessions) => part.play({ type: "bfd", sessions }),
  });
  bfd.setPeers(peers, profiles);
  return {
    bfd,
    reported: () =>
      actions.flatMap((each) =>
        each.do === "set-bfd-state" ? `${each.address} ${each.vrf} ${each.state}` : [],
      ),
    sent: (): BfdSessionSettings[][] =>
      actions.flatMap((each) => (each.do === "set-bfd-sessions" ? [each.sessions] : [])),
    log: () => actions.filter((each) => each.do === "log"),
  };
}

describe("BfdPeers", () => {
  test("sends the data plane the whole set, and again only when it differs", () => {
    const { bfd, sent } = lab();
    bfd.setSessions([]);
    bfd.setPeers([peer], [profile]);
    expect(sent()).toHaveLength(1);
    bfd.setPeers([peer], [{ ...profile, transmitIntervalMs: 70 }]);
    expect(sent().at(-1)).toMatchObject([{ key: "10.99.0.3", transmitIntervalMs: 70 }]);
    bfd.setPeers([{ ...peer, name: "other" }], []);
    expect(sent().at(-1)).toEqual([]);
  });

  test("sends nothing where no peer is watched", () => {
    const { bfdProfile: _, ...plain } = peer;
    expect(lab([plain]).sent()).toEqual([]);
  });

  test.each([
    ["up", { state: "Up" }],
    ["down", { state: "Down", remoteState: "Down" }],
    ["down", { state: "Init", remoteState: "Down" }],
    ["adminDown", { state: "Down", remoteState: "AdminDown" }],
  ] as [string, Partial<BfdSessionStatus>][])("reports %s to BGP for %p", (state, change) => {
    const { bfd, reported } = lab();
    bfd.update([report(change)]);
    expect(reported()).toEqual([`10.99.0.3  ${state}`]);
  });

  test("reports only changes to BGP, and repeats the state for new sessions", () => {
    const { bfd, reported, log } = lab();
    for (const localDiscr of [1, 1, 1]) bfd.update([report({ localDiscr })]);
    expect(reported()).toHaveLength(1);
    expect(log()).toHaveLength(1);
    bfd.setSessions([]);
    expect(reported()).toEqual(["10.99.0.3  up", "10.99.0.3  up"]);
  });

  test("a session that restarts on another path is no failure", () => {
    const { bfd, reported } = lab();
    bfd.update([report()]);
    bfd.setPeers([{ ...peer, ebgpMultiHop: true }], [profile]);
    expect(reported()).toEqual(["10.99.0.3  up", "10.99.0.3  adminDown"]);
    expect(bfd.list()).toEqual([]);
  });

  test("lists the reports of wanted sessions", () => {
    const { bfd } = lab();
    expect(bfd.list()).toEqual([]);
    bfd.update([report(), report({ key: "10.99.0.4" })]);
    const { key: _, ...shown } = report();
    expect(bfd.list()).toEqual([
      { ...shown, peers: ["tor"], address: "10.99.0.3", vrf: "", isMultihop: false },
    ]);
    bfd.setPeers([], [profile]);
    expect(bfd.list()).toEqual([]);
  });
});

function address(text: string) {
  return parseAddress(text) ?? expect.unreachable();
}

function wanted(...changes: Partial<BgpPeer>[]) {
  return wantedSessions(
    changes.map((change) => ({ ...peer, ...change })),
    [profile],
    {
      addressOf: (name) => ({ known: "fe80::1%eth1", unknown: "eth1" })[name],
      isConnected: ({ family }) => family === "ipv4",
    },
  );
}

describe("wantedSessions()", () => {
  test("uses all fields of the profile", () => {
    expect(wanted({})).toEqual([
      {
        peers: ["tor"],
        settings: {
          key: "10.99.0.3",
          address: "10.99.0.3",
          isMultihop: false,
          transmitIntervalMs: 60,
          receiveIntervalMs: 50,
          detectMultiplier: 4,
          minimumTtl: 250,
          passiveMode: true,
          echoMode: true,
          echoIntervalMs: 70,
        },
      },
    ]);
  });

  test.each([
    ["no profile is named", { bfdProfile: "" }],
    ["the profile is not there", { bfdProfile: "slow" }],
  ])("watches no peer if %s", (_, change) => {
    expect(wanted(change)).toEqual([]);
  });

  test.each([
    ["eBGP on a link", {}, false],
    ["eBGP over several hops", { ebgpMultiHop: true }, true],
    ["eBGP on a link with TTL security", { isTtlSecured: true }, true],
    ["iBGP on a link with TTL security", { isTtlSecured: true, peerASN: 64512 }, false],
    ["iBGP on a link", { peerASN: 64512 }, false],
    ["iBGP to another network", { peerASN: 64512, peerAddress: address("2001:db8::1") }, true],
    [
      "internal by dynamicASN, to another network",
      { dynamicASN: "internal", peerAddress: address("2001:db8::1") },
      true,
    ],
    ["iBGP by localASN, to another network", { localASN: 64513, peerAddress: address("2001:db8::1") }, true],
    ["eBGP to another network", { peerAddress: address("2001:db8::1") }, false],
  ] as [string, Partial<BgpPeer>, boolean][])("%s", (_, change, isMultihop) => {
    expect(wanted(change)[0]?.settings.isMultihop).toBe(isMultihop);
  });

  test("passes on source address and VRF", () => {
    expect(wanted({ sourceAddress: address("10.99.0.8"), vrf: "red" })[0]?.settings).toMatchObject({
      key: "10.99.0.3 in red",
      localAddress: "10.99.0.8",
      vrf: "red",
    });
  });

  test("an unnumbered peer is watched once its address is known", () => {
    const { peerAddress: _, ...unnumbered } = { ...peer, interface: "eth1" };
    const of = (name: string) =>
      wantedSessions([{ ...unnumbered, name }], [profile], {
        addressOf: (peer) => ({ known: "fe80::1%eth1", unknown: "eth1" })[peer],
        isConnected: () => false,
      });
    expect(of("unknown")).toEqual([]);
    expect(of("known")[0]?.settings).toMatchObject({
      key: "fe80::1%eth1",
      address: "fe80::1",
      interface: "eth1",
      isMultihop: false,
    });
  });

  test("peers with one address share a session, but not across VRFs", () => {
    const sessions = wanted({}, { name: "tor2", peerPort: 1179 }, { name: "tor3", vrf: "red" });
    expect(sessions.map(({ peers }) => peers)).toEqual([["tor", "tor2"], ["tor3"]]);
  });
});

describe("a full link", () => {
  function sessionWith(values: object, settings: object = { netAdmin: {} }) {
    const part = new LonePart("bfd", { settings });
    part.tick({ peers: [peer], config: { bfdProfiles: [profile], pools: [] }, ...values });
    return part.actions.at(-1).sessions[0];
  }

  test("makes the router wait for 6 s if it loses what the node sends", () => {
    expect(sessionWith({}).detectMultiplier).toBe(4);
    expect(sessionWith({ isSendingOverloaded: true }).detectMultiplier).toBe(100);
  });

  test("does not prolong a session in safe mode", () => {
    expect(sessionWith({ isSafeMode: true }).outlastsFullLink).toBe(false);
  });

  test("does not prolong a session without NET_ADMIN", () => {
    expect(sessionWith({ isSendingOverloaded: true }, {})).toMatchObject({
      outlastsFullLink: false,
      detectMultiplier: 4,
    });
  });

  test("does not prolong the session with a router to which the node sends traffic", () => {
    const config = { bfdProfiles: [profile], pools: [{ policy: { returnVia: "peer" } }] };
    const sessions = [{}, { peers: [{ ...peer, routeImport: {} }] }, { config }].map((values) =>
      sessionWith(values),
    );
    expect(sessions.map(({ outlastsFullLink }) => outlastsFullLink)).toEqual([true, false, false]);
  });
});
