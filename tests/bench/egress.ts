/**
 * `metallb.io/egress` beside a Pod network's masquerade. All kernels work in the Pod's and the server's threads, so the
 * last two rows include a second node's work, which another machine does in a cluster. `--rounds N`.
 */
import { parseArgs } from "node:util";
import { egressTables, portsOfSlices } from "#core/traffic/mod.ts";
import { KernelDriver } from "../integration/harness/kernel_driver.ts";
import { L2Lan } from "../integration/harness/l2_lan.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { wholeNumber } from "../whole_number.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { median, table } from "./measure.ts";

const { values } = parseArgs({ options: { rounds: { type: "string", default: "9" } } });
const rounds = wholeNumber(values.rounds);
const [address, pod] = ["10.77.0.200", "10.244.0.2"];
const lan = new L2Lan(["node", "announcer", "server", "pod"]);
const server = lan.address("server");
const iperfServer = Bun.spawn(lan.command("server", "iperf3", "--server"), { stdout: "ignore" });
const children = ["pod", "server"].map(
  (name) => new LineProcess(lan.namespace(name), `${import.meta.dir}/all_nodes_child.ts`),
);
const drivers = ["node", "announcer"].map((name) => new KernelDriver(lan.namespace(name)));
cleanUpOnSignal(cleanUp);
try {
  await measure();
} finally {
  await cleanUp();
}

async function connectPod(): Promise<void> {
  lan.ip("pod", "link", "delete", "eth0");
  lan.ip("node", "link", "add", "pod", "type", "veth", "peer", "name", "eth0", "netns", lan.namespace("pod"));
  for (const [station, name, own] of [
    ["node", "pod", "10.244.0.1"],
    ["pod", "eth0", pod],
  ]) {
    lan.ip(station, "address", "add", `${own}/24`, "dev", name);
    lan.ip(station, "link", "set", name, "up");
  }
  lan.ip("pod", "route", "add", "default", "via", "10.244.0.1");
  for (const node of ["node", "announcer"])
    for (const setting of ["ip_forward=1", "conf.all.send_redirects=0", "conf.eth0.send_redirects=0"])
      lan.sysctl(node, `net.ipv4.${setting}`);
  // Each round flushes conntrack, so the server must forget closed connections too.
  lan.sysctl("server", "net.ipv4.tcp_max_tw_buckets=0");
  // On the announcer too, where it turns conntrack on.
  for (const node of ["node", "announcer"])
    await must(lan.command(node, "nft", "-f", "-"), {
      input:
        "table ip pods { chain out { type nat hook postrouting priority srcnat; ip saddr 10.244.0.0/16 masquerade random,fully-random; }; }",
    });
}

/** `by`: the station that gets the replies. */
async function announce(isEgress: boolean, by: string): Promise<void> {
  const ports = portsOfSlices([{ node: "node" }, {}, {}, {}]).get("node");
  const reply = (station: string, slice: object) => ({
    address,
    servicePorts: [25],
    slices: [{ ...slice, gateway: lan.address(station) }],
  });
  const rules = [
    {
      sources: [{ address, pods: [pod], ports }],
      replies: [reply("announcer", { first: 20_000, last: 30_000 })],
    },
    { sources: [], replies: [reply("node", ports)] },
  ];
  for (const [at, driver] of drivers.entries())
    await driver.want({
      egress: egressTables({ ...(isEgress ? rules[at] : { sources: [], replies: [] }), inside: [] }),
    });
  for (const each of [address, lan.address("node")])
    lan.ip("server", "neighbour", "replace", each, "lladdr", lan.mac(by), "dev", "eth0");
}

async function measure(): Promise<void> {
  await connectPod();
  for (const driver of drivers) await driver.start();
  await children[1].ask({ do: "greet" });
  const loads = {
    "out, Gbit/s": () => iperf([]),
    "in, Gbit/s": () => iperf(["--reverse"]),
    "connections/s": async () => {
      await must(lan.command("node", "conntrack", "--flush"));
      return children[0].ask({ do: "connections", address: server });
    },
  };
  const variants = Object.entries({
    masquerade: [false, "node"],
    "masquerade, again": [false, "node"],
    "egress, on the announcer": [true, "node"],
    "egress, replies passed on": [true, "announcer"],
    "masquerade, replies routed by another node": [false, "announcer"],
  }).map(([name, by]) => ({ name, by, rates: Object.keys(loads).map((): number[] => []) }));
  for (let round = 0; round < rounds; round++) {
    const first = round % variants.length;
    for (const { by, rates } of [...variants.slice(first), ...variants.slice(0, first)]) {
      await announce(...by);
      for (const [at, load] of Object.values(loads).entries()) rates[at].push(await load());
    }
  }
  table(
    `Medians of ${rounds} rounds; a share is that of the masquerade in the same round`,
    ["", ...Object.keys(loads).flatMap((name) => [name, "%"])],
    variants.map(({ name, rates }) => [
      name,
      ...rates.flatMap((each, at) => [
        median(each),
        median(each.map((rate, round) => (100 * rate) / variants[0].rates[at][round])),
      ]),
    ]),
  );
}

/** The server needs a moment between two tests. */
function iperf(flags: readonly string[]): Promise<number> {
  const command = lan.command("pod", "iperf3", "--client", server, "--time=1", "--json", ...flags);
  return eventually(
    "iperf3 has a result",
    async () => JSON.parse(await must(command)).end.sum_received.bits_per_second / 1e9,
  );
}

async function cleanUp(): Promise<void> {
  iperfServer.kill();
  await iperfServer.exited;
  for (const child of [...children, ...drivers]) await child.end();
  lan.remove();
}
