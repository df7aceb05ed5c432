/** The rules of `metallb.io/egress` in the kernel. A announces, and each node has a Pod's address on its loopback. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { egressTables, portsOfSlices } from "#core/traffic/mod.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "conntrack");
const nodes = ["A", "B", "C"];
const range = (text: string) => prefixToRange(parsePrefix(text));

describe.skipIf(lacking !== undefined)(`egress rules${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  const children = new Map<string, LineProcess>();
  const drivers = new Map<string, KernelDriver>();
  const nft = (station: string, input: string) => must(lan.command(station, "nft", "-f", "-"), { input });

  beforeAll(async () => {
    lan = new L2Lan([...nodes, "server"]);
    for (const name of [...nodes, "server"]) {
      children.set(name, new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`));
      await children.get(name).ask({ do: "serve", name: "source" });
    }
    for (const node of nodes) {
      drivers.set(node, await new KernelDriver(lan.namespace(node)).start());
      await nft(
        node,
        'table inet pods { chain out { type nat hook postrouting priority srcnat; oifname "eth0" ct state new masquerade; }; }',
      );
    }
  }, 60_000);
  afterAll(async () => {
    for (const child of [...children.values(), ...drivers.values()]) await child.end();
    lan?.remove();
  });

  describe.each([
    { family: "ipv4", address: "10.77.0.200", podStem: "10.244.0.", length: 32 },
    { family: "ipv6", address: "fd77::200", podStem: "fd44::", length: 128 },
  ])("$family", ({ family, address, podStem, length }) => {
    let round = 0;
    const own = (station: string) => (family === "ipv4" ? lan.address(station) : lan.address6(station));
    const podOn = (node: string) => `${podStem}${nodes.indexOf(node) + 1}`;
    /** The source that the other station sees, as address and port. */
    async function call(node: string, what: "tcp" | "udp", flow = "", more = {}, to = "server") {
      const command = {
        do: what,
        flow: `${family} ${round} ${flow}`,
        address: own(to),
        from: podOn(node),
        ...more,
      };
      const [seen, port] = (await children.get(node).ask(command)).split(" ");
      return { seen, port: Number(port) };
    }

    async function deal(order: string[], source = {}, leaseEndsAt?: number) {
      const slices = portsOfSlices([...order.map((node) => ({ node })), {}]);
      for (const [at, node] of nodes.entries()) {
        const others = [...slices].filter(([name]) => name !== node);
        const wanted = egressTables({
          sources: [{ address, pods: [podOn(node)], ports: slices.get(node), ...source }],
          replies: [
            {
              address,
              servicePorts: [25],
              slices: others.map(([name, ports]) => ({ ...ports, gateway: own(name) })),
              first: at > 0 ? own("A") : undefined,
              next: nodes[at + 1] && own(nodes[at + 1]),
            },
          ],
          inside: nodes.map((each) => range(`${own(each)}/${length}`)),
        });
        const { parts } = await drivers.get(node).want({ egress: wanted }, [], leaseEndsAt);
        expect(parts).toEqual({ egress: "done" });
      }
      return slices;
    }

    beforeAll(() => {
      for (const node of nodes)
        lan.ip(node, "address", "add", `${podOn(node)}/${length}`, "dev", "lo", "nodad");
      lan.ip("server", "neighbour", "replace", address, "lladdr", lan.mac("A"), "dev", "eth0");
    });
    beforeEach(() => void round++);

    test("each node's Pod is seen at the address, in that node's slice", async () => {
      const slices = await deal(nodes);
      for (const node of nodes)
        for (const what of ["tcp", "udp"] as const) {
          const { seen, port } = await call(node, what);
          expect(seen).toBe(address);
          expect(port).toBeWithin(slices.get(node).first, slices.get(node).last + 1);
        }
    }, 30_000);

    test("a reply in fragments arrives", async () => {
      await deal(nodes);
      expect((await call("C", "udp", "", { bytes: 4_000 })).seen).toBe(address);
    }, 30_000);

    test("connections outlast a change of the slices", async () => {
      await deal(nodes);
      const all = () => Promise.all(nodes.flatMap((node) => [call(node, "tcp"), call(node, "udp")]));
      const before = await all();
      expect(before.map(({ seen }) => seen)).toEqual(Array(6).fill(address));
      for (const order of [
        ["B", "C", "A"],
        ["C", "A", "B"],
      ]) {
        await deal(order);
        expect(await all()).toEqual(before);
      }
    }, 30_000);

    test("an ICMP error finds the node of its connection", async () => {
      await deal(nodes);
      await nft(
        "server",
        "table inet closed { chain c { type filter hook input priority 0; tcp dport 7 reject with icmpx admin-prohibited; }; }",
      );
      try {
        for (const node of nodes) expect((await call(node, "tcp")).seen).toBe("cut");
      } finally {
        await nft("server", "delete table inet closed");
      }
    }, 30_000);

    test("without a slice the source port stays, and the search finds the node", async () => {
      await deal(nodes, { ports: undefined });
      const localPort = 5_000 + round;
      expect(await call("C", "tcp", "", { localPort })).toEqual({ seen: address, port: localPort });
    }, 30_000);

    test("a Pod outside the known ranges is left alone if its route leads through a node", async () => {
      await deal(nodes);
      const route = (verb: string) => lan.ip("B", "route", verb, podOn("C"), "via", own("C"));
      route("add");
      try {
        expect((await call("B", "tcp", "", { address: podOn("C") })).seen).toBe(own("B"));
      } finally {
        route("delete");
      }
    }, 30_000);

    test("nodes, other destinations and an ended lease leave the ordinary way", async () => {
      await deal(nodes);
      expect((await call("B", "tcp", "node", {}, "C")).seen).toBe(own("B"));
      await deal(nodes, { destinations: [range("192.0.2.0/24"), range("2001:db8::/32")] });
      expect((await call("B", "tcp", "other")).seen).toBe(own("B"));
      await deal(nodes, { destinations: [range(`${own("server")}/${length}`)] });
      expect((await call("B", "tcp", "listed")).seen).toBe(address);
      await deal(nodes, {}, 0);
      expect((await call("B", "tcp", "ended")).seen).toBe(own("B"));
    }, 30_000);
  });
});
