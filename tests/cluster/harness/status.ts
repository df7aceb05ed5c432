/** What `metallb status` must say about the docs' first Service, however the product was installed. */
import { expect } from "bun:test";
import { until } from "./client.ts";
import { macOf } from "./plan.ts";
import { cluster } from "./shared.ts";
import type { Terminal } from "./terminal.ts";

const taken = "192.168.1.250";

const poolsAndSpeakers = (used: number): string => `Pools
  pool addresses in use advertised by
  first-pool 192.168.1.240-192.168.1.250 ${used}/11 ADVERTISEMENT

Speakers
  node Pod state layer 2 BGP
  node1 POD ready 0 0
  node2 POD ready 0 0
  node3 POD ready 1 0`;

const healthy = `MetalLB in namespace metallb-system

Services of type LoadBalancer: 1, reachable 1, down 0, waiting 0

${poolsAndSpeakers(1)}

Nothing needs attention.
`;

const conflict = `MetalLB in namespace metallb-system

Needs attention
  ✗ Address conflict: ${taken}: another host, MAC ${macOf("router")}, already uses ${taken} on interface eth0 of node node1 (MAC ${macOf("node1")}); the address is announced once that host gives it up
      1 Service is down: default/late
      docs/problems.md#conflict.probe

Services of type LoadBalancer: 2, reachable 1, down 1, waiting 0

${poolsAndSpeakers(2)}
`;

/** Checks a healthy cluster, then an address conflict, which is in no status object: only the speakers know it. */
export async function expectUsualStatus(admin: Terminal): Promise<void> {
  await untilStatus(admin, 0, healthy);
  await cluster.exec("router", "ip", "address", "add", `${taken}/32`, "dev", "eth0");
  try {
    await admin.run(
      `kubectl expose deployment metallb-demo --name=late --type=LoadBalancer --port=80 --load-balancer-ip=${taken}`,
    );
    await untilStatus(admin, 1, conflict);
  } finally {
    await cluster.exec("router", "ip", "address", "delete", `${taken}/32`, "dev", "eth0");
    await admin.run("kubectl delete service late");
  }
}

function untilStatus(admin: Terminal, exitCode: number, text: string): Promise<true> {
  return until("status says the usual", async () => {
    const { code, stdout } = await admin.tryRun("metallb status");
    // These names differ, and with them the columns' widths.
    const said = stdout
      .replaceAll(/(?<=\S) +/g, " ")
      .replaceAll(/\S*speaker-\w{5}\b/g, "POD")
      .replace(/(?<=\/11 )\S+/, "ADVERTISEMENT");
    expect(said).toBe(text);
    expect(code).toBe(exitCode);
    return true;
  });
}
