import { afterEach, beforeEach, describe, expect, jest, test } from "bun:test";
import type { BgpRoute, RouteChange } from "#core/bgp/routes/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { bgpPart } from "#core/speaker/bgp/announcer.ts";
import { momentOf } from "#core/time/testing/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { Routes } from "./routes.ts";
import { FakeRouter } from "./testing/fake_router.ts";
import { pass, peer, speakerFor } from "./testing/virtual_time.ts";

function route(prefix: string, peers: string[] = [], communities: string[] = []): BgpRoute {
  return { prefix: parsePrefix(prefix) ?? expect.unreachable(), advertisement: "ad", peers, communities };
}

function change(service: string, after: BgpRoute[], before: BgpRoute[] = []): RouteChange {
  return { service, before, after };
}

/** The real BGP speaker; every peer leads to the same router, which sees all sessions. */
function open(router = new FakeRouter(64513)) {
  const servicePeers = new Map<string, readonly string[]>();
  const announcer = bgpPart.create({ settings: { nodeName: "node1", recordOnly: false } });
  const routes = new Routes(speakerFor(router).speaker, (services) => {
    const actions = [
      ...announcer.handles["routes-progressed"]({ services }, { now: momentOf(0), phase: "running" }),
    ];
    for (const action of actions)
      if (action.do === "write-bgp-status") servicePeers.set(action.service, action.peers);
  });
  return { router, routes, servicePeers };
}

/** `tor sent`, or `tor down: why`. */
function progress(routes: Routes, service: string): string[] {
  return routes.of(service).map(({ prefix, peers }) => {
    const words = peers.map(({ peer, state, why }) => `${peer} ${state}${why ? `: ${reasonText(why)}` : ""}`);
    return `${prefix} -> ${words.join(", ")}`;
  });
}

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

describe("Routes", () => {
  test("counts a route as announced when a session has sent it, and explains why it was not", async () => {
    const { router, routes, servicePeers } = open(new FakeRouter(64999));
    routes.setPeers([peer("tor")]);
    routes.apply([change("shop/web", [route("10.1.0.1/32")])]);
    await settle();
    expect(servicePeers.get("shop/web")).toEqual([]);
    expect(progress(routes, "shop/web")).toEqual([
      "10.1.0.1/32 -> tor down: the BGP session with tor is not established. Last error: NOTIFICATION sent: OPEN Message Error, Bad Peer AS (the peer says it is AS 64999; 64513 is expected)",
    ]);

    routes.setPeers([peer("tor", { peerASN: 64999 })]);
    await settle();
    expect([...router.last.table]).toEqual(["10.1.0.1/32"]);
    expect(servicePeers.get("shop/web")).toEqual(["tor"]);
    expect(progress(routes, "shop/web")).toEqual(["10.1.0.1/32 -> tor sent"]);

    router.refuses = "ECONNREFUSED";
    router.last.lose("ECONNRESET");
    await pass(1_000);
    expect(servicePeers.get("shop/web")).toEqual([]);
    expect(progress(routes, "shop/web")).toEqual([
      "10.1.0.1/32 -> tor down: the BGP session with tor is not established. Last error: ECONNREFUSED",
    ]);
  });

  test("lists routes that an established session cannot carry", async () => {
    const { routes, servicePeers } = open();
    routes.setPeers([peer("single"), peer("dual", { dualStackAddressFamily: true })]);
    const many = Array.from({ length: 1_100 }, (_, index) => `64512:${index}`);
    routes.apply([
      change("shop/six", [route("2001:db8::1/128")]),
      change("shop/much", [route("10.1.0.2/32", ["single"], many)]),
    ]);
    await settle();
    expect(progress(routes, "shop/six")).toEqual([
      "2001:db8::1/128 -> single withheld: the session with single carries no IPv6 routes; set dualStackAddressFamily: true on the BGPPeer to send both families, dual withheld: the session with dual carries no IPv6 routes: the router did not offer this address family",
    ]);
    expect(progress(routes, "shop/much")).toEqual([
      "10.1.0.2/32 -> single withheld: the communities of this route leave no room for its prefix in a BGP message to single; use fewer communities",
    ]);
    expect([...servicePeers.values()]).toEqual([[], []]);
  });

  test("lists a route as queued while the connection is blocked", async () => {
    const { router, routes } = open();
    routes.setPeers([peer("tor")]);
    await settle();
    router.last.stick();
    routes.apply([change("shop/first", [route("10.1.0.1/32")])]);
    await settle();
    routes.apply([change("shop/second", [route("10.1.0.2/32")])]);
    await settle();
    expect(progress(routes, "shop/second")).toEqual([
      "10.1.0.2/32 -> tor queued: the route is about to be sent to tor",
    ]);
    router.last.unstick();
    await settle();
    expect(progress(routes, "shop/second")).toEqual(["10.1.0.2/32 -> tor sent"]);
  });

  test("sends each peer its changes, and a new peer all routes", async () => {
    const { router, routes, servicePeers } = open();
    routes.setPeers([peer("a"), peer("b")]);
    routes.apply([
      change("shop/web", [route("10.1.0.1/32", ["a"])]),
      change("shop/dns", [route("10.1.0.2/32")]),
    ]);
    await settle();
    expect(router.connections.map(({ table }) => [...table])).toEqual([
      ["10.1.0.1/32", "10.1.0.2/32"],
      ["10.1.0.2/32"],
    ]);
    expect([...servicePeers]).toEqual([
      ["shop/web", ["a"]],
      ["shop/dns", ["a", "b"]],
    ]);
    routes.setPeers([peer("b"), peer("c")]);
    await settle();
    expect([...router.last.table]).toEqual(["10.1.0.2/32"]);
    expect([...servicePeers]).toEqual([
      ["shop/web", []],
      ["shop/dns", ["b", "c"]],
    ]);
    routes.apply([change("shop/dns", [], [route("10.1.0.2/32")])]);
    await settle();
    expect(router.last.table.size).toBe(0);
    expect(servicePeers.get("shop/dns")).toEqual([]);
  });

  test("Services with one prefix have the same peers, and a new one does not cost a pass over all of them", async () => {
    const { routes, servicePeers } = open();
    routes.setPeers([peer("a"), peer("b")]);
    routes.apply([change("shop/web", [route("10.1.0.0/24", ["a"])])]);
    await settle();
    routes.apply([change("shop/dns", [route("10.1.0.0/24", ["b"])])]);
    await settle();
    expect([servicePeers.get("shop/web"), servicePeers.get("shop/dns")]).toEqual([
      ["a", "b"],
      ["a", "b"],
    ]);
    servicePeers.clear();
    routes.apply([change("shop/mail", [route("10.1.0.0/24", ["a"])])]);
    await settle();
    expect([...servicePeers]).toEqual([["shop/mail", ["a", "b"]]]);
  });
});
