// @lane quiet
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { arpSockets, blockReceive } from "../support/block_receive.ts";
import { firstPool } from "../support/manifests.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

describe.skipIf(lacking !== undefined)(`links that change${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
  }, 90_000);
  beforeEach(() => env.untilSettled(), 60_000);
  afterEach(() => env?.cleanUp(), 30_000);
  afterAll(() => env?.stop());

  test("a speaker notices that its ARP responder receives nothing, and replaces it", async () => {
    const { address, announcer } = await env.serve("deaf");
    const pid = await env.speakerPid(announcer);
    const before = arpSockets(pid);
    expect(before.length).toBeGreaterThan(0);
    blockReceive(pid);
    await eventually("its sockets are others", () => {
      const now = arpSockets(pid);
      return now.length === before.length && now.every((socket) => !before.includes(socket));
    });
    await eventually("it answers again", async () => (await env.lan.answerer(address)) === announcer);
  }, 60_000);

  test("a node whose announcing link lost its carrier gives the address up at once", async () => {
    const { address, announcer } = await env.serve("carrier");
    const since = Date.now();
    await env.cluster.sandbox("cut", "--carrier", announcer);
    // The node still reaches the API, so only its own link state makes it stop.
    await eventually(`${announcer} announces it no longer`, async () => {
      return !(await env.announced(address)).includes(announcer);
    });
    const taken = await env.witness.first(
      since,
      (frame) => frame.address === address && frame.by !== announcer,
      30_000,
    );
    expect(taken).toBeDefined();
    console.log(
      `carrier lost: ${taken?.by} announces ${(taken?.atMs ?? 0) - since} ms after the command began`,
    );
  }, 60_000);

  test("an interface that is deleted and created again under its name answers with its new MAC", async () => {
    // Its only candidate. On a busy machine each new link counts as a failure, and the third makes a node come last.
    const { address, announcer } = await env.serve("recreated", { policy: "Local" });
    const station = env.lan.station(announcer);
    const mac = "02:00:00:00:14:14";
    await using replugged = new AsyncDisposableStack();
    replugged.defer(() => env.lan.replug(announcer, station.mac));
    await env.lan.replug(announcer, mac);
    await eventually("it is answered with the new MAC", async () => {
      const macs = new Set(await env.lan.answerers(address));
      return macs.size === 1 && macs.has(mac);
    });
    await replugged.disposeAsync();
    await eventually("and with the old one when that is back", async () => {
      return (await env.lan.answerer(address)) === announcer;
    });
  }, 60_000);

  test("an interface that is a slave or down sends no extra answer: one reply to a request", async () => {
    const { address, announcer } = await env.serve("one-reply", { policy: "Local" });
    const { namespace } = env.lan.station(announcer);
    onTestFinished(async () => {
      for (const device of ["slave", "spare", "aggregate"])
        await env.lan.run(announcer, "ip", "link", "del", device);
    });
    // Two more ports of the LAN on the node: one is the slave of a bridge that is down, the other is down
    // itself.
    for (const [device, state] of [
      ["slave", "up"],
      ["spare", "down"],
    ]) {
      const peer = ["type", "veth", "peer", "name", `st-${device}`];
      await env.lan.bridge("link", "add", `${device}`, "netns", namespace, ...peer);
      await env.lan.bridge("link", "set", `st-${device}`, "master", "br0", "up");
      await env.lan.run(announcer, "ip", "link", "set", `${device}`, `${state}`);
    }
    await env.lan.run(announcer, "ip", "link", "add", "aggregate", "type", "bridge");
    await env.lan.run(announcer, "ip", "link", "set", "slave", "master", "aggregate");
    const requests = 10;
    await eventually("the slave is silent", async () => {
      return (await env.lan.answerers(address, requests)).length === requests;
    });
    expect(new Set(await env.lan.answerers(address, requests))).toEqual(new Set([announcer]));
  }, 60_000);

  test("the announcer joins the solicited-node group of each address, and leaves it with the last", async () => {
    await env.cluster.apply(
      firstPool.replace("  - 192.168.1.240-192.168.1.250", "$&\n  - fd00:1::240-fd00:1::250"),
    );
    const { name, announcer } = await env.serve("dual-stack", { families: "RequireDualStack" });
    const path = "jsonpath={.status.loadBalancer.ingress[1].ip}";
    const address = await env.cluster.kubectl("get", "service", name, "-o", path);
    expect(await env.announced(address)).toEqual([announcer]);
    // RFC 4291 §2.7.1: ff02::1:ff00:0/104 and the last 24 bits, as the kernel lists it.
    const group = `ff0200000000000000000001ff00${address.split(":").at(-1)?.padStart(4, "0")}`;
    const isIn = async (node: string) => {
      const { stdout } = await env.lan.run(node, "cat", "/proc/net/igmp6");
      return stdout.split("\n").some((line) => line.includes("eth0") && line.includes(group));
    };
    await eventually(`${announcer} is in the group`, () => isIn(announcer));
    const solicitation = ["ndisc6", "-m", "-n", "-r", "1", "-w", "1000", address, "eth0"];
    const { stdout } = await env.lan.run("client", ...solicitation);
    expect(stdout.toLowerCase()).toContain(env.lan.station(announcer).mac);
    await env.delete(name);
    await eventually(`${announcer} has left the group`, async () => !(await isIn(announcer)));
  }, 60_000);
});
