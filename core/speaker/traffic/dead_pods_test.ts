/** docs/dead_nodes.md, from the ring's news to the wanted tables. */

import { describe, expect, test } from "bun:test";
import { difference, nftScript, noTable } from "#core/kernel/mod.ts";
import { endpoints, member, Node1, names, service, slice, web } from "#tests/dead_pod_speaker.ts";
import { netAdmin } from "../testing/mod.ts";
import { bypassedAfterMs } from "./bypass.ts";

const others = ["10.244.1.5 . 8080", "10.244.2.5 . 8080"];

const deadPod = ["10.0.0.1 . 10.244.3.5"];

test("with the ring's verdict, requests go to the other Pods, until the speaker is back", () => {
  const node = new Node1().wait(500);
  expect([node.living, node.dead, node.asked.size]).toEqual([[], [], 0]);
  expect([node.lose().living, node.dead, node.isNodeDead]).toEqual([others, deadPod, true]);
  node.play(member("node3", "alive")).wait(0);
  expect([node.living, node.dead, node.isNodeDead]).toEqual([[], [], undefined]);
});

test("a node's death, the removal of its Pod and its return never start nft", () => {
  const node = new Node1().wait(500);
  node.transactions = [];
  expect(node.lose().wait(1_000).takeElementCount()).toBe(1);
  node.play(endpoints(slice(["node1", "node2"]))).wait(60_000);
  node.play(member("node3", "alive"), endpoints(slice(names))).wait(5_000);
  expect(node.takeElementCount()).toBeWithin(1, 20);
});

test("a suspect without a verdict is probed once a second, and is dead as soon as the verdict comes", () => {
  const node = new Node1().wait(500).play({ type: "suspects", nodes: ["node3"] });
  expect(node.wait(60_000).probes).toBeWithin(60, 75);
  expect(node.play(member("node3", "dead")).wait(0).dead).toEqual(deadPod);
});

test("a speaker that does not watch the node avoids it at once, and needs 150 ms to call it dead", () => {
  const node = new Node1().wait(500).play(member("node3", "dead"));
  expect([node.living, node.wait(149).dead, node.wait(1).dead]).toEqual([others, [], deadPod]);
});

test.each([7946, 10_250, 8080])(
  "a node is not dead while port %d answers, and is avoided only until then",
  (port) => {
    const node = new Node1();
    node.open = [port];
    expect(node.lose().wait(300).avoided).toEqual([]);
    for (; node.nowMs < 20_000; node.wait(50))
      expect([node.living, node.dead, node.isNodeDead]).toEqual([[], [], undefined]);
    expect(node.asked.size).toBe(port === 7946 ? 1 : 3);
  },
);

test("a node that stays dead is avoided while it has Pods, and the rules are at rest afterwards", () => {
  const node = new Node1().lose();
  expect(node.wait(600_000).living).toEqual(others);
  node.play(endpoints(slice(["node1", "node2"])));
  expect([node.wait(50_000).avoided, node.isNodeDead]).toEqual([[], true]);
});

test("a node that loses power after its speaker's goodbye is dead within a second", () => {
  const node = new Node1();
  node.open = [7946];
  node.wait(500).play(member("node3", "left")).wait(3_000).open = [];
  expect([node.wait(450).living, node.wait(350).living]).toEqual([[], others]);
});

test("a pause of this speaker is no evidence", () => {
  const node = new Node1().wait(500).play(member("node3", "dead")).wait(0);
  node.nowMs += 5_000;
  expect(node.wait(0).dead).toEqual([]);
});

test("a node that boots counts as dead until a Pod answers", () => {
  const node = new Node1().lose();
  node.open = [7946, 10_250];
  expect(node.wait(60_000).living).toEqual(others);
  node.open = [8080];
  expect(node.wait(1_100).living).toEqual([]);
});

test("a node that boots counts as dead until the proxy has forgotten its old Pods", () => {
  const node = new Node1().lose();
  node.open = [7946];
  node.wait(20_000).play(endpoints(slice(["node1", "node2"])));
  expect([node.wait(14_900).living, node.wait(2_200).isNodeDead]).toEqual([others, undefined]);
});

test("a speaker that starts leaves its predecessor's rules until it knows as much", () => {
  const node = new Node1([member("node3", "dead")]);
  expect([node.wait(100).wanted, node.wait(100).living]).toEqual([undefined, others]);
});

test("the rules outlast Kubernetes' own verdict by the proxy's lag, and follow the other Pods", () => {
  const node = new Node1()
    .lose()
    .wait(50_000)
    .play(endpoints(slice(["node1"])));
  expect([node.wait(14_900).living, node.wait(1_100).living]).toEqual([[others[0]], []]);
});

test("the rules of a Pod that is marked at once stay until its connections are reset", () => {
  const node = new Node1([], { netAdmin: { ...netAdmin, resetDelayMs: 20_000 } });
  node.lose().play(endpoints(slice(["node1"])));
  expect([node.wait(29_000).living, node.wait(2_000).living]).toEqual([[others[0]], []]);
});

