// @lane quiet
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { L2Capture } from "./harness/l2_capture.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { L2Node } from "./harness/l2_node.ts";
import { L2Tcpdump } from "./harness/l2_tcpdump.ts";
import { cannotRun } from "./harness/netns_pair.ts";

/** Probes before an address is used for the first time, and conflicts with another host. */
const skipReason = cannotRun("arping", "ndisc6", "tcpdump");
const vip = "10.77.0.240";
const vip6 = "fd77::240";
const limitMs = 20_000;
setDefaultTimeout(60_000);

describe.skipIf(skipReason !== undefined)(
  `Probes on real frames${skipReason ? `: ${skipReason}` : ""}`,
  () => {
    let lan: L2Lan;
    let nodes: L2Node[] = [];
    let captures: { stop(): Promise<void> }[] = [];

    beforeAll(() => {
      lan = new L2Lan(["node1", "node2", "client"]);
    });
    afterEach(async () => {
      await Promise.all([...nodes.map((node) => node.kill()), ...captures.map((capture) => capture.stop())]);
      nodes = [];
      captures = [];
      lan.ip("node1", "link", "set", "eth0", "up");
    });
    afterAll(() => lan?.remove());

    async function start(name: string): Promise<L2Node> {
      const node = new L2Node(lan, name);
      nodes.push(node);
      await node.until("interfaces", ({ interfaces }) =>
        interfaces.some((each) => each.addresses.some((text) => text.startsWith("fe80:"))),
      );
      return node;
    }

    async function capture(): Promise<L2Capture> {
      const started = await L2Capture.start(lan, "client");
      captures.push(started);
      return started;
    }

    const probe = (node: L2Node, ...addresses: string[]) =>
      node.command({
        do: "answer",
        addresses: addresses.map((address) => ({ address, interfaces: [], needsProbe: true })),
      });
    /** The nodes that answer; multicast answers to other requests may be included. */
    const asked = (address: string) => [
      ...new Set(address.includes(":") ? lan.ndisc6("client", address) : lan.answerers(address)),
    ];

    test("a free address is probed three times, and then announced and answered", async () => {
      const node = await start("node1");
      const seen = await capture();
      const ownedAt = Date.now();
      probe(node, vip);
      const { at } = await node.until("announced");
      await eventually("the announcement arrives", () => seen.gratuitous(vip).length >= 2, limitMs);
      const probes = seen.probes(vip);
      expect(probes.map(({ source, destination }) => [source, destination])).toEqual(
        Array(3).fill([lan.mac("node1"), "ff:ff:ff:ff:ff:ff"]),
      );
      const times = [...probes.map((each) => each.at), seen.gratuitous(vip)[0]?.at ?? 0];
      // Counted from the command: a frame that leaves late shortens the gap to the next one.
      for (const [index, sentAt] of times.entries())
        expect(sentAt - ownedAt).toBeGreaterThanOrEqual(index * 100 - 10);
      expect(at - ownedAt).toBeGreaterThanOrEqual(290);
      expect(lan.answerers(vip)).toEqual([lan.mac("node1")]);
      expect(node.reports.filter(({ type }) => type === "conflict")).toEqual([]);
      // Once it is announced it is not probed again, whatever other hosts send.
      probe(node, vip);
      await Bun.sleep(300);
      expect(seen.probes(vip)).toHaveLength(3);
    });

    test("IPv6 probes come from the unspecified address, go to the group, and have a nonce (RFC 7527)", async () => {
      const node = await start("node1");
      const lines: string[] = [];
      const filter = ["-v", "-x", "icmp6 and ip6[40] == 135 and src host ::"];
      captures.push(await L2Tcpdump.start(lan, "client", filter, (line) => lines.push(line)));
      probe(node, vip6);
      await node.until("announced", ({ address }) => address === vip6);
      const output = () => lines.join("\n");
      const count = () =>
        output().match(/:: > ff02::1:ff00:240: .*neighbor solicitation.*who has fd77::240/g);
      await eventually("three questions", () => count()?.length === 3, limitMs);
      expect(output().match(/\[icmp6 sum ok\]/g)).toHaveLength(3);
      expect(output().match(/33:33:ff:00:02:40/g)).toHaveLength(3);
      expect(output().match(/option \(14\), length 8 \(1\)/g)).toHaveLength(3);
      expect(lan.ndisc6("client", vip6)).toEqual([lan.mac("node1")]);
    });

    test.each([vip, vip6])(
      "%s, which another host has, is not announced until that host gives it up",
      async (address) => {
        const node = await start("node1");
        const prefix = `${address}/${address.includes(":") ? 128 : 32}`;
        lan.ip("node2", "addr", "add", prefix, "dev", "eth0", ...(address.includes(":") ? ["nodad"] : []));
        try {
          probe(node, address);
          const conflict = await node.until("conflict");
          expect(conflict).toMatchObject({
            address,
            phase: "probe",
            mac: lan.mac("node2"),
            ownMac: lan.mac("node1"),
            interface: "eth0",
          });
          expect(asked(address)).toEqual([lan.mac("node2")]);
          await Bun.sleep(1_500);
          expect(asked(address)).toEqual([lan.mac("node2")]);
          expect(node.reports.filter(({ type }) => type === "announced")).toEqual([]);
        } finally {
          lan.ip("node2", "addr", "del", prefix, "dev", "eth0");
        }
        await node.until("announced", () => true, { timeoutMs: 10_000 });
        expect(asked(address)).toEqual([lan.mac("node1")]);
      },
    );

    test.each([vip, vip6])("if two nodes probe %s at the same moment, one announces it", async (address) => {
      const both = await Promise.all([start("node1"), start("node2")]);
      for (const node of both) probe(node, address);
      const announced = () => both.filter(({ reports }) => reports.some(({ type }) => type === "announced"));
      await eventually("one of them announces", () => announced().length > 0, 10_000);
      const [winner] = announced();
      await Bun.sleep(1_500);
      expect(announced()).toEqual(winner ? [winner] : []);
      expect(asked(address)).toEqual([lan.mac(winner?.name ?? "")]);
    });

    test("hundreds of new addresses repeat single frames, and a takeover among them both", async () => {
      const node = await start("node1");
      const unused = Array.from({ length: 300 }, (_, index) => `10.88.${index >> 8}.${index & 255}`);
      const addresses = [vip, ...unused].map((address) => ({
        address,
        interfaces: [],
        needsProbe: address !== vip,
      }));
      node.command({ do: "answer", addresses });
      const sent = (address = ""): number => node.counters(address)?.gratuitous ?? 0;
      await eventually("the takeover has more frames than a thin burst", () => sent(vip) > 6, 20_000);
      await Bun.sleep(3_000);
      expect(sent(unused.at(-1))).toBeWithin(3, 7);
    });

    test("a takeover is announced without a probe", async () => {
      const node = await start("node1");
      const seen = await capture();
      node.own(vip);
      await node.until("announced");
      await eventually("the announcement arrives", () => seen.gratuitous(vip).length >= 2, limitMs);
      expect(seen.probes(vip)).toEqual([]);
    });

    test("an owned address is defended once in ten seconds, and kept (RFC 5227 §2.4)", async () => {
      const node = await start("node1");
      node.own(vip);
      await node.until("announced");
      // Waits for the end of the burst: later frames are the defence.
      await Bun.sleep(4_700);
      const seen = await capture();
      lan.arping("node2", "10.77.0.99", 1, "-S", vip);
      expect(await node.until("conflict")).toMatchObject({
        phase: "owned",
        mac: lan.mac("node2"),
        ownMac: lan.mac("node1"),
      });
      const defended = () => seen.gratuitous(vip).filter(({ source }) => source === lan.mac("node1"));
      await eventually("it is defended", () => defended().length === 2, limitMs);
      const after = node.reports.length;
      await Bun.sleep(1_100);
      lan.arping("node2", "10.77.0.99", 1, "-S", vip);
      await node.until("conflict", () => true, { after });
      await Bun.sleep(300);
      expect(defended().map(({ operation }) => operation)).toEqual(["request", "reply"]);
      expect(lan.answerers(vip)).toEqual([lan.mac("node1")]);
    });

    test("an address without a usable interface is probed once there is one", async () => {
      const node = await start("node1");
      const seen = await capture();
      lan.ip("node1", "link", "set", "eth0", "down");
      await node.until("interfaces", ({ interfaces }) => interfaces.some((each) => each.unusable === "down"));
      probe(node, vip);
      await Bun.sleep(500);
      lan.ip("node1", "link", "set", "eth0", "up");
      await node.until("announced");
      // A switch may drop the first frames of a port that just came up.
      await eventually("it was asked for", () => seen.probes(vip).length > 0, limitMs);
      expect(seen.probes(vip).length).toBeLessThanOrEqual(3);
    });
  },
);
