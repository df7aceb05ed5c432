// @lane quiet
/** Passing packets on and avoiding a dead node's Pods, with kube-proxy in IPVS mode and with InternalIPs on WireGuard. */
import { afterEach, beforeAll, expect, test } from "bun:test";
import { nodes } from "../cluster/harness/plan.ts";
import { inGuest, lab, until, type Wiring } from "./harness/lab.ts";

const web = ["192.168.1.200", "fd00:1::200"];
const local = ["192.168.1.201", "fd00:1::201"];
const shared = ["192.168.1.202", "fd00:1::202"];
const flows = Array.from({ length: 15 }, (_, at) => `flow ${at}`);

const annotate = (...args: string[]) => lab.cluster.kubectl("annotate", "--overwrite", ...args);
const announcerOf = (address: string, other?: string) =>
  until(`one node answers for ${address}`, async () => {
    const [node, ...more] = await lab.answerers(address);
    return more.length === 0 && node !== other && node;
  });

/** For each address, protocol and flow: the node whose Pod answers. */
async function answers(addresses: string[], round: string, bytes?: number): Promise<Record<string, string>> {
  const found = {};
  for (const address of addresses)
    for (const what of ["tcp", "udp"] as const)
      for (const flow of flows)
        found[`${address} ${what} ${flow}`] = await lab.send(what, address, `${round} ${flow}`, bytes);
  return found;
}

async function untilAllServe(addresses: string[]): Promise<void> {
  for (const address of addresses)
    await until(`all Pods answer on ${address}`, async () => (await lab.untilAnswered(address)).size === 3);
}

/** Each test begins with new links and new speakers. */
async function rewire(wiring: Wiring): Promise<void> {
  await lab.wire(wiring);
  await lab.startSpeakers("--net-admin");
  for (const node of nodes)
    for (const table of ["metallb", "metallb_paths"])
      await until(`${node} has its rules`, () => lab.run(`on ${node} nft list table ip6 ${table}`));
  await untilAllServe(web);
}

async function expectDrainToKeepFlows(round: string): Promise<void> {
  const before = await answers(web, round);
  expect(new Set(Object.values(before))).toEqual(new Set(nodes));
  const announcer = await announcerOf(web[0]);
  await annotate("node", announcer, "metallb.io/drain=true");
  // A UDP flow is kept if it sends during the move.
  let isMoved = false;
  const moving = announcerOf(web[0], announcer).finally(() => {
    isMoved = true;
  });
  while (!isMoved) expect(await answers(web, round)).toEqual(before);
  await moving;
  expect(await answers(web, round)).toEqual(before);
  await annotate("node", announcer, "metallb.io/drain-");
  await until("the address is back", async () => (await announcerOf(web[0])) === announcer);
}

inGuest("on Debian's kernel, with NET_ADMIN", { withModules: true }, () => {
  beforeAll(async () => {
    await lab.wire("plain");
    await lab.serve("web", web);
    await lab.serve("local", local, { externalTrafficPolicy: "Local" });
    await lab.serve("shared", shared);
    await lab.setProxy({ mode: "ipvs", ipvs: { strictARP: true, syncPeriod: "1h" } });
  });
  afterEach(async () => {
    await annotate("node", "--all", "metallb.io/drain-");
    // The guest needs longer for these tables than a move waits.
    await annotate("service", "shared", "local", "metallb.io/serve-from-");
  });

  test("IPVS: a drain keeps TCP connections and UDP flows", async () => {
    await rewire("plain");
    await expectDrainToKeepFlows("ipvs");
  });

  test("IPVS: requests avoid a dead node's Pod, and its connections are reset", async () => {
    await rewire("plain");
    const announcer = await announcerOf(web[0]);
    const dead = nodes.find((node) => node !== announcer);
    const open = Object.entries(await answers(web, "dead")).filter(([key]) => key.includes(" tcp "));
    await lab.run(`ip link set port${dead.at(-1)}0 nomaster`);
    for (const address of web)
      expect(await lab.untilAnswered(address, 30)).toEqual(new Set(nodes.filter((node) => node !== dead)));
    // Resets begin 5 s after the fault, and the guest needs seconds to load their rules.
    await Bun.sleep(10_000);
    for (const [key, node] of open) {
      const [address, , ...flow] = key.split(" ");
      expect(await lab.send("tcp", address, `dead ${flow.join(" ")}`)).toBe(node === dead ? "cut" : node);
    }
  });

  test("InternalIPs on WireGuard: a drain keeps TCP connections and UDP flows", async () => {
    await rewire("wireguard");
    await expectDrainToKeepFlows("wireguard");
  });

  test("IPVS: every node serves, also fragments and ICMP errors", async () => {
    await rewire("plain");
    await annotate("service", "shared", "local", "metallb.io/serve-from=all-nodes");
    await untilAllServe([...local, ...shared]);
    const first = await answers([...shared, ...local], "shared");
    expect(new Set(Object.values(first))).toEqual(new Set(nodes));
    expect(await answers([...shared, ...local], "shared", 4_000)).toEqual(first);

    // The client's kernel refuses a late answer, and the error must reach the Pod that sent it.
    const total = (text: string) =>
      text.match(/\b\d+(?= +0\.0)/g).reduce((sum, count) => sum + Number(count), 0);
    await lab.cluster.exec("client", "sysctl", "net.ipv4.icmp_ratemask=0", "net.ipv6.icmp.ratelimit=0");
    const counts = async () => [
      total(await lab.cluster.exec("client", "nstat", "-asz", "Icmp*OutDestUnreachs")),
      total(await lab.run("for pod in pod1 pod2 pod3; do on $pod nstat -asz 'Icmp*InDestUnreachs'; done")),
    ];
    const before = await counts();
    for (const address of local) for (const _ of flows) await lab.send("udp-and-close", address);
    await until("the Pods have all errors", async () => {
      const [sent, arrived] = (await counts()).map((count, at) => count - before[at]);
      if (sent <= flows.length || arrived !== sent) throw new Error(`${arrived} of ${sent} have arrived`);
      return true;
    });
    expect((await lab.metallb("status")).stdout).toContain("Nothing needs attention");
  });
});
