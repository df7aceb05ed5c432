import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../support/eventually.ts";
import { spawnShared, timedOut } from "../../support/shared_process.ts";
import type { TestCluster } from "./cluster.ts";
import { ClusterLan } from "./lan.ts";

export interface DhcpServer {
  log(): string;
  /** The text of its lease file. */
  leases(): string;
  stop(): Promise<void>;
}

/** Clients renew this soon; the lease itself outlasts any test. */
const renewalSeconds = 1;
/** The server ends by itself if the test crashes. */
const lifeSeconds = 300;

/** A DHCP server on the sandbox's router. */
export async function startDhcpServer(
  cluster: TestCluster,
  program: "dnsmasq" | "kea",
  [first, last]: readonly [string, string],
): Promise<DhcpServer> {
  const directory = cluster.stateDirectory;
  const [leases = "", log = "", settings = ""] = ["leases", "log", "conf"].map((ending) =>
    join(directory, `${program}-${first}.${ending}`),
  );
  const dnsmasq = [
    ...["port=0", "interface=eth0", "no-ping", "dhcp-authoritative", "pid-file", "user=root"],
    ...[`dhcp-range=${first},${last},1h`, `dhcp-leasefile=${leases}`, `log-facility=${log}`],
  ];
  const kea = {
    "interfaces-config": { interfaces: ["eth0"] },
    "lease-database": { type: "memfile", name: leases, "lfc-interval": 0 },
    ...{ authoritative: true, "valid-lifetime": 3_600, "renew-timer": renewalSeconds },
    subnet4: [{ id: 1, subnet: "192.168.1.0/24", pools: [{ pool: `${first} - ${last}` }] }],
    loggers: [{ name: "kea-dhcp4", severity: "INFO", output_options: [{ output: log }] }],
  };
  writeFileSync(settings, program === "kea" ? JSON.stringify({ Dhcp4: kea }) : `${dnsmasq.join("\n")}\n`);
  const argv = program === "kea" ? ["kea-dhcp4", "-c", settings] : ["dnsmasq", "-k", "-C", settings];
  const folders = ["PIDFILE", "LOCKFILE", "DHCP_DATA", "LOG_FILE"].map((name) => [
    `KEA_${name}_DIR`,
    directory,
  ]);
  const child = spawnShared(
    new ClusterLan(cluster).command("router", "timeout", `${lifeSeconds}`, ...argv),
    {
      env: { ...process.env, ...Object.fromEntries(folders) },
      stdout: "ignore",
      mayEndWith: [timedOut],
    },
    "TERM",
  );
  const read = (path: string) => (existsSync(path) ? readFileSync(path, "utf8") : "");
  const stop = async () => {
    child.kill();
    await child.exited;
  };
  cluster.onStop(stop);
  await eventually(`${program} runs`, () => /DHCP4_STARTED|IP range/.test(read(log)), 30_000);
  return { log: () => read(log), leases: () => read(leases), stop };
}
