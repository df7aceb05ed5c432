// @lane cluster
/** docs/topologies.md#a-second-card: replies find their way back to a client behind a second network. */
import { beforeEach, expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { whileHolding } from "../e2e/support/held_connections.ts";
import { isAll } from "../run_all/runs.ts";
import { call, from, masquerade, podWith, sourcesOf, startServer } from "./harness/calls.ts";
import { until, untilSaid } from "./harness/client.ts";
import { modesOfRun } from "./harness/configuration.ts";
import { webImage } from "./harness/images.ts";
import { allBut, apply, drain, metallb, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { replaceSpeakers, uninstall } from "./harness/product.ts";
import {
  addSecondNetwork,
  edge,
  remote,
  removeSecondNetwork,
  setFirewall,
  shellOn,
  startEdgeRouter,
  stopEdgeRouter,
} from "./harness/second_network.ts";
import { onCluster, type Setup } from "./harness/setup.ts";
import { afterTest, cluster, runDuringTest, system, terminal } from "./harness/shared.ts";

const gateways = `${edge.ipv4},${edge.ipv6}`;
const pools = { second: ["10.20.0.20", "fd00:20::20"], routed: ["203.0.113.20", "fd00:113::20"] };
/** node3 announces nothing, so its Pod is always on another node. The Pod of node2 is on the host network. */
const kinds = [
  { node: "node3", policy: "Cluster" },
  { node: "node1", policy: "Local" },
  { node: "node2", policy: "Local" },
];
const addressesIn = (pool: keyof typeof pools): string[] =>
  kinds.flatMap((_, at) => pools[pool].map((start) => `${start}${at}`));
const everyAddress = [...addressesIn("second"), ...addressesIn("routed")];
const isIpv6 = (address: string): boolean => address.includes(":");
const host = (address: string): string => (isIpv6(address) ? `[${address}]` : address);

/** Port 9 has no server, so UDP gets an ICMP error. */
const services = Object.entries(pools).flatMap(([pool, starts]) =>
  kinds.map(({ node, policy }, at) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: `${pool}-${node}`,
      annotations: { "metallb.io/loadBalancerIPs": starts.map((start) => `${start}${at}`).join() },
    },
    spec: {
      type: "LoadBalancer",
      ipFamilyPolicy: "RequireDualStack",
      externalTrafficPolicy: policy,
      selector: { node },
      ports: [
        { name: "web", port: 80 },
        { name: "closed", port: 9, protocol: "UDP" },
      ],
    },
  })),
);
const onHost = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "on-host", labels: { node: "node2" } },
  spec: { nodeName: "node2", hostNetwork: true, containers: [{ name: "web", image: webImage }] },
};
const nodeSelectors = allBut("node3");
const peers = (router: string): object[] =>
  Object.entries(edge).map(([family, peerAddress]) =>
    metallb("BGPPeer", `${router.toLowerCase()}-${family}`, { myASN: 64500, peerASN: 64502, peerAddress }),
  );

const returnVia = (pool: string, value?: string): Promise<string> =>
  system(
    "annotate",
    "--overwrite",
    "ipaddresspool",
    pool,
    `metallb.io/return-via${value ? `=${value}` : "-"}`,
  );
const onNodes = async (script: string): Promise<string> =>
  (await Promise.all(nodes.map((node) => shellOn(node, script)))).join("");
const installed = (): Promise<string> =>
  onNodes(`for ip in 'ip -4' 'ip -6'; do $ip rule; $ip route show table all; done | grep 'proto 109' || true
    nft list tables | grep metallb_return || true`);

/** The addresses for which the command succeeds. They are tried at once. */
async function succeeding(
  addresses: string[],
  command: (address: string) => string,
  run: Run,
): Promise<string[]> {
  const tries = addresses.map((address) => `{ ${command(address)} >/dev/null && echo ${address}; } &`);
  const found = (await run(`${tries.join("\n")}\nwait`)).split("\n");
  return addresses.filter((address) => found.includes(address));
}

type Run = (script: string) => Promise<string>;
const on =
  (namespace: string): Run =>
  (script) =>
    shellOn(namespace, script);

/** Ten connections to each, so that every path of the router is used. */
const answering = (addresses: string[], run: Run = on("remote")): Promise<string[]> =>
  succeeding(
    addresses,
    (address) =>
      `curl -sf --fail-early -m 2 --noproxy '*' -H 'Connection: close' 'http://${host(address)}/?[1-10]'`,
    run,
  );

const untilAnswering = (addresses: string[], run?: Run): Promise<boolean> =>
  until("every address answers", async () => {
    expect(await answering(addresses, run)).toEqual(addresses);
    return true;
  });

const untilErrorsArrive = (): Promise<boolean> =>
  until("ICMP errors arrive", async () => {
    const refused = (address: string): string =>
      `echo | socat -t 2 - 'UDP:${host(address)}:9' 2>&1 | grep refused`;
    expect(await succeeding(everyAddress, refused, on("remote"))).toEqual(everyAddress);
    return true;
  });

