/**
 * The rules touch only clients' packets. Node A has a Pod behind a bridge, one behind an interface without an address,
 * and a virtual machine on the bridge of its uplink. Each node translates the address to a server of its own.
 */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { bucketTable, bucketTables, trafficTables } from "#core/traffic/mod.ts";
import { deadPodTables } from "../rulesets.ts";
import { LineProcess } from "../support/line_process.ts";
import { must, run } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "ping");
const nodes = ["A", "B"];
const pods = ["bridged", "routed"];
const stations = [...nodes, ...pods, "client", "host", "vm", "vlan"];

describe.skipIf(lacking !== undefined)(
  `whose packets the rules touch${lacking ? ` (${lacking})` : ""}`,
  () => {
    let lan: L2Lan;
    const children = new Map<string, LineProcess>();
    const drivers = new Map<string, KernelDriver>();
    const sh = (name: string, script: string) => must(lan.command(name, "sh", "-ec", script));

    beforeAll(async () => {
      lan = new L2Lan(stations);
      for (const name of [...pods, "vm", "vlan"]) {
        lan.ip("lan", "link", "set", name, "netns", lan.namespace("A"));
        lan.ip("A", "link", "set", name, "up");
      }
      await sh(
        "A",
        `sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
      ip address flush eth0
      for each in uplink any-name; do ip link add $each type bridge; ip link set $each up; done
      ip link set uplink address 02:00:00:00:00:0a
      ip link set eth0 master uplink; ip link set vm master uplink; ip link set bridged master any-name
      ip address add 10.77.0.10/24 dev uplink; ip address add fd77::10/64 dev uplink
      ip address add 10.78.0.1/24 dev any-name; ip address add fd78::1/64 dev any-name
      ip route add 10.79.0.2 dev routed; ip route add fd79::2 dev routed`,
      );
      for (const [name, net, device] of [
        ["bridged", 78, "any-name"],
        ["routed", 79, "routed"],
        ["vlan", 80, "vlan"],
      ])
        await sh(
          name,
          `ip address flush eth0 scope global; ip address add 10.${net}.0.2/24 dev eth0; ip address add fd${net}::2/64 dev eth0
        for each in 10.${net}.0.1 fd${net}::1; do
          ip neighbour add $each lladdr ${lan.mac("A", device)} dev eth0; ip route add default via $each
        done`,
        );
      for (const name of ["B", "host"])
        await sh(name, "ip route add 10.78.0.0/15 via 10.77.0.10; ip route add fd78::/15 via fd77::10");
      await sh(
        "A",
        "ip route add 10.80.0.0/24 via 10.77.0.99 dev vlan onlink; ip route add fd80::/64 via fe80::99 dev vlan",
      );
      for (const each of ["10.77.0.99", "fe80::99"])
        lan.ip("A", "neighbour", "add", each, "lladdr", lan.mac("vlan"), "dev", "vlan");
      await sh("host", "ip address add 10.77.0.201/24 dev eth0; ip address add fd77::201/64 dev eth0");
      for (const each of ["10.77.0.200", "fd77::200"])
        lan.ip("client", "neighbour", "add", each, "lladdr", lan.mac("A", "uplink"), "dev", "eth0");
      for (const name of stations)
        children.set(
          name,
          new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`),
        );
      for (const name of [...nodes, "host", "routed"]) await children.get(name).ask({ do: "serve", name });
      for (const name of nodes) {
        drivers.set(name, await new KernelDriver(lan.namespace(name)).start());
        await sh(name, "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        await must(lan.command(name, "nft", "-f", "-"), {
          input: `table inet proxy { chain prerouting { type nat hook prerouting priority dstnat
          ip daddr 10.77.0.200 th dport 7 dnat ip to ${lan.address(name)}
          ip6 daddr fd77::200 th dport 7 dnat ip6 to ${lan.address6(name)}
        }; }`,
        });
      }
      // No name is excluded, so the speaker may announce on all of these.
      drivers.get("A").facts.interfaces = ["uplink", "any-name", "routed", "vlan"].map((name) => ({
        name,
        mac: lan.mac("A", name),
        isUsable: true,
      }));
    }, 60_000);
    afterAll(async () => {
      for (const child of [...children.values(), ...drivers.values()]) await child.end();
      lan?.remove();
    });

    describe.each([
      {
        family: "ipv4",
        address: "10.77.0.200",
        shared: "10.77.0.201",
        unannounced: "10.77.0.202",
        pod: "10.79.0.2",
      },
      { family: "ipv6", address: "fd77::200", shared: "fd77::201", unannounced: "fd77::202", pod: "fd79::2" },
    ])("$family", ({ family, address, shared, unannounced, pod: routedPod }) => {
      let flow = 0;
      const addressOf = (name) => (family === "ipv4" ? lan.address(name) : lan.address6(name));
      const servers = async (from: string, what = "tcp", to = address) => {
        const found = new Set();
        for (let turn = 0; turn < 30 && !found.has("silent"); turn++)
          found.add(await children.get(from).ask({ do: what, flow: `${family} ${flow++}`, address: to }));
        return [...found].sort().join();
      };
      const pings = async (from: string, to: string, seconds = 5) =>
        (await run(lan.command(from, "ping", "-c1", `-W${seconds}`, to))).stdout.includes(" 1 received");
      /** Node A has only these, and the counters. */
      async function want(parts: object, moved = []) {
        const counted = [address, shared, unannounced];
        const all = {
          buckets: bucketTables({ ports: [] }),
          pods: deadPodTables(address, []),
          counters: trafficTables({ counted, open: [], moved }, true),
          ...parts,
        };
        expect(Object.values((await drivers.get("A").want(all)).parts)).toEqual(["done", "done", "done"]);
      }

      test("buckets share the clients' connections, and the Pods' stay on their node", async () => {
        const members = [
          { node: "A", weight: 1 },
          { node: "B", weight: 1, gateway: addressOf("B") },
        ];
        const ports = [
          { address, ports: ["tcp . 7"], table: bucketTable(members, false), learnsUdpUntilMs: 0 },
        ];
        await want({ buckets: bucketTables({ node: "A", ports }) });
        expect(await servers("client")).toBe("A,B");
        for (const pod of pods) expect(await servers(pod), pod).toBe("A");
      }, 30_000);

      test("new TCP connections stay here while their bucket's owner is avoided, unless this node has no weight", async () => {
        const wantWeight = (weight: number) => {
          const members = [
            { node: "A", weight },
            { node: "B", weight: 1, gateway: addressOf("B") },
          ];
          const table = bucketTable(members, false);
          const ports = [{ address, ports: ["tcp . 7", "udp . 7"], table, learnsUdpUntilMs: 0 }];
          return want({ buckets: bucketTables({ node: "A", ports }) });
        };
        await wantWeight(1);
        await drivers.get("A").avoid("another node");
        expect(await servers("client")).toBe("A,B");
        await drivers.get("A").avoid("B");
        expect([await servers("client"), await servers("client", "udp")]).toEqual(["A", "A,B"]);
        await wantWeight(0);
        expect(await servers("client")).toBe("B");
        await wantWeight(1);
        await drivers.get("A").avoid("B", "delete");
        expect(await servers("client")).toBe("A,B");
      }, 30_000);

      test("after a move the clients' UDP flows are passed on, and the Pods' are not", async () => {
        const untilMs = Date.now() + 3_600_000;
        await want({}, [
          { address, forwardTo: { gateway: addressOf("B"), untilMs, learnsUdpUntilMs: untilMs } },
        ]);
        expect(await servers("client", "udp")).toBe("B");
        for (const pod of pods) expect(await servers(pod, "udp"), pod).toBe("A");
      }, 30_000);

      test("a living Pod is chosen for clients and for Pods", async () => {
        const listed = [
          { address: routedPod, node: "A" },
          { address: addressOf("host"), node: "dead" },
        ];
        const group = { protocol: "tcp", ports: [7], targetPorts: [7], pods: listed, dead: [] };
        await want({ pods: deadPodTables(address, [group]) });
        await drivers.get("A").avoid("dead");
        for (const caller of ["client", ...pods]) expect(await servers(caller), caller).toBe("routed");
      }, 30_000);

      test("a client's ping is answered, also on an interface without an address", async () => {
        await want({});
        expect([await pings("client", address), await pings("vlan", address)]).toEqual([true, true]);
      }, 30_000);

      test.each([...pods, "vm"])(
        "only the address's holder answers a ping from %s",
        async (from) => {
          await want({});
          // The ping must pass node A also where nobody answers ARP.
          if (from === "vm")
            lan.ip("vm", "neighbour", "replace", unannounced, "lladdr", lan.mac("host"), "dev", "eth0");
          expect([await pings(from, shared), await pings(from, unannounced, 1)]).toEqual([true, false]);
        },
        30_000,
      );

      test("a closed port refuses a client, and a virtual machine reaches it on the host that has the address", async () => {
        await want({});
        lan.ip("client", "neighbour", "replace", shared, "lladdr", lan.mac("A", "uplink"), "dev", "eth0");
        expect(await servers("client", "tcp", shared)).toBe("cut");
        for (const what of ["tcp", "udp"]) expect(await servers("vm", what, shared), what).toBe("host");
      }, 30_000);

      // In this network, an IPv6 client gets no answer from the host through node A, even on an open port.
      if (family === "ipv4")
        test("no port is refused on an address whose ports are too many to list", async () => {
          lan.ip("client", "neighbour", "replace", shared, "lladdr", lan.mac("A", "uplink"), "dev", "eth0");
          const answerWith = async (lists) => {
            await want({
              counters: trafficTables({ counted: [shared], open: [], moved: [], ...lists }, true),
            });
            return children.get("client").ask({ do: "tcp", flow: `${family} ${flow++}`, address: shared });
          };
          expect(await answerWith({})).toBe("cut");
          expect(await answerWith({ allOpen: [shared] })).toBe("host");
        }, 30_000);
    });
  },
);
