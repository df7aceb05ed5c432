import { afterEach, beforeEach, describe, expect, jest, test } from "bun:test";
import { capabilityValues, encodeCapability, ipv4Unicast, ipv6Unicast } from "#core/bgp/mod.ts";
import { address } from "#core/ipam/testing/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { FakeRouter } from "./testing/fake_router.ts";
import {
  keepsRoutes,
  pass,
  peer,
  prefix,
  prefix6,
  routes,
  speakerFor,
  words,
} from "./testing/virtual_time.ts";

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

describe("BgpSpeaker", () => {
  test("establishes, announces, sends differences, and shows it in the console", async () => {
    const router = new FakeRouter(64513, 30);
    let changes = 0;
    const { speaker, log } = speakerFor(router, () => changes++);
    speaker.setPeers([peer("tor")]);
    speaker.setRoutes("tor", routes(3));
    await settle();
    expect(router.last.table.size).toBe(3);
    speaker.changeRoutes("tor", {
      announce: [{ prefix: prefix(9), communities: [] }],
      withdraw: [prefix(0)],
    });
    await settle();
    expect(words(router.last.received)).toEqual([
      'OPEN AS 64512, hold time 90 s, identifier 10.99.0.8, capabilities: ipv4-unicast, route refresh, extended message, 4-octet AS, enhanced route refresh, host name "node1"',
      "KEEPALIVE",
      "UPDATE announces 10.0.0.0/32, 10.0.0.1/32, 10.0.0.2/32; ORIGIN IGP; AS_PATH 64512; NEXT_HOP 10.99.0.8",
      "UPDATE End-of-RIB ipv4-unicast",
      "UPDATE announces 10.0.0.9/32; ORIGIN IGP; AS_PATH 64512; NEXT_HOP 10.99.0.8",
      "UPDATE withdraws 10.0.0.0/32",
    ]);
    await pass(5_000);
    expect(speaker.sessions()).toEqual([
      {
        peer: "tor",
        address: "10.99.0.3",
        port: 179,
        myASN: 64512,
        peerASN: 64513,
        state: "Established",
        since: expect.any(Number),
        period: expect.any(Number),
        uptimeMs: 5_000,
        holdTimeMs: 30_000,
        keepaliveTimeMs: 10_000,
        prefixesSent: 3,
        prefixesReceived: 0,
        flaps: 0,
        capabilities: ["ipv4-unicast", "route refresh", "4-octet AS"],
        families: [{ family: "ipv4", sent: 3, received: 0 }],
        peerID: 0x0a_63_00_03,
        routedFamilies: ["ipv4"],
        pending: 0,
        messages: {
          sent: { opens: 1, updates: 4, notifications: 0, keepalives: 1, routeRefreshes: 0 },
          received: { opens: 1, updates: 0, notifications: 0, keepalives: 1, routeRefreshes: 0 },
        },
        log: expect.any(Array),
      },
    ]);
    expect(
      speaker
        .sessions()[0]
        ?.log?.map(({ direction, text }) => `${direction} ${text}`)
        .at(-1),
    ).toBe("sent UPDATE withdraws 10.0.0.0/32");
    expect(speaker.metrics()[0]).toMatchObject({
      isUp: true,
      sent: { opens: 1, updates: 4, keepalives: 1, notifications: 0 },
      received: { opens: 1, keepalives: 1 },
      prefixesAnnounced: 3,
      prefixesPending: 0,
    });
    expect(log).toEqual(["tor (10.99.0.3): session established with AS 64513, hold time 30 s"]);
    expect(changes).toBeGreaterThan(0);
    expect(speaker.sessions()[0]?.log).toHaveLength(6);
  });

  test("gives IPv6 routes a new next hop when the node's address changes, and keeps one that remains", async () => {
    const router = new FakeRouter(64513);
    router.capabilities = [ipv4Unicast, ipv6Unicast].map((value) => ({ name: "Multiprotocol", value }));
    const [ipv4 = address("10.99.0.8")] = router.speakerAddresses;
    router.speakerAddresses = [ipv4];
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor", { dualStackAddressFamily: true })]);
    speaker.setRoutes("tor", [...routes(1), { prefix: prefix6(1), communities: [] }]);
    await settle();
    expect(speaker.progress("tor", prefix6(1))?.why?.code).toBe("bgp.no-next-hop");
    expect(speaker.sessions()[0]?.lastError?.text).toContain("IPv6 routes are not announced to this peer");
    const hopAfter = async (...texts: string[]) => {
      const before = router.last.received.length;
      router.speakerAddresses = [ipv4, ...texts.map(address)];
      await pass(1_000);
      const sent = words(router.last.received.slice(before));
      return sent.map((text) => text.replace(/^.*MP_REACH_NLRI.*next hop (\S+).*$/, "$1"));
    };
    expect(await hopAfter("fd99::8")).toEqual(["fd99::8"]);
    expect(speaker.sessions()[0]?.lastError).toBeUndefined();
    expect(await hopAfter("fd99::1", "fd99::8")).toEqual([]);
    expect(await hopAfter("fd99::1")).toEqual(["fd99::1"]);
    expect(router.connections.length).toBe(1);
  });

  test("lists a peer's routes: sent, withheld and why, with the attributes that this peer gets", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    const community = { kind: "standard", value: 64512 * 65536 + 7 } as const;
    speaker.setRoutes("tor", [
      ...routes(1_500),
      { prefix: prefix(9_999), communities: [community], localPref: 200 },
      { prefix: prefix6(1), communities: [] },
    ]);
    const shown = (): unknown =>
      speaker.sessionsWithRoutes()[0]?.routes?.map(({ prefixes, why, ...group }) => ({
        ...group,
        named: prefixes.length,
        ...(why && { why: why.code }),
      }));
    const many = { family: "ipv4", communities: [], count: 1_500, named: 1_000 } as const;
    const one = { family: "ipv4", communities: ["64512:7"], count: 1, named: 1 } as const;
    const six = { family: "ipv6", nextHops: [], communities: [], count: 1, named: 1 } as const;
    const down = { state: "down", nextHops: [], why: "bgp.session-down" } as const;
    expect(shown()).toEqual([
      { ...many, ...down },
      { ...one, ...down, localPref: 200 },
      { ...six, ...down },
    ]);
    await settle();
    const sent = { state: "sent", nextHops: ["10.99.0.8"] } as const;
    expect(shown()).toEqual([
      { ...many, ...sent },
      { ...one, ...sent },
      { ...six, state: "withheld", why: "bgp.family-not-configured" },
    ]);
  });

  test("measures the downtime of a session over all attempts and settings", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    expect(speaker.sessions()[0]?.downSince).toBeUndefined();
    const lostAt = Date.now();
    router.refuses = "ECONNREFUSED";
    router.last.lose("ECONNRESET");
    await pass(60_000);
    speaker.setPeers([peer("tor", { holdTimeMs: 30_000 })]);
    await pass(60_000);
    const [{ since = 0, downSince } = {}] = speaker.sessions();
    expect(downSince).toBe(lostAt);
    expect(since).toBeGreaterThan(lostAt + 60_000);
  });

  test("folds the OPENs to a router that hangs up on each into one line", async () => {
    const router = new FakeRouter(64513);
    router.isMute = true;
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    for (let attempt = 1; attempt < 5; attempt++) {
      router.last.lose("TCP connection closed by the peer");
      await pass(500);
    }
    expect(router.connections.length).toBe(5);
    const [{ log = [] } = {}] = speaker.sessions();
    expect(log).toEqual([{ at: Date.now(), direction: "sent", text: log[0]?.text ?? "", count: 5 }]);
  });

  test("keeps a session for an hour of keepalives: neither hold timer nor send hold timer ends it", async () => {
    const router = new FakeRouter(64513, 30);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    for (let minute = 0; minute < 60; minute++) {
      for (let part = 0; part < 6; part++) {
        router.last.send({ type: "KEEPALIVE" });
        jest.advanceTimersByTime(10_000);
        await settle();
      }
    }
    expect(router.connections.length).toBe(1);
    expect(speaker.sessions()[0]?.state).toBe("Established");
    expect(router.last.count("KEEPALIVE")).toBeGreaterThan(360);
  });

  test("ends a session whose peer is silent, or takes no data, with the right NOTIFICATION", async () => {
    const router = new FakeRouter(64513, 30);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    await pass(30_100);
    expect(words(router.connections[0]?.received ?? []).at(-1)).toBe("NOTIFICATION Hold Timer Expired");
    expect(speaker.sessions()[0]?.lastError?.text).toBe(
      "NOTIFICATION sent: Hold Timer Expired (neither KEEPALIVE nor UPDATE for 30 s)",
    );
    await pass(1_000);
    const stuck = router.last;
    expect(router.connections.length).toBe(2);
    stuck.stick();
    for (let part = 0; part < 49; part++) {
      stuck.send({ type: "KEEPALIVE" });
      await pass(10_000);
    }
    expect(stuck.isClosed).toBe(true);
    expect(speaker.sessions()[0]?.lastError?.text).toBe(
      "NOTIFICATION sent: Send Hold Timer Expired (the peer takes no data: its TCP window stays closed)",
    );
    expect(speaker.sessions()[0]?.flaps).toBe(2);
  });

  test.each([
    ["a KEEPALIVE", "Established"],
    ["no whole message", "Idle"],
  ])("the hold timer waits for unread data. If that is %s, the session is then %s", async (data, state) => {
    const router = new FakeRouter(64513, 3);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    router.last.isMute = true;
    router.last.hasUnread = true;
    await pass(4_000);
    expect(speaker.sessions()[0]).toMatchObject({ state: "Established", flaps: 0 });
    router.last.isMute = false;
    if (data === "a KEEPALIVE") router.last.send({ type: "KEEPALIVE" });
    router.last.hasUnread = false;
    jest.advanceTimersByTime(10);
    expect(speaker.sessions()[0]?.state).toBe(state);
  });

  test("holds routes back while the peer does not read, and sends only the latest of each afterwards", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    router.last.stick();
    speaker.setRoutes("tor", routes(60_000));
    await settle();
    const { prefixesAnnounced, prefixesPending } = speaker.metrics()[0] ?? expect.unreachable();
    expect(prefixesAnnounced + prefixesPending).toBe(60_000);
    expect(prefixesAnnounced).toBeLessThan(20_000);
    speaker.setRoutes("tor", routes(1_000));
    await settle();
    router.last.unstick();
    await settle();
    expect(router.last.table.size).toBe(1_000);
    expect(speaker.metrics()[0]?.prefixesPending).toBe(0);
  });

  test("restarts only the changed peer; routes survive, and a removed peer gets a NOTIFICATION", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("a"), peer("b"), peer("c")]);
    for (const name of ["a", "b", "c"]) speaker.setRoutes(name, routes(2));
    await settle();
    const [a, b, c] = router.connections;
    speaker.setPeers([peer("b", { holdTimeMs: 30_000 }), peer("a")]);
    await settle();
    expect([a?.isClosed, b?.isClosed, c?.isClosed]).toEqual([false, true, true]);
    expect(words(b?.received ?? []).at(-1)).toBe("NOTIFICATION Cease, Other Configuration Change");
    expect(words(c?.received ?? []).at(-1)).toBe("NOTIFICATION Cease, Peer De-configured");
    expect(speaker.sessions().map(({ peer: name, state }) => `${name} ${state}`)).toEqual([
      "b Established",
      "a Established",
    ]);
    expect(router.last.table.size).toBe(2);
    expect(router.connections.length).toBe(4);
    expect(() => speaker.setRoutes("c", [])).toThrow('Cannot use BGP peer "c": setPeers() did not name it');
  });

  test("carries the family of the peer's address, and both where it is asked to", async () => {
    const router = new FakeRouter(64513);
    router.capabilities = [ipv4Unicast, ipv6Unicast].map((value) => ({ name: "Multiprotocol", value }));
    const { speaker } = speakerFor(router);
    const both = [...routes(2), { prefix: prefix6(1), communities: [] }];
    speaker.setPeers([peer("tor")]);
    speaker.setRoutes("tor", both);
    await settle();
    expect([...router.last.table]).toEqual(["10.0.0.0/32", "10.0.0.1/32"]);
    speaker.setPeers([peer("tor", { dualStackAddressFamily: true })]);
    await settle();
    expect([...router.last.table]).toEqual(["10.0.0.0/32", "10.0.0.1/32", "2001:db8::1/128"]);
    expect(
      words(router.last.received)
        .filter((text) => text.startsWith("UPDATE"))
        .slice(1),
    ).toEqual([
      "UPDATE announces 2001:db8::1/128; ORIGIN IGP; AS_PATH 64512; MP_REACH_NLRI ipv6-unicast next hop fd99::8",
      "UPDATE End-of-RIB ipv4-unicast",
      "UPDATE End-of-RIB ipv6-unicast",
    ]);
    expect(speaker.metrics()[0]?.families).toEqual({
      ipv4: { announced: 2, received: 0 },
      ipv6: { announced: 1, received: 0 },
    });
  });

  test("warns of differences from the settings while the session is up", async () => {
    const router = new FakeRouter(64513);
    router.warning = "sourceAddress 192.0.2.77 is not an address of this node";
    const { speaker, log } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    expect(speaker.sessions()[0]).toMatchObject({
      state: "Established",
      lastError: { text: router.warning },
    });
    expect(log).toContain(`tor (10.99.0.3): ${router.warning}`);
    router.warning = undefined;
    router.last.lose("TCP connection lost: ECONNRESET");
    await pass(1_000);
    expect(speaker.sessions()[0]).toMatchObject({
      state: "Established",
      lastError: { text: "TCP connection lost: ECONNRESET" },
    });
  });

  test("names the TTL as the cause if a router with TTL security accepts a connection and nothing else arrives", async () => {
    for (const isTtlSecured of [true, false]) {
      const router = new FakeRouter(64513);
      router.isMute = true;
      const { speaker } = speakerFor(router);
      speaker.setPeers([peer("tor", { isTtlSecured })]);
      await settle();
      router.last.isDeaf = true;
      await pass(2_000);
      const words = speaker.sessions()[0]?.lastError?.text ?? "";
      expect(words.includes("the router answers with a TTL below 255")).toBe(isTtlSecured);
    }
  });

  test("looks for the cause of silence less and less often, and stops once it is known", async () => {
    const router = new FakeRouter(64513);
    router.refuses = "TCP connection: ETIMEDOUT";
    const { speaker, log } = speakerFor(router);
    speaker.setPeers([peer("tor", { connectTimeMs: 1_000 })]);
    await pass(30_000);
    expect(router.looks.length).toBeGreaterThan(16);
    const looked = router.looks.flatMap((look, index) => (look ? [index + 1] : []));
    expect(looked.slice(0, 5)).toEqual([1, 2, 4, 8, 16]);
    const why = { code: "session.password", params: {} } as const;
    router.looks.findLast((look) => look !== undefined)?.({ text: "the host answers", why });
    expect(speaker.sessions()[0]?.lastError?.why).toEqual(why);
    expect(speaker.sessions()[0]?.lastError?.text).toBe("TCP connection: ETIMEDOUT; the host answers");
    expect(log).toContain("tor (10.99.0.3): the host answers");
    const attempts = router.looks.length;
    await pass(60_000);
    expect(router.looks.slice(attempts).every((look) => look === undefined)).toBe(true);
    router.refuses = undefined;
    await pass(2_000);
    expect(speaker.sessions()[0]?.lastError?.text).toBe("TCP connection: ETIMEDOUT");
  });

  test("stop() leaves without a word where the router keeps routes over a restart", async () => {
    const router = new FakeRouter(64513);
    router.capabilities = [...router.capabilities, keepsRoutes];
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("a", { enableGracefulRestart: true }), peer("b")]);
    await settle();
    const [a, b] = router.connections;
    await speaker.stop("upgrade", { isRestart: true });
    expect([a?.count("NOTIFICATION"), b?.count("NOTIFICATION")]).toEqual([0, 1]);
    expect([a?.isClosed, b?.isClosed]).toEqual([true, true]);
  });

  test("announces a restart only in the first OPENs of the process", async () => {
    const router = new FakeRouter(64513);
    router.capabilities = [...router.capabilities, keepsRoutes];
    const { speaker } = speakerFor(router);
    const settings = { enableGracefulRestart: true };
    const isRestartAnnounced = () =>
      router.last.received.flatMap((message) =>
        message.type === "OPEN" ? capabilityValues(message.capabilities, "GracefulRestart") : [],
      )[0]?.hasRestarted;
    speaker.setPeers([peer("a", settings)]);
    await settle();
    expect(isRestartAnnounced()).toBe(true);
    router.last.lose("TCP connection lost: ECONNRESET");
    await pass(1_000);
    expect([router.connections.length, isRestartAnnounced()]).toEqual([2, false]);
    speaker.setPeers([peer("a", { ...settings, holdTimeMs: 30_000 })]);
    await settle();
    expect([router.connections.length, isRestartAnnounced()]).toEqual([3, false]);
    await pass(120_000);
    speaker.setPeers([peer("b", settings)]);
    await settle();
    expect(isRestartAnnounced()).toBe(false);
  });

  test("stop() sends Administrative Shutdown with its text, and does not reconnect", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    await speaker.stop("node drained");
    expect(words(router.last.received).at(-1)).toBe(
      'NOTIFICATION Cease, Administrative Shutdown ("node drained")',
    );
    await pass(60_000);
    expect(router.connections.length).toBe(1);
    expect(speaker.sessions()).toEqual([]);
  });

  test("tries again with growing pauses, and logs each failure once", async () => {
    const router = new FakeRouter(64513);
    router.refuses = "TCP connection to 10.99.0.3:179: ECONNREFUSED";
    const { speaker, log } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await pass(60_000);
    expect(log).toEqual(["tor (10.99.0.3): TCP connection to 10.99.0.3:179: ECONNREFUSED"]);
    expect(speaker.sessions()[0]?.state).toBe("Idle");
    router.refuses = undefined;
    await pass(10_000);
    expect(speaker.sessions()[0]?.state).toBe("Established");
  });

  test.each([
    ["a broken marker", new Uint8Array(19), "Message Header Error, Connection Not Synchronized"],
    [
      "a second OPEN",
      undefined,
      "Finite State Machine Error, Receive Unexpected Message in Established State",
    ],
  ])("answers %s with its NOTIFICATION", async (_, bytes, expected) => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    const { last } = router;
    if (bytes) last.sendBytes(bytes);
    else last.send({ type: "OPEN", myAS: 64513, holdTimeSeconds: 9, bgpIdentifier: 1, capabilities: [] });
    expect(words(last.received).at(-1)).toContain(`NOTIFICATION ${expected}`);
    expect(last.isClosed).toBe(true);
    expect(speaker.sessions()[0]).toMatchObject({ state: "Idle", flaps: 1 });
  });

  test.each([
    ["offered by both", true, false, "Established"],
    ["not offered by the router", false, false, "Idle"],
    ["refused by the router, so that this side withdrew the offer", true, true, "Idle"],
  ])("takes messages of more than 4,096 octets where they are %s", async (_, isOffered, isRefused, state) => {
    const router = new FakeRouter(64513);
    const offer = { name: "ExtendedMessage", value: true } as const;
    if (isOffered) router.capabilities = [...router.capabilities, offer];
    router.isMute = isRefused;
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    await settle();
    if (isRefused) {
      router.isMute = false;
      router.last.send({ type: "NOTIFICATION", code: 2, subcode: 7, data: encodeCapability(offer) });
      await pass(1_000);
    }
    expect(speaker.sessions()[0]?.state).toBe("Established");
    const nlri = routes(1_000).map((route) => route.prefix);
    const attributes = { ORIGIN: "IGP", AS_PATH: [], NEXT_HOP: address("10.99.0.3") } as const;
    router.last.send({ type: "UPDATE", withdrawn: [], attributes, nlri, problems: [] });
    expect(speaker.sessions()[0]?.state).toBe(state as "Idle");
    if (state === "Idle")
      expect(words(router.last.received).at(-1)).toContain("Message Header Error, Bad Message Length");
  });

  test("counts the peer's prefixes, and answers ROUTE-REFRESH with all routes", async () => {
    const router = new FakeRouter(64513);
    const { speaker } = speakerFor(router);
    speaker.setPeers([peer("tor")]);
    speaker.setRoutes("tor", routes(5));
    await settle();
    const { last } = router;
    const nextHop = address("10.99.0.3");
    last.send({
      type: "UPDATE",
      withdrawn: [],
      attributes: { ORIGIN: "IGP", AS_PATH: [], NEXT_HOP: nextHop },
      nlri: [prefix(1), prefix(2)],
      problems: [],
    });
    last.send({ type: "ROUTE-REFRESH", afi: 1, subtype: 0, safi: 1 });
    await settle();
    expect(speaker.sessions()[0]?.prefixesReceived).toBe(2);
    expect(last.count("UPDATE")).toBe(3);
    last.lose("TCP connection lost: ECONNRESET");
    expect(speaker.sessions()[0]).toMatchObject({
      prefixesReceived: 0,
      prefixesSent: 0,
      lastError: { text: "TCP connection lost: ECONNRESET" },
    });
    expect(speaker.metrics()[0]?.prefixesPending).toBe(5);
  });
});