async function annotate(): Promise<void> {
  await returnVia("second", gateways);
  await returnVia("routed", "peer");
  await untilAnswering(everyAddress);
}

const untilNothingInstalled = () =>
  until("nothing is left on the nodes", async () => (await installed()) === "");

const setRpFilter = (value: number): Promise<string> =>
  onNodes(`sysctl -qw net.ipv4.conf.all.rp_filter=${value}`);

/** FRR takes BIRD's place on the edge. */
async function changeToFrr(): Promise<void> {
  await system("delete", "bgppeers", "--all");
  await stopEdgeRouter();
  await startEdgeRouter("FRR");
  await apply(...peers("FRR"));
}

const setup: Setup = {
  rights: "profile",
  objects: [
    ...Object.entries(pools).map(([name, starts]) =>
      metallb("IPAddressPool", name, { addresses: starts.map((start) => `${start}0-${start}9`) }),
    ),
    metallb("L2Advertisement", "second", { ipAddressPools: ["second"], nodeSelectors }),
    metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"], nodeSelectors }),
    ...[web("node1"), onHost, web("node3"), ...services],
  ],
  lacking: existsSync("/usr/lib/frr/bgpd") ? undefined : "FRR",
};

/** Until the firewalls are on, replies take the default route and arrive. */
async function addNetworkAndFirewalls(): Promise<void> {
  afterTest(() => setRpFilter(0).then(removeSecondNetwork));
  await addSecondNetwork();
  await startEdgeRouter("BIRD");
  await apply(...peers("BIRD"));
  await untilNothingInstalled();
  await untilAnswering(everyAddress);
  for (const name of ["router", "edge"] as const) await setFirewall(name, true);
}

for (const proxyMode of modesOfRun)
  onCluster("nodes with two networks", { ...setup, proxyMode }, () => {
    beforeEach(addNetworkAndFirewalls);

    test("behind stateful firewalls, requests fail without return-via and succeed with it", async () => {
      await untilAnswering(everyAddress, on("edge"));
      expect(await answering(everyAddress)).toEqual([]);
      await annotate();
      await untilErrorsArrive();

      // A node, a Pod and a host of the second network get their replies directly.
      const inPod: Run = (script) =>
        cluster.exec(
          "node1",
          "sh",
          "-c",
          'ip netns exec "$(ls /run/netns | grep -m1 cni-)" bash -c "$0"',
          script,
        );
      const anywhere = addressesIn("second").slice(0, 2);
      for (const run of [on("node2"), inPod, on("edge")]) await untilAnswering(anywhere, run);
    });

    if (isAll)
      test("strict rp_filter drops requests without return-via, as a finding says; with it they pass, and keep their DSCP", async () => {
        await setFirewall("router", false);
        await setRpFilter(1);
        expect(await answering(everyAddress)).toEqual(everyAddress.filter(isIpv6));
        await untilSaid(
          "status",
          "on node1, node2, requests from other networks arrive on eth1 and are dropped",
        );
        await untilSaid("status", "requests from the router arrive on eth1 and are dropped");
        await setFirewall("router", true);

        await annotate();
        await untilErrorsArrive();
        const table = (chains: string): string =>
          `nft 'add table ip test; delete table ip test; table ip test { ${chains} }'`;
        const count = (hook: string): string =>
          `chain ${hook} { type filter hook ${hook} priority 0; ip saddr ${remote.ipv4} ip dscp af21 accept; ip saddr ${remote.ipv4} drop; };`;
        await shellOn(
          "remote",
          table("chain output { type filter hook output priority 0; ip dscp set af21; };"),
        );
        await onNodes(table(count("forward") + count("input")));
        try {
          await untilAnswering(everyAddress);
        } finally {
          await onNodes("nft delete table ip test");
          await shellOn("remote", "nft delete table ip test");
        }
      });
  });