test("a Pod that is set NotReady before this speaker's own verdict is remembered too", () => {
  const node = new Node1().wait(500).play(member("node3", "dead"), endpoints(slice(["node1"])));
  expect([node.wait(5_000).living, node.dead]).toEqual([[others[0]], deadPod]);
});

test("an address on which two Services claim the same port is left to kube-proxy", () => {
  const twin = [service({ name: "twin" }), endpoints(slice(names))];
  const node = new Node1(twin.map((event) => ({ ...event, service: "default/twin" }))).lose();
  expect(node.living).toEqual([]);
  expect(node.play({ type: "service", service: "default/twin" }).wait(1_000).living).toEqual(others);
});

test("a named port has the number of each slice", () => {
  const node = new Node1([
    endpoints(
      slice(["node1", "node3"]),
      slice(["node2"], { ...web, port: 9090 }),
      slice(["node4"], { ...web, name: "other" }),
    ),
  ]);
  expect(node.lose().living).toEqual(["10.244.1.5 . 8080", "10.244.2.5 . 9090"]);
});

test("UDP flows choose again, once, when the node has not returned in time", () => {
  const dns = { name: "dns", protocol: "UDP", port: 53 };
  const node = new Node1([service({ ports: [web, dns] }), endpoints(slice(names), slice(names, dns))]).lose();
  expect(node.wait(4_900).forgotten).toEqual([]);
  expect(node.wait(30_000).forgotten).toEqual([
    { protocol: "udp", destination: "10.0.0.1", replySource: "10.244.3.5" },
  ]);
});

describe("open connections to the dead node's Pods", () => {
  const areKept = (node) => node.elements("resetting").size === 0;

  test("are kept for the time of --reset-delay", () => {
    const node = new Node1().lose();
    expect([areKept(node), areKept(node.wait(4_900)), areKept(node.wait(200))]).toEqual([true, true, false]);
    expect(areKept(new Node1([], { netAdmin: { ...netAdmin, resetDelayMs: 0 } }).lose())).toBe(false);
  });

  test("are kept while this node is cut off itself", () => {
    const node = new Node1().play({ type: "isolated", isIsolated: true }).lose().wait(60_000);
    expect(areKept(node)).toBe(true);
    node.play({ type: "isolated", isIsolated: false });
    expect([areKept(node.wait(4_900)), areKept(node.wait(200))]).toEqual([true, false]);
  });
});

describe("with session affinity", () => {
  const affine = () => new Node1([service({ hasSessionAffinity: true })]).lose();
  const choices = (node) => [...node.elements("choices").keys()];

  test("the clients of a dead Pod get another one after the reset delay, until the node returns", () => {
    const node = affine();
    expect([choices(node.wait(4_900)), node.dead]).toEqual([[], []]);
    expect([choices(node.wait(200)), node.dead]).toEqual([["10.0.0.1 . tcp . 80"], deadPod]);
    expect(node.play(member("node3", "alive")).wait(0).table).toBe(noTable);
  });

  test("they keep that Pod during the next hold-down", () => {
    const node = affine().wait(6_000);
    const { chains } = node.table;
    node.open = [7946];
    node.play(member("node2", "left"), endpoints(slice(names))).wait(2_000);
    expect(node.table.chains).toEqual(chains);
  });

  test("kube-proxy alone chooses if Kubernetes removes the Pod in time", () => {
    const node = affine().wait(1_000);
    expect(node.play(endpoints(slice(["node1", "node2"]))).wait(10_000).table).toBe(noTable);
  });
});

describe("kube-proxy keeps choosing", () => {
  test.each([
    ["if no other Pod is ready", [endpoints(slice(["node3"]))]],
    ["if the node has no Pod", [endpoints(slice(["node1", "node2"]))]],
    ["under the policy Local", [service({ externalTrafficPolicy: "Local" })]],
    ["with session affinity, until the reset delay is over", [service({ hasSessionAffinity: true })]],
    ["for another load balancer's Service", [service({ loadBalancerClass: "other" })]],
    [
      "for another proxy's Service",
      [service({ labels: { "service.kubernetes.io/service-proxy-name": "x" } })],
    ],
    ["for an address that is none", [endpoints({ ...slice(names), pods: "10.244.3.5 node3,};flush node1" })]],
  ])("%s", (_, events) => {
    const { living, dead } = new Node1(events).lose();
    expect([living, dead]).toEqual([[], []]);
  });

  test("with a proxy that bypasses nftables", () => {
    const node = new Node1();
    for (const answeredChecks of [0, 1, 2]) {
      node.speaker.ask("net-admin", (_, view) => Object.assign(view, { answeredChecks }));
      node.play({ type: "checks-counted", count: 0 }).nowMs += bypassedAfterMs;
    }
    expect(node.play({ type: "checks-counted", count: 0 }).lose().table).toBe(noTable);
  });

  test("with --avoid-dead-nodes=false or without NET_ADMIN, though the death is reported", () => {
    const off = new Node1([], { netAdmin: { ...netAdmin, avoidsDeadNodes: false } }).lose();
    const without = new Node1([], { netAdmin: undefined }).lose();
    expect([off.table, off.isNodeDead, without.wanted, without.isNodeDead]).toEqual([
      noTable,
      true,
      undefined,
      true,
    ]);
  });
});

