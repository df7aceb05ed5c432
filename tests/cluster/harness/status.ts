/** What `metallb status` must say about the docs' first Service, however the product was installed. */
import { expect } from "bun:test";
import { until } from "./client.ts";
import { macOf } from "./plan.ts";
import { audit, cluster } from "./shared.ts";
import type { Terminal } from "./terminal.ts";

const taken = "192.168.1.250";

const poolsAndSpeakers = (used: number): string => `Pools
  pool addresses in use advertised by
  first-pool 192.168.1.240-192.168.1.250 ${used}/11 ADVERTISEMENT

Speakers
  node Pod state layer 2 BGP
  node1 POD ready 0 0
  node2 POD ready 0 0
  node3 POD ready 1 0
  Failover DELAY

If a node fails
FORECAST`;

const healthy = `MetalLB in namespace metallb-system

Services of type LoadBalancer: 1, reachable 1, down 0, waiting 0
  ✓ answering: 1

${poolsAndSpeakers(1)}

Nothing needs attention.
`;

const conflict = `MetalLB in namespace metallb-system

Needs attention
  ✗ Address conflict: ${taken}
      1 Service is down: default/late
      another host, MAC ${macOf("router")}, already uses ${taken}
      It was found on interface eth0 of node1 (MAC ${macOf("node1")}). The address is announced once that host stops using it.
      Remedy: Give the Service another address with metallb.io/loadBalancerIPs. Remove the address from that host only if it is meant for this Service, and never from a router or an API server
      docs/problems.md#conflict.probe

Services of type LoadBalancer: 2, reachable 1, down 1, waiting 0
  ✓ answering: 1

${poolsAndSpeakers(2)}
`;

/** Checks a healthy cluster, then an address conflict, which is in no status object: only the speakers know it. */
export async function expectUsualStatus(admin: Terminal): Promise<void> {
  await untilStatus(admin, 0, healthy);
  await withConflict(admin, () => untilStatus(admin, 1, conflict));
}

/** The same conflict while the controller may not publish. Its last reports still say that all is well. */
export async function expectStatusWithoutReports(admin: Terminal): Promise<void> {
  const kubectl = (...args: string[]) => cluster.kubectl("-n", "metallb-system", ...args);
  const { rules } = JSON.parse(await kubectl("get", "role", "controller", "-o=json"));
  const setRules = (wanted: object[]) =>
    kubectl("patch", "role", "controller", "--type=merge", "-p", JSON.stringify({ rules: wanted }));
  await untilStatus(admin, 0, healthy);
  await audit.intend(/^controller patch configurationstates\/controller: 403 /);
  await setRules(rules.filter((rule) => `${rule.verbs} ${rule.resources}` !== "patch configurationstates"));
  try {
    await withConflict(admin, () =>
      until("status says what it does not know", async () => {
        const { code, stdout } = await admin.tryRun("metallb status");
        expect(stdout).toMatch(/cannot publish the speakers' reports: .*cannot patch resource/);
        expect(stdout).toContain("no controller reports on the speakers of node1, node2, node3");
        expect(code).toBe(1);
        return true;
      }),
    );
  } finally {
    await setRules(rules);
  }
  await untilStatus(admin, 0, healthy);
}

async function withConflict(admin: Terminal, check: () => Promise<unknown>): Promise<void> {
  await cluster.exec("router", "ip", "address", "add", `${taken}/32`, "dev", "eth0");
  try {
    await admin.run(
      `kubectl expose deployment metallb-demo --name=late --type=LoadBalancer --port=80 --load-balancer-ip=${taken}`,
    );
    await check();
  } finally {
    await cluster.exec("router", "ip", "address", "delete", `${taken}/32`, "dev", "eth0");
    await admin.run("kubectl delete service late");
  }
}

function untilStatus(admin: Terminal, exitCode: number, text: string): Promise<true> {
  return until(
    "status says the usual",
    async () => {
      const { code, stdout } = await admin.tryRun("metallb status");
      // These names differ, and with them the columns' widths.
      const said = stdout
        .replaceAll(/(?<=\S) +/g, " ")
        .replaceAll(/\S*speaker-\w{5}\b/g, "POD")
        .replace(/(?<=\/11 )\S+/, "ADVERTISEMENT")
        // It depends on the rights.
        .replace(
          /(?<=Failover )(without a delay: the nodes forward packets|waits 5 s: the wait keeps connections).*/,
          "DELAY",
        )
        // It depends on where the Pods run.
        .replace(/(?<=If a node fails\n)(.+\n)+/, "FORECAST\n");
      expect(stdout).toMatch(/default\/metallb-demo is down for about 6 min: all its Pods run there/);
      expect(said).toBe(text);
      expect(code).toBe(exitCode);
      return true;
    },
    1_000,
  );
}
