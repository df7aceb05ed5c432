import { describe, expect, test } from "bun:test";
import { peerAnnotations } from "#core/config/mod.ts";
import { parseRoutes } from "#core/kernel/mod.ts";
import { formatPrefix, parseAddress, parsePrefix } from "#core/net/mod.ts";
import { ipv4Unicast } from "../codec/mod.ts";
import { planRoutes, ReceivedRoutes } from "./mod.ts";

const importOf = (text, limit = 1_000) => ({
  filters: peerAnnotations.acceptRoutes.read({ annotations: { "metallb.io/accept-routes": text } }),
  limit,
});
const restarting = {
  gracefulRestart: true,
  peerRestart: { timeMs: 60_000, families: ["ipv4"], preserved: ["ipv4"] },
};
const negotiated = (more = {}) => ({
  isExternal: true,
  families: [ipv4Unicast],
  gracefulRestart: false,
  ...more,
});
const message = (more = {}) => ({
  type: "UPDATE",
  nlri: [],
  withdrawn: [],
  attributes: {},
  problems: [],
  ...more,
});
const update = (prefixes, { via = "192.168.1.1", path = [64501], ...more } = {}) =>
  message({
    nlri: prefixes.map(parsePrefix),
    attributes: {
      ORIGIN: "IGP",
      AS_PATH: [{ type: "AS_SEQUENCE", asns: path }],
      NEXT_HOP: parseAddress(via),
      ...more,
    },
  });

function session(filter, updates, { limit, ...more } = {}) {
  const received = new ReceivedRoutes();
  received.setImport(importOf(filter, limit));
  received.sessionUp(64500, negotiated(more));
  for (const one of updates) received.receive(one);
  return received;
}
const prefixesOf = ({ routes }) => Array.from(routes.values(), ({ prefix }) => formatPrefix(prefix));

describe("the routes of a peer", () => {
  test.each([
    ["10.0.0.0/8", ["10.0.0.0/8"]],
    ["10.0.0.0/8 le 24, 0.0.0.0/0", ["0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/16", "10.1.1.0/24"]],
    ["10.0.0.0/8 ge 24", ["10.1.1.0/24", "10.1.1.1/32"]],
    ["10.0.0.0/8 GE 9 le 16", ["10.1.0.0/16"]],
    ["::/0 le 128", []],
  ])("%s", (filter, expected) => {
    const sent = ["0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/16", "10.1.1.0/24", "10.1.1.1/32", "11.0.0.0/8"];
    expect(prefixesOf(session(filter, [update(sent)]))).toEqual(expected);
  });

  test("a path with the node's own AS replaces the route, and is refused", () => {
    const received = session("10.0.0.0/8", [
      update(["10.0.0.0/8"]),
      update(["10.0.0.0/8"], { path: [64501, 64500] }),
    ]);
    expect([prefixesOf(received), [...received.refused.values()][0].why.code]).toEqual([[], "accept.loop"]);
  });

  test("no more than the limit is kept, and the rest is asked for once there is room", () => {
    const many = Array.from({ length: 5_000 }, (_, index) => `10.${index >> 8}.${index & 255}.0/24`);
    const received = session("0.0.0.0/0 le 24", [update(many)], { limit: 3 });
    expect([received.routes.size, received.refused.size, received.isOverLimit]).toEqual([3, 20, true]);
    expect(received.takeRefresh(0)).toBe(false);
    received.receive(message({ withdrawn: [parsePrefix(many[0])] }));
    expect([received.takeRefresh(0), received.isOverLimit]).toEqual([true, false]);
  });

  test("a narrower filter drops routes at once", () => {
    const received = session("10.0.0.0/8 le 24", [update(["10.1.0.0/16", "10.2.0.0/16"])]);
    received.setImport(importOf("10.2.0.0/16"));
    expect(prefixesOf(received)).toEqual(["10.2.0.0/16"]);
  });

  describe("RFC 4724 §4.2", () => {
    const lost = (by) => {
      const received = session("10.0.0.0/8 le 24", [update(["10.1.0.0/16", "10.2.0.0/16"])], restarting);
      received.sessionDown(by, 0, 120_000);
      return received;
    };

    test("they end with the session, unless it is a restart", () => {
      expect([undefined, "peer", "own"].map((by) => lost(by).routes.size)).toEqual([0, 2, 2]);
    });

    test("after a NOTIFICATION no End-of-RIB is awaited", () => {
      expect([undefined, "peer"].map((by) => lost(by).isComplete)).toEqual([true, false]);
    });

    test("those that are not sent again end with the End-of-RIB", () => {
      const received = lost("peer");
      received.sessionUp(64500, negotiated(restarting));
      received.receive(update(["10.2.0.0/16"]));
      expect(received.routes.size).toBe(2);
      received.receive(message());
      expect([prefixesOf(received), received.isComplete]).toEqual([["10.2.0.0/16"], true]);
    });

    test("they end with the router's restart time", () => {
      const received = lost("peer");
      expect([59_999, 60_000].map((now) => received.tick(now) ?? received.routes.size)).toEqual([2, 0]);
    });

    test("they end if the router has not kept forwarding, or restarts again", () => {
      const [forgetful, again] = [lost("peer"), lost("peer")];
      forgetful.sessionUp(
        64500,
        negotiated({ ...restarting, peerRestart: { ...restarting.peerRestart, preserved: [] } }),
      );
      again.sessionUp(64500, negotiated(restarting));
      again.sessionDown("peer", 1, 120_000);
      expect([forgetful.routes.size, again.routes.size]).toEqual([0, 0]);
    });
  });
});