describe("a large Service", () => {
  const range = (length, make) => Array.from({ length }, (_, at) => make(at));
  const reads = { count: 0 };
  const counted = (object) =>
    new Proxy(object, {
      get(target, name) {
        reads.count++;
        return target[name];
      },
    });

  function media({ ports: portCount = 100, pods: podCount = 24, ranges = 40 }) {
    const ports = range(portCount, (at) =>
      counted({ name: `rtp-${at}`, protocol: "UDP", port: 10_000 + at }),
    );
    const sourceRanges = range(ranges, (at) => `11.${at >> 8}.${at & 255}.1/32`);
    const slices = range(podCount / 3, (at) =>
      counted({
        ports,
        pods: names.map((node, index) => `10.${index + 1}.${at >> 8}.${at & 255} ${node}`).join(),
      }),
    );
    const events = [
      service({ name: "media", ingress: ["10.0.0.2"], ports, sourceRanges }),
      endpoints(...slices),
    ];
    return events.map((event) => ({ ...event, service: "default/media" }));
  }

  /** Counts how often the speaker reads a port or an EndpointSlice of a new Service, and how long its rules are. */
  function workFor(size) {
    reads.count = 0;
    const node = new Node1(media(size)).wait(2_000);
    const steps = difference({}, node.wanted);
    expect(node.elements("groups").size).toBe(1 + size.ports);
    return {
      reads: reads.count,
      bytes: steps.map(({ table, changes }) => nftScript(table, changes, 0)).join().length,
    };
  }

  test("costs at most ten times as much with ten times the ports, Pods and source ranges together", () => {
    const usual = workFor({ ports: 100, pods: 24, ranges: 40 });
    const large = workFor({ ports: 1_000, pods: 240, ranges: 400 });
    expect(large.reads).toBeLessThan(10.5 * usual.reads);
    expect(large.bytes).toBeLessThan(10 * usual.bytes);
  });

  test("gives the kernel a few elements when a Pod comes or goes, and at most once a second", () => {
    const [view, pods] = media({ pods: 3_000 });
    const node = new Node1([view, pods]).wait(5_000);
    node.transactions = [];
    const last = pods.pods.at(-1);
    for (const gone of [0, 1, 2, 3, 4]) node.play({ ...pods, pods: pods.pods.with(gone, last) }).wait(100);
    expect([node.transactions.length, node.wait(1_000).transactions.length]).toEqual([1, 2]);
    expect(node.takeElementCount()).toBeWithin(1, 50);
  });

  test.each([
    [{ ports: 2_501 }, "ports", 2_501],
    [{ pods: 4_863 }, "endpoints", 5_003],
    [{ ports: 500, ranges: 20_000 }, "endpoints", 20_524],
  ])("with %j is reported before a death, and is the only one without rules", (large, measure, size) => {
    const node = new Node1(media(large)).wait(500);
    const { oversizedServices, skippedServices } = node.speaker.state();
    expect([oversizedServices, skippedServices]).toMatchObject([
      [{ service: "default/media", measure, size }],
      undefined,
    ]);
    reads.count = 0;
    expect([node.lose().elements("groups").size, node.living]).toEqual([1, others]);
    // The search for a TCP port to probe reads each port once.
    expect(reads.count).toBeLessThanOrEqual(large.ports ?? 100);
    node.play(...media({})).wait(1_000);
    expect(node.elements("groups").size).toBe(101);
  });

  test("keeps its rules beside a namespace whose Services exceed the total", () => {
    const crowd = range(30, (at) => {
      const [{ view }, pods] = media({ ports: 200 });
      const key = `crowd/s${at}`;
      return [
        {
          type: "service",
          service: key,
          view: { ...view, namespace: "crowd", name: `s${at}`, ingress: [`10.0.0.${10 + at}`] },
        },
        { ...pods, service: key },
      ];
    });
    const node = new Node1([...crowd.flat(), ...media({ ports: 1_000 })]).lose();
    const skipped = node.speaker.state().oversizedServices.map(({ service }) => service);
    expect([skipped, node.elements("groups").size]).toEqual([range(10, (at) => `crowd/s${20 + at}`), 5_001]);
  });
});

test("a kernel that refuses the rules is reported before any node dies, and so is its repair", () => {
  const node = new Node1([], {}, "numgen").wait(10_000);
  expect(node.speaker.state().netAdmin).toMatchObject({ deadPodsError: "no module", problem: undefined });
  node.lacks = undefined;
  expect(node.wait(30_000).speaker.state().netAdmin.deadPodsError).toBeUndefined();
});
