// @lane quiet
/** docs/services.md: nodes pass packets only along paths that a probe has proved. A client's requests are the judge. */

import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { must, run } from "../../support/run.ts";
import { whileHolding } from "../support/held_connections.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

setDefaultTimeout(120_000);

const nodes = ["node1", "node2", "node3"];
const allNodes = { "metallb.io/serve-from": "all-nodes" };
const address = "192.168.1.239";
const onSecondLink = "172.31.9.240";

describe.skipIf(lacking !== undefined)(`paths between nodes${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  const on = (station: string, ...argv: string[]) => must(env.lan.command(station, ...argv));
  const metallb = async (...args: string[]) => {
    const argv = [...metallbCommand, ...args, "--kubeconfig", env.cluster.kubeconfig];
    return (await run(argv, { env: { LANG: "C" } })).stdout.replace(/\s+/g, " ");
  };
  const until = (what: string, probe: () => Promise<boolean>) => eventually(what, probe, 40_000, 300);
  const untilStatusHas = (text: string) => until(text, async () => (await metallb("status")).includes(text));

  async function serve(name: string, address: string): Promise<string> {
    const head = { apiVersion: "metallb.io/v1beta1", metadata: { name, namespace: "metallb-system" } };
    const spec = { addresses: [`${address}/32`], autoAssign: false };
    await env.applyObject({ ...head, kind: "IPAddressPool", spec });
    await env.applyObject({ ...head, kind: "L2Advertisement", spec: { ipAddressPools: [name] } });
    await env.apply(name, { annotations: { ...allNodes, "metallb.io/address-pool": name } });
    return env.announcer(address);
  }

  /** Until 40 requests in a row are answered, by exactly these nodes. */
  async function untilServedBy(address: string, expected: string[]): Promise<void> {
    await until(`${expected} answer every request to ${address}`, async () => {
      const flags = ["--max-time", "1", "--fail-early", "--header", "Connection: close"];
      const { stdout } = await env.lan.run("client", "curl", ...flags, ...Array(40).fill(address));
      const by = Array.from(stdout.matchAll(/received by (node\d)/g), ([, node]) => node);
      return by.length === 40 && new Set(by).symmetricDifference(new Set(expected)).size === 0;
    });
  }

  let announcer: string;
  let first: string;
  let second: string;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
    announcer = await serve("web", address);
    [first, second] = nodes.filter((node) => node !== announcer);
  });
  beforeEach(() => untilServedBy(address, nodes));
  afterEach(async () => {
    await env.lan.nft("flush ruleset");
    await env.lan.run(first, "ip", "route", "delete", "192.0.0.0/24");
  });
  afterAll(() => env?.stop());

  test("behind a switch's source guard the announcer serves alone, a takeover waits, and status says why", async () => {
    await untilStatusHas("Failover without a delay");
    const chains = env.lan.stations.flatMap(({ role, name, port, address: own }) =>
      role === "node"
        ? `chain ${name} { type filter hook ingress device ${port} priority 0
            ip saddr != { ${own}, 10.244.0.0/16, ${address} } drop
          }`
        : [],
    );
    await env.lan.nft(`table netdev guard { ${chains.join("\n")}\n}`);
    await untilServedBy(address, [announcer]);
    await untilStatusHas("node1 and node2 forward no packets to each other (affected pairs: 3)");
    expect(await metallb("explain", "default/web")).not.toMatch(/serves \d\d %/);

    await untilStatusHas("Failover waits");
    const held = await whileHolding(env.lan, [address], 20, async () => {
      await env.cluster.control({ verb: "cut", station: announcer, cut: "bridge" });
      await Bun.sleep(2_000);
      await env.cluster.control({ verb: "heal", station: announcer });
    });
    expect(held[address]).toMatchObject({ cut: 0 });

    await env.lan.nft("delete table netdev guard");
    await untilServedBy(address, nodes);
    await untilStatusHas("Failover without a delay");
    await untilStatusHas("Nothing needs attention");
  });

  test("a node whose rp_filter drops what is passed to it is left out, and only that node", async () => {
    await on(first, "sysctl", "net.ipv4.conf.eth0.rp_filter=1");
    // The way back to the probes' source now leads through another interface.
    await on(first, "ip", "route", "add", "192.0.0.0/24", "dev", "lo");
    await untilServedBy(address, [announcer, second]);
    await untilStatusHas(`(affected pairs: 2)`);
    await untilStatusHas(`reverse path filter on ${first}`);
    await on(first, "ip", "route", "delete", "192.0.0.0/24");
    await untilServedBy(address, nodes);
  });

  test("an address on a second link is passed over that link, so strict rp_filter admits its clients", async () => {
    onTestFinished(async () => {
      await env.cluster.kubectl("annotate", "nodes", "--all", "metallb.io/drain-");
      await env.delete("second");
      await env.cluster.kubectl("delete", "-n=metallb-system", "l2advertisement,ipaddresspool", "second");
      for (const node of nodes) await on(node, "ip", "link", "delete", "eth1");
      await env.announcer(address, (node) => node === announcer);
    });
    await env.lan.addSegment();
    for (const [at, node] of nodes.entries()) {
      await on(node, "ip", "address", "add", `172.31.9.1${at}/24`, "dev", "eth1");
      await on(node, "sysctl", "net.ipv4.conf.eth0.rp_filter=1", "net.ipv4.conf.eth1.rp_filter=2");
    }
    const from = await serve("second", onSecondLink);
    await untilServedBy(onSecondLink, nodes);
    const held = await whileHolding(env.lan, [onSecondLink], 50, async () => {
      await env.cluster.kubectl("annotate", "node", from, "metallb.io/drain=true");
      await env.announcer(onSecondLink, (node) => node !== from);
      await untilServedBy(
        onSecondLink,
        nodes.filter((node) => node !== from),
      );
    });
    expect(held[onSecondLink]).toMatchObject({ cut: 0 });
  });
});