if (isAll)
  onCluster("return-via", setup, () => {
    beforeEach(() => addNetworkAndFirewalls().then(annotate));

    test("the API server refuses a wrong value", async () => {
      await until("the webhook answers", () =>
        returnVia("second", "10.20.0").then(
          () => false,
          (error) => `${error}`.includes('write "peer", or one gateway for each family'),
        ),
      );
    });

    test("with strict rp_filter, connections survive a drain", async () => {
      await setRpFilter(1);
      const addresses = addressesIn("second").slice(0, 2);
      await untilAnswering(everyAddress);
      const macOf = async (address: string): Promise<string | undefined> =>
        /lladdr (\S+)/.exec(await shellOn("edge", `ip neighbour show ${address}`))?.[1];
      const macs = await Promise.all(addresses.map(macOf));
      const first = (await shellOn("node1", "ip link show eth1")).includes(macs[0] ?? "") ? "node1" : "node2";
      const command = (_: string, ...argv: string[]): string[] =>
        cluster.command("router", "nsenter", "--net=/run/netns/remote", ...argv);
      const held = await whileHolding({ command }, addresses, 50, async () => {
        await drain(first);
        for (const [at, address] of addresses.entries())
          await until(`${address} moves`, async () => (await macOf(address)) !== macs[at]);
        await untilAnswering(addresses);
      });
      expect(Object.values(held)).toMatchObject(addresses.map(() => ({ connections: 50, cut: 0 })));
    });

    test.each([
      ["second", "node3"],
      ["routed", "node3"],
    ] as const)("with strict rp_filter, a Pod calls out from pool %s on %s", async (pool, node) => {
      const at = kinds.findIndex((kind) => kind.node === node);
      const [ipv4 = "", ipv6 = ""] = pools[pool].map((start) => `${start}${at}`);
      const pod = await podWith(`node=${node}`);
      await setRpFilter(1);
      await masquerade();
      await startServer("remote");
      await system("annotate", "ipaddresspool", pool, "metallb.io/allow-egress=true");
      await cluster.kubectl("annotate", "service", `${pool}-${node}`, "metallb.io/egress=true");
      await until("the server sees the Service's address", async () => {
        expect(sourcesOf(await call(pod, remote))).toEqual(from({ ipv4, ipv6 }));
        return true;
      });
      // By now the speakers would have closed a path whose probes the filter drops.
      await Bun.sleep(6_000);
      expect(sourcesOf(await call(pod, remote))).toEqual(from({ ipv4, ipv6 }));
    });

    test("what another program removes comes back, also after the interface was down", async () => {
      await until("the rules for rp_filter are gone", async () => !(await installed()).includes("tos"));
      const before = await installed();
      await shellOn("node1", "nft flush table inet metallb_return; ip rule delete priority 30900");
      await shellOn("node2", "nft delete table inet metallb_return; ip -6 route flush table 10901");
      await shellOn(
        "node3",
        "ip link set eth1 down; ip link set eth1 up; ip address add fd00:20::13/64 dev eth1",
      );
      await until("all is as before", async () => (await installed()) === before);
      await untilAnswering(everyAddress);
    });

    test("a restart of all speakers changes no route and no rule", async () => {
      const monitor = `monitor-${Date.now()}`;
      await runDuringTest(monitor, "router", [
        "ip",
        "netns",
        "exec",
        "node1",
        "ip",
        "monitor",
        "route",
        "rule",
      ]);
      await replaceSpeakers();
      await untilAnswering(everyAddress);
      await untilSaid(
        "explain default/routed-node1",
        `replies leave by ${edge.ipv4} (bird-ipv4) on node1, node2`,
      );
      await shellOn("node1", "ip rule add priority 77 table 77; ip rule delete priority 77");
      const log = await until("the monitor shows a change", async () => {
        const text = await Bun.file(`${cluster.state}/logs/${monitor}.log`).text();
        return text.includes("Deleted 77:") && text;
      });
      expect(log).not.toContain("proto 109");
    });

    test("peer follows the sessions, also with FRR", async () => {
      await returnVia("second");
      await stopEdgeRouter();
      await untilNothingInstalled();
      await changeToFrr();
      await untilAnswering(addressesIn("routed"));
      expect(await answering(addressesIn("second"))).toEqual([]);
    });

    test("a gateway that does not answer is a finding, and the addresses stay announced", async () => {
      await returnVia("second", "10.20.0.2,fd00:20::2");
      for (const gateway of ["10.20.0.2", "fd00:20::2"])
        await untilSaid("status", `the gateway ${gateway} of metallb.io/return-via does not answer`);
      await untilAnswering(addressesIn("second"), on("edge"));
      await returnVia("second", `${edge.ipv4},fe80::1%eth1`);
      await shellOn("edge", "ip address add fe80::1/64 dev services");
      await untilAnswering(everyAddress);
      await until(
        "the finding ends",
        async () => !(await terminal().tryRun("metallb status")).stdout.includes("return-via"),
      );
    });

    test("routes that are accepted from the router also show the way back, and an uninstall leaves nothing", async () => {
      for (const pool of Object.keys(pools)) await returnVia(pool);
      await untilNothingInstalled();
      await changeToFrr();
      await untilAnswering(everyAddress, on("edge"));
      expect(await answering(everyAddress)).toEqual([]);
      const patch = {
        metadata: { annotations: { "metallb.io/accept-routes": "172.30.0.0/24, fd00:30::/64" } },
        spec: { enableGracefulRestart: true },
      };
      await system("patch", "bgppeer", "frr-ipv4", "frr-ipv6", "--type=merge", "-p", JSON.stringify(patch));
      await untilAnswering(everyAddress);

      await returnVia("second", gateways);
      await until("the rules are there", async () => (await installed()).includes("metallb_return"));
      expect(await installed()).toMatch(/172\.30\.0\.0\/24 .*proto 109/);
      await uninstall(terminal(), "kubectl delete -k k8s/manifests/recommended");
      await untilNothingInstalled();
    });
  });
