import { afterEach, describe, expect, test } from "bun:test";
import { announcement, configOf, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { EventLoop } from "./event_loop.ts";
import { isFailure } from "./leader/allocation_events.ts";
import { ControllerMetrics } from "./metrics.ts";

let stop = () => {};
afterEach(() => stop());

function start() {
  const clock = new ManualClock(60_000);
  const loop = new EventLoop({ clock, signal: new AbortController().signal }, { loadBalancerClass: "" });
  const metrics = new ControllerMetrics("1.2.3", loop.state, clock, (collect) => collect());
  metrics.follow(loop);
  stop = () => metrics.stop();
  loop.subscribe(({ decisions }) => {
    for (const decision of decisions) if (decision.events.some(isFailure)) metrics.failed(decision);
  });
  const cluster = new TestCluster(loop).speaker("node1").speaker("node2").silence("node2").lead();
  const configure = (pools: Record<string, string>, annotations: Record<string, string> = {}) =>
    cluster.configure(
      ...Object.entries(pools).map(([name, range]) => {
        const object = configOf("IPAddressPool", name, { addresses: [range] });
        return { ...object, metadata: { ...object.metadata, annotations } };
      }),
    );
  const add = (name: string, pool?: string) =>
    cluster.service(name, { annotations: pool === undefined ? {} : { "metallb.io/address-pool": pool } });
  const { allocations } = loop.state;
  const read = async (name: string) => {
    const found: Record<string, number> = {};
    for (const line of (await metrics.registry.metrics()).split("\n")) {
      const match = line.match(/^(\w+)(?:\{([^}]*)\})? (\S+)$/);
      if (match?.[1] === name) found[match[2] ?? ""] = Number(match[3]);
    }
    return found;
  };
  return { metrics, allocations, configure, add, read, cluster };
}

describe("ControllerMetrics", () => {
  test("safe mode has a series, and so have the speakers that have not entered it", async () => {
    const { read, cluster } = start();
    const values = async () => [
      (await read("metallb_controller_safe_mode"))[""],
      (await read("metallb_controller_safe_mode_unfinished_speakers"))[""],
    ];
    expect(await values()).toEqual([0, 0]);
    cluster.send({ type: "safeMode", isOn: true });
    expect(await values()).toEqual([1, 1]);
    cluster.speaker("node1", { safeMode: [] });
    expect(await values()).toEqual([1, 0]);
  });

  test("a full link has series with its rates and its busiest address until the load ends", async () => {
    const { configure, add, read, cluster } = start();
    configure({ a: "192.0.2.1-192.0.2.9" });
    add("web");
    const series = async () => [
      await read("metallb_controller_full_link_bits_per_second"),
      await read("metallb_controller_full_link_address_bits_per_second"),
    ];
    const link = { interface: "eth0", subnets: [], receivedBitsPerSecond: 98e6, sentBitsPerSecond: 2e6 };
    const addresses = [{ address: "192.0.2.1", bitsPerSecond: 94e6 }];
    cluster.speaker("node1", { overloads: [{ ...link, addresses }] });
    const card = 'node="node1",interface="eth0"';
    expect(await series()).toEqual([
      { [`${card},direction="received"`]: 98e6, [`${card},direction="sent"`]: 2e6 },
      { [`${card},ip="192.0.2.1",service="default/web"`]: 94e6 },
    ]);
    cluster.speaker("node1");
    expect(await series()).toEqual([{}, {}]);
  });

  test("unavailable addresses of a pool are counted by cause, until the cause ends", async () => {
    const { allocations, configure, add, read } = start();
    const states = async () => {
      const names = ["excluded", "reserved", "cooling", "kept"];
      const all = await Promise.all(names.map((state) => read(`metallb_allocator_addresses_${state}`)));
      return all.map((values) => values['pool="one"']);
    };
    const annotations = {
      "metallb.io/exclude-addresses": "192.0.2.1",
      "metallb.io/reservations": "default/db=192.0.2.2",
      "metallb.io/reuse-after": "10m",
    };
    configure({ one: "192.0.2.0/29" });
    for (const name of ["a", "b", "c", "d"]) add(name);
    configure({ one: "192.0.2.0/29" }, annotations);
    expect(await states()).toEqual([1, 0, 0, 1]);
    for (const name of ["a", "b", "c"]) allocations.remove(`default/${name}`);
    // .0 cools down; .1 is excluded and .2 reserved.
    expect(await states()).toEqual([1, 1, 1, 0]);
    expect(await read("metallb_allocator_addresses_total")).toEqual({ 'pool="one"': 7 });
    allocations.tick(660_000);
    expect(await states()).toEqual([1, 1, 0, 0]);
    expect(await read("metallb_allocator_holding_bool")).toEqual({ "": 0 });
    allocations.setPools([], new Set(), new Set(["one"]));
    expect(await read("metallb_allocator_holding_bool")).toEqual({ "": 1 });
    configure({});
    expect(await states()).toEqual([undefined, undefined, undefined, undefined]);
  });

  test("counts of a pool follow it, and vanish with it", async () => {
    const { configure, add, read } = start();
    expect(await read("metallb_k8s_client_config_loaded_bool")).toEqual({ "": 0 });
    configure({ one: "192.0.2.0/30", six: "2001:db8::/126" });
    add("web");
    expect(await read("metallb_k8s_client_config_loaded_bool")).toEqual({ "": 1 });
    expect(await read("metallb_allocator_addresses_total")).toEqual({ 'pool="one"': 4, 'pool="six"': 4 });
    expect(await read("metallb_allocator_ipv4_addresses_total")).toEqual({
      'pool="one"': 4,
      'pool="six"': 0,
    });
    expect(await read("metallb_allocator_ipv6_addresses_total")).toEqual({
      'pool="one"': 0,
      'pool="six"': 4,
    });
    expect(await read("metallb_allocator_addresses_in_use_total")).toMatchObject({ 'pool="one"': 1 });
    expect(await read("metallb_allocator_services_allocated_total")).toMatchObject({ 'pool="one"': 1 });
    configure({ one: "192.0.2.0/30" });
    expect(await read("metallb_allocator_addresses_total")).toEqual({ 'pool="one"': 4 });
  });

  test("a Service's series lives while it holds an address", async () => {
    const { configure, add, read, cluster } = start();
    configure({ one: "192.0.2.1/32" });
    add("web");
    add("late");
    const held = "metallb_allocator_ip_addresses_in_use_total";
    expect(await read(held)).toEqual({ 'pool="one",namespace="default",service="web"': 1 });
    expect(await read("metallb_controller_services_pending")).toEqual({ "": 1 });
    expect(await read("metallb_controller_service_pending_oldest_seconds")).toEqual({ "": 60 });
    cluster.send({ type: "service", service: "default/web" });
    expect(await read(held)).toEqual({ 'pool="one",namespace="default",service="late"': 1 });
    expect(await read("metallb_controller_service_pending_oldest_seconds")).toEqual({ "": 0 });
  });

  test("allocation errors are counted by pool and reason; a mistyped pool gets no series, and a deleted pool loses its own", async () => {
    const { configure, add, read } = start();
    configure({ one: "192.0.2.1/32" });
    add("web");
    add("late");
    add("typo", "oen");
    add("typo-too", "eno");
    const errors = "metallb_allocator_addresses_errors_total";
    expect(await read(errors)).toEqual({
      'pool="one",reason="pool.exhausted"': 1,
      'pool="",reason="pool.unknown"': 2,
    });
    configure({ two: "198.51.100.0/24" });
    expect(Object.keys(await read(errors)).filter((labels) => labels.includes('pool="one"'))).toEqual([]);
  });

  test("a rejected object makes the configuration stale until it is corrected", async () => {
    const { configure, read } = start();
    configure({ one: "192.0.2.0/30", bad: "nonsense" });
    expect(await read("metallb_k8s_client_config_stale_bool")).toEqual({ "": 1 });
    expect(await read("metallb_controller_config_rejected")).toEqual({ 'kind="IPAddressPool"': 1 });
    configure({ one: "192.0.2.0/30" });
    expect(await read("metallb_k8s_client_config_stale_bool")).toEqual({ "": 0 });
    expect(await read("metallb_controller_config_rejected")).toEqual({});
  });

  test("counts Services by state", async () => {
    const { configure, add, read, cluster } = start();
    configure({ one: "192.0.2.1-192.0.2.2" });
    for (const name of ["web", "lost", "late"]) add(name);
    cluster.speaker("node1", { announcements: [announcement("192.0.2.1")] });
    expect(await read("metallb_controller_services")).toEqual({
      'state="announced"': 1,
      'state="partial"': 0,
      'state="pending"': 1,
      'state="unannounced"': 1,
    });
  });

  test("exports the running version", async () => {
    const { read } = start();
    expect(await read("metallb_build_info")).toEqual({ [`version="1.2.3",runtime="bun ${Bun.version}"`]: 1 });
    expect(await read("metallb_controller_speakers")).toEqual({ 'answers="true"': 1, 'answers="false"': 1 });
    expect((await read("process_resident_memory_bytes"))[""]).toBeGreaterThan(1e6);
  });
});

