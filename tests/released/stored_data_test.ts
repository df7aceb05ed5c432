/**
 * The sandbox of 104f22a4 writes leases, prefixes, reservations and a history; today's continues with its files. The
 * second LAN has neither the DHCP server nor the prefixes, so only the stored data can keep the addresses.
 */
import { Database } from "bun:sqlite";
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { cpSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { socketDirectory } from "#sandbox/mod.ts";
import { missing, TestCluster } from "../e2e/support/cluster.ts";
import { type DhcpServer, startDhcpServer } from "../e2e/support/dhcp_server.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { demo } from "../e2e/support/manifests.ts";
import { eventually } from "../support/eventually.ts";
import { inputs } from "./facts/command_line.ts";
import { checkOutRelease, firstStoringRelease, missingHistory, todaysTree } from "./release.ts";

const lacking = missing("bird", "dnsmasq", "ndisc6", "curl") ?? missingHistory();
const written = ["dhcp-leases", "current-prefix", "reserved-by-services", "announced-external-ips"];
const bothPrefixes = "2001:db8:b::f0 2001:db8:a::f0";
setDefaultTimeout(180_000);

let tree: string;
let cluster: TestCluster;
let before: { annotations: Record<string, string>; history: object[]; client: string };

describe.skipIf(lacking !== undefined)(`data of 104f22a4${lacking ? ` (needs ${lacking})` : ""}`, () => {
  beforeAll(async () => {
    tree = await checkOutRelease(firstStoringRelease);
    await start(tree);
    const server = await startDhcpServer(cluster, "dnsmasq", ["192.168.1.150", "192.168.1.150"]);
    await addPrefix("a");
    await cluster.apply(demo.replace("LoadBalancer", "ClusterIP"));
    await cluster.kubectl("apply", "-f", join(inputs, "stored.yaml"));
    await addService("reserved", { "address-pool": "lan", reserve: "true" });
    await has("reserved", "192.168.1.240");
    await has("leased", "192.168.1.150");
    await has("prefixed", "192.168.1.230 2001:db8:a::f0");
    await addPrefix("b");
    await has("prefixed", `192.168.1.230 ${bothPrefixes}`);
    await until(
      "all is stored",
      async () => Object.keys(await storedAnnotations()).length === written.length,
    );
    // The controller merges announcements into one entry of the history, so that entry changes until the last one is reported.
    await until("the history has the announcement of the last address", async () =>
      JSON.stringify((await history()).filter(({ kind }) => kind === "started")).includes("2001:db8:b::f0"),
    );
    await cluster.kubectl("delete", "service", "reserved");
    before = { annotations: await storedAnnotations(), history: await history(), client: clientIn(server) };
    await cluster.stop();
    using file = new Database(join(tree, "history.db"));
    expect(file.query("PRAGMA user_version").get()).toEqual({ user_version: 2 });
    await start(copyOfToday());
  });

  afterAll(async () => {
    await cluster?.stop();
    if (tree) rmSync(tree, { recursive: true });
  });

  /** A reserved address waits for its Service. */
  async function checkReservation(): Promise<void> {
    await addService("other", { "address-pool": "lan" });
    await has("other", "192.168.1.241");
    await addService("reserved", { "address-pool": "lan", reserve: "true" });
    await has("reserved", "192.168.1.240");
  }

  /** The leased address and the external IP answer. */
  async function checkLease(): Promise<void> {
    for (const address of ["192.168.1.150", "192.168.1.247"]) {
      const request = ["curl", "-sf", "-m", "1", `http://${address}/`];
      await until(
        `${address} serves`,
        async () => (await new ClusterLan(cluster).run("client", ...request)).stdout !== "",
      );
    }
    await has("leased", "192.168.1.150");
  }

  /** The addresses in the current and in the former prefix answer. */
  async function checkPrefixes(): Promise<void> {
    for (const address of bothPrefixes.split(" ")) {
      const request = ["ndisc6", "-n", "-r", "1", "-w", "300", address, "eth0"];
      await until(`${address} is answered`, async () =>
        /link-layer address/i.test((await new ClusterLan(cluster).run("client", ...request)).stdout),
      );
    }
    await has("prefixed", `192.168.1.230 ${bothPrefixes}`);
  }

  /** The pools keep what the controller stored in them. */
  async function checkPools(): Promise<void> {
    expect(await storedAnnotations()).toEqual(before.annotations);
  }

  /** The history has the earlier entries, and new ones. */
  async function checkHistory(): Promise<void> {
    expect(before.history).not.toBeEmpty();
    const rows = await history();
    expect(rows.length).toBeGreaterThan(before.history.length);
    expect(rows).toEqual(expect.arrayContaining(before.history.map((row) => expect.objectContaining(row))));
  }

  /** The DHCP server sees the same MAC, host name and client identifier after the pool is made again. */
  async function makePoolsAgain(): Promise<void> {
    const path = "jsonpath={.metadata.annotations.metallb\\.io/dhcp-client}";
    await until(
      "the Service has its identity",
      async () => (await cluster.kubectl("get", "service", "leased", "-o", path)) !== "",
    );
    await cluster.kubectl("delete", "-n", "metallb-system", "ipaddresspools", "--all");
    await has("leased", "");
    const server = await startDhcpServer(cluster, "dnsmasq", ["192.168.1.150", "192.168.1.150"]);
    await cluster.kubectl("apply", "-f", join(inputs, "stored.yaml"));
    await has("leased", "192.168.1.150");
    expect(before.client).toMatch(/^02:\S+ 192.168.1.150 leased ff:/);
    expect(clientIn(server)).toBe(before.client);
  }

  test("reservations, leases, prefixes and the history outlive the update", async () => {
    await checkReservation();
    await checkLease();
    await checkPrefixes();
    await checkPools();
    await checkHistory();
    await makePoolsAgain();
  }, 300_000);
});

/** The sandbox gives its controller no history file, so the tree's `main.ts` gets a line that does. */
async function start(program: string): Promise<void> {
  const main = join(program, "main.ts");
  const setting = `process.env.METALLB_HISTORY_FILE = ${JSON.stringify(join(tree, "history.db"))};`;
  writeFileSync(main, readFileSync(main, "utf8").replace(/^#!.*/, setting));
  cluster = await TestCluster.start({ main, flags: ["--nodes", "1", "--data", join(tree, "data.db")] });
}

/** The only line of dnsmasq's lease file, without the time. */
function clientIn(server: DhcpServer): string {
  return server.leases().trim().replace(/^\d+ /, "");
}

function copyOfToday(): string {
  const copy = join(tree, "today");
  for (const name of readdirSync(todaysTree).filter((each) => !/^(\.|(node_modules|tests|dist)$)/.test(each)))
    cpSync(join(todaysTree, name), join(copy, name), { recursive: true });
  symlinkSync(join(todaysTree, "node_modules"), join(copy, "node_modules"));
  return copy;
}

function until(what: string, isReached: () => Promise<boolean>): Promise<unknown> {
  return eventually(what, isReached, 45_000, 300);
}

function has(name: string, addresses: string): Promise<unknown> {
  return until(`${name} has ${addresses}`, async () => {
    const path = "jsonpath={.status.loadBalancer.ingress[*].ip}";
    expect(await cluster.kubectl("get", "service", name, "-o", path)).toBe(addresses);
    return true;
  });
}

function addPrefix(part: string): Promise<unknown> {
  return new ClusterLan(cluster).run(
    "node1",
    "ip",
    "addr",
    "add",
    `2001:db8:${part}::1/64`,
    "dev",
    "eth0",
    "nodad",
  );
}

function addService(name: string, wishes: Record<string, string>): Promise<string> {
  const annotations = Object.fromEntries(
    Object.entries(wishes).map(([key, value]) => [`metallb.io/${key}`, value]),
  );
  const spec = { type: "LoadBalancer", ports: [{ port: 80 }] };
  return cluster.apply(
    JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name, annotations }, spec }),
  );
}

async function storedAnnotations(): Promise<Record<string, string>> {
  const { items } = await cluster.json("get", "-A", "ipaddresspools");
  const pools = items as { metadata: { annotations: Record<string, string> } }[];
  const all = pools.flatMap(({ metadata }) => Object.entries(metadata.annotations));
  return Object.fromEntries(all.filter(([name]) => written.includes(name.replace("metallb.io/", ""))));
}

/** After the update the controller is a new Pod, whose socket has another name. */
function history(): Promise<object[]> {
  const ask = async (): Promise<object[]> => {
    const socket =
      readdirSync(socketDirectory(cluster.stateDirectory)).find((name) => name.startsWith("controller")) ??
      "";
    const answer = await cluster.get(basename(socket, ".sock"), "/api/v1/history?size=200");
    return ((await answer.json()) as { rows: object[] }).rows;
  };
  return eventually("the controller gives its history", ask, 45_000, 300);
}
