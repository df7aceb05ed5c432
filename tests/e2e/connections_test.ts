// @lane quiet
/** docs/connections.md in the sandbox: what happens to the rules when a speaker or its surroundings change. */

import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { run } from "../support/run.ts";
import { FailoverEnvironment, lacking, type Served } from "./failover/environment.ts";
import { holdConnections } from "./support/held_connections.ts";

describe.skipIf(lacking !== undefined)(`connections${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  let web: Served;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
    web = await env.serve("web");
  }, 90_000);
  afterEach(async () => {
    await env.lan.run("node2", "nft", "delete table ip early");
    await drain(web.announcer, "-");
    await env.announcer(web.address, (node) => node === web.announcer);
  }, 60_000);
  afterAll(() => env?.stop());

  const metric = async (node: string, name: string): Promise<number> => {
    const text = await (await env.cluster.get(`speaker-${node}`, "/metrics")).text();
    return Number(new RegExp(`^metallb_traffic_${name}{.*} (\\d+)$`, "m").exec(text)?.[1]);
  };
  const drain = (node: string, value: string) =>
    env.cluster.kubectl("annotate", "node", node, `metallb.io/drain${value}`);
  const status = async (): Promise<string> => {
    const flags = ["--kubeconfig", env.cluster.kubeconfig];
    return (await run([...metallbCommand, "status", ...flags], { env: { LANG: "C.UTF-8" } })).stdout;
  };

  test("a drain keeps and counts its connections, also when a firewall removes all tables afterwards", async () => {
    const { address, announcer } = web;
    await using held = await holdConnections(env.lan, [address], 100);
    await eventually("they are counted", async () => (await metric(announcer, "connections_total")) >= 100);
    await drain(announcer, "=true");
    const next = await env.announcer(address, (node) => node !== announcer);
    await eventually("status shows them", async () =>
      (await status()).includes("drained, connections: 100 "),
    );
    expect(await metric(announcer, "drained_connections")).toBe(100);
    expect(await metric(next, "passed_on_packets_total")).toBeGreaterThan(0);

    // The node still serves the connections, and its next speaker must know that.
    const pods = ["pods", "-n", "metallb-system", "-l", "component=speaker"];
    await env.cluster.kubectl("delete", ...pods, `--field-selector=spec.nodeName=${announcer}`);
    await eventually(
      "the new speaker counts them",
      async () => (await metric(announcer, "drained_connections")) === 100,
    );
    // Both ends of the move have had a restart.
    await env.cluster.kubectl("delete", ...pods, `--field-selector=spec.nodeName=${next}`);
    await eventually(
      "the new speaker passes on",
      async () => (await metric(next, "passed_on_packets_total")) > 0,
    );
    await env.announcer(address, (node) => node === next);
    expect((await held.end())[address]).toMatchObject({ cut: 0 });
    await eventually("none is left", async () => (await metric(announcer, "drained_connections")) === 0);

    await env.lan.run(next, "nft", "delete", "table", "ip", "metallb");
    await eventually("the rules are back", async () => {
      await metric(next, "rules_ok_bool");
      return (await env.lan.run(next, "nft", "list", "map", "ip", "metallb", "gateways")).stdout.includes(
        address,
      );
    });
    await drain(announcer, "-");
    await env.announcer(address, (node) => node === announcer);
  }, 120_000);

  test("if nft fails the node still announces, and status says why", async () => {
    const { address, announcer } = web;
    await drain(announcer, "=true");
    await env.announcer(address, (node) => node !== announcer);
    // The kernel refuses every change of a table that another process owns.
    const owner = Bun.spawn(env.lan.command(announcer, "nft", "--interactive"), {
      stdin: "pipe",
      stdout: "ignore",
    });
    onTestFinished(() => owner.kill());
    owner.stdin.write("delete table ip metallb; add table ip metallb { flags owner; }\n");
    await eventually("the table has an owner", async () =>
      (await env.lan.run(announcer, "nft", "list", "table", "ip", "metallb")).stdout.includes("flags owner"),
    );
    await drain(announcer, "-");
    await eventually("it answers", async () => (await env.lan.answerer(address)) === announcer);
    expect((await env.lan.run("client", "curl", "-m3", address)).stdout).toContain(
      `received by ${announcer}`,
    );
    await eventually("status names it", async () =>
      new RegExp(`nftables rules have no effect: ${announcer}\n.*\n.*not permitted`).test(await status()),
    );
    owner.kill();
    await eventually("it has recovered", async () => (await metric(announcer, "rules_ok_bool")) === 1);
  }, 120_000);

  test("status names the node where the packets are taken before the rules, and no other", async () => {
    const { address } = web;
    const clusterIp = await env.cluster.kubectl("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
    const early = `table ip early {
      chain requests { type filter hook prerouting priority -300; ip daddr ${address} ip daddr set ${clusterIp}; }
      chain replies { type filter hook postrouting priority 300; ip saddr ${clusterIp} ip saddr set ${address}; }
    }`;
    const named = async () =>
      Array.from(
        (await status()).matchAll(/Failover waits.* the proxy on (\w+) bypasses nftables/g),
        ([, node]) => node,
      );
    await env.lan.run("node2", "nft", early);
    await eventually("status names one", async () => (await named()).length > 0, 90_000, 2_000);
    expect(await named()).toEqual(["node2"]);
    expect(await metric("node2", "rules_ok_bool")).toBe(0);
    await env.lan.run("node2", "nft", "delete table ip early");
    await eventually("status names none", async () => (await named()).length === 0, 60_000, 2_000);
  }, 180_000);
});