describe("the metric of standby routers", () => {
  const [up, down] = [{ state: "Established" }, { state: "Idle" }];
  const otherAs = {
    ...down,
    peerASN: 64513,
    lastError: {
      at: 0,
      text: "",
      why: reason("bgp.other-as", { address: "192.0.2.2", actual: 7, peer: "b", asked: 64513 }),
    },
  };
  const peers = ["a", "b"].map((name, index) => ({
    ...configOf("BGPPeer", name, { myASN: 64512, peerASN: 64513, peerAddress: `192.0.2.${index + 1}` }),
    metadata: { name, annotations: { "metallb.io/ignore-findings": "bgp.session-down" } },
  }));

  test.each([
    ["names the standby", { a: up, b: down }, { a: up, b: down }, [2]],
    [
      "leaves the active router to alert for a node without both",
      { a: up, b: down },
      { a: down, b: down },
      [2],
    ],
    ["names both if the nodes use different ones", { a: up, b: down }, { a: down, b: up }, [2, 1]],
    ["is empty if all routers are lost", { a: down, b: down }, { a: down, b: down }, []],
    ["leaves out a node's only router", { a: up, b: down }, { b: down }, []],
    ["leaves out a router with another AS number", { a: up, b: down }, { a: up, b: otherAs }, []],
  ])("%s", async (_, node1, node2, hosts) => {
    const { cluster, read } = start();
    cluster.configure(...peers);
    for (const [node, all] of Object.entries({ node1, node2 }))
      cluster.speaker(node, {
        sessions: Object.entries(all).map(([peer, more]) => session({ node, peer, ...more })),
      });
    expect(await read("metallb_controller_standby_router")).toEqual(
      Object.fromEntries(hosts.map((host) => [`peer="192.0.2.${host}",vrf="default"`, 1])),
    );
  });
});