describe("the routes that a node installs", () => {
  const listing = [
    { dst: "default", gateway: "192.168.1.254", dev: "eth0" },
    { dst: "192.168.1.0/24", dev: "eth0", prefsrc: "192.168.1.11", protocol: "2" },
    { dst: "10.244.1.0/24", gateway: "192.168.1.12", dev: "eth0" },
    { dst: "172.16.0.0/12", gateway: "192.168.1.253", dev: "eth0", protocol: "109" },
  ];
  const kernel = parseRoutes([{ family: "ipv4", routes: JSON.stringify(listing), rules: "" }], 109);
  const cluster = {
    pods: ["10.244.1.0/24", "10.245.0.0/24"].map(parsePrefix),
    clusterIps: [parseAddress("10.96.0.1")],
  };
  const plan = (...updates) => {
    const offers = updates.map((one, index) => ({
      peer: `p${index}`,
      routes: session("0.0.0.0/0 le 32", [one]).routes.values(),
    }));
    return planRoutes(offers, kernel.foreign, cluster);
  };

  test.each([
    ["198.51.100.0/24", undefined],
    ["172.16.5.0/24", undefined],
    ["192.168.0.0/16", undefined],
    ["10.244.0.0/16", undefined],
    ["0.0.0.0/0", "accept.own-route"],
    ["172.16.0.0/12", "accept.own-route"],
    ["192.168.1.128/25", "accept.node-network"],
    ["10.244.1.7/32", "accept.pod-network"],
    ["10.245.0.0/16", "accept.pod-network"],
    ["10.96.0.128/25", "accept.service-network"],
    ["10.96.0.0/12", "accept.service-network"],
  ])("%s: %s", (prefix, code) => {
    const { routes, results } = plan(update([prefix]));
    expect([results.get("p0")[0].why?.code, routes.some((route) => route.prefix === prefix)]).toEqual([
      code,
      code === undefined,
    ]);
  });

  test.each(["10.9.9.9", "192.168.1.11"])("the next hop %s is refused", (via) => {
    expect(plan(update(["198.51.100.0/24"], { via })).results.get("p0")[0].why.code).toBe("accept.next-hop");
  });

  test.each([
    [{}, ["1", "2"]],
    [{ path: [64502] }, ["1", "2"]],
    [{ path: [64501, 1] }, ["1"]],
    [{ LOCAL_PREF: 200, path: [64501, 1] }, ["2"]],
    [{ ORIGIN: "INCOMPLETE" }, ["1"]],
    [{ MULTI_EXIT_DISC: 5 }, ["1"]],
    [{ MULTI_EXIT_DISC: 5, path: [64502] }, ["1", "2"]],
  ])("with a second path %j the next hops are %j", (second, hosts) => {
    const { routes } = plan(
      update(["198.51.100.0/24"]),
      update(["198.51.100.0/24"], { via: "192.168.1.2", ...second }),
    );
    expect(routes[0].nextHops).toEqual(
      hosts.map((host) => ({ address: `192.168.1.${host}`, interface: "eth0" })),
    );
  });

  test("a link-local next hop is on the interface of the peer", () => {
    const { routes } = session("0.0.0.0/0 le 32", [update(["198.51.100.0/24"], { via: "fe80::1" })]);
    const planned = planRoutes([{ peer: "tor", interface: "eth1", routes: routes.values() }], [], cluster);
    expect(planned.routes).toEqual([
      {
        family: "ipv4",
        prefix: "198.51.100.0/24",
        table: 254,
        nextHops: [{ address: "fe80::1", interface: "eth1" }],
      },
    ]);
  });
});
