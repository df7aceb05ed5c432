/** Reads what the rules of the chaos test judge: from Kubernetes, from the LAN, and from the product's own reports. */
import { readFileSync } from "node:fs";
import type { Availability, HistoryRow, Incident } from "#core/report/mod.ts";
import type { WatchedService } from "../../lasting/workload.ts";
import { run } from "../../support/run.ts";
import type { Cluster } from "../harness/cluster.ts";
import { persistently } from "../harness/injections.ts";
import { hostOf } from "../harness/plan.ts";
import { Terminal } from "../harness/terminal.ts";

export interface PodState {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** Whether the Pod is a speaker or a controller. */
  readonly isOfProduct: boolean;
  readonly restarts: number;
  readonly lastEnd?: { readonly exitCode: number; readonly reason: string };
  /** The address of a controller's Pod. */
  readonly consoleAddress?: string;
}

export async function podsOf(cluster: Cluster): Promise<PodState[]> {
  const { items } = JSON.parse(await persistently(cluster, "get", "--raw", "/api/v1/pods"));
  return items.map(({ metadata, spec, status }) => ({
    name: metadata.name,
    uid: metadata.uid,
    node: spec.nodeName,
    isReady:
      !metadata.deletionTimestamp &&
      (status.conditions ?? []).some((each) => each.type === "Ready" && each.status === "True"),
    isTerminating: Boolean(metadata.deletionTimestamp),
    isOfProduct: metadata.namespace === "metallb-system",
    restarts: status.containerStatuses?.[0]?.restartCount ?? 0,
    lastEnd: status.containerStatuses?.[0]?.lastState?.terminated,
    consoleAddress: metadata.labels?.component === "controller" ? status.podIP : undefined,
  }));
}

/**
 * The nodes that Kubernetes itself has considered NotReady since then. It can do that to all nodes about a minute after the API
 * server was down, because kube-controller-manager's watches have not reconnected yet.
 */
export async function nodesNotReadySince(cluster: Cluster, since: number): Promise<string[]> {
  const { items } = JSON.parse(await persistently(cluster, "get", "--raw", "/api/v1/nodes"));
  return items.flatMap(({ metadata, status }) => {
    const ready = status.conditions.find(({ type }) => type === "Ready");
    return ready.status !== "True" || Date.parse(ready.lastTransitionTime) >= since ? metadata.name : [];
  });
}

/** The addresses in the status of each Service, by its name. */
export async function assignedAddresses(cluster: Cluster): Promise<Record<string, string[]>> {
  const { items } = JSON.parse(
    await persistently(cluster, "get", "--raw", "/api/v1/namespaces/default/services"),
  );
  return Object.fromEntries(
    items.map(({ metadata, status }) => [
      metadata.name,
      (status.loadBalancer.ingress ?? []).map(({ ip }) => ip),
    ]),
  );
}

/** The MACs that answer the client's ARP or NDP requests for each layer 2 Service, by its name. */
export async function answeringMacs(
  cluster: Cluster,
  services: readonly WatchedService[],
): Promise<Record<string, string[]>> {
  const ask = async ({ name, address }: WatchedService): Promise<[string, string[]]> => {
    const command = address.includes(":")
      ? ["ndisc6", "--multiple", "--retry=2", "--wait=700", address, "eth0"]
      : ["arping", "-c", "2", "-W", "0.35", "-i", "eth0", address];
    const { stdout } = await run(cluster.command("client", ...command));
    return [name, [...new Set(stdout.toLowerCase().match(/\b02(?::[\da-f]{2}){5}\b/g))]];
  };
  return Object.fromEntries(
    await Promise.all(services.filter(({ protocol }) => protocol === "layer2").map(ask)),
  );
}

export interface Status {
  readonly exitCode: number;
  readonly text: string;
}

export async function statusOf(cluster: Cluster): Promise<Status> {
  using terminal = new Terminal(cluster);
  const { code, stdout, stderr } = await terminal.tryRun("metallb status");
  return { exitCode: code, text: stdout + stderr };
}

export interface StoredIncidents {
  readonly incidents: readonly Incident[];
  readonly availability: Availability;
}

export async function incidentsOf(cluster: Cluster): Promise<StoredIncidents> {
  using terminal = new Terminal(cluster);
  return JSON.parse(await terminal.run("metallb incidents --json --since 1h"));
}

/** The moves of layer 2 addresses in the history of every controller. */
export async function movesOf(
  cluster: Cluster,
  pods: readonly PodState[],
  since: number,
): Promise<HistoryRow[]> {
  const { token } = JSON.parse(readFileSync(cluster.kubeconfig, "utf8")).users[0].user;
  const read = async (address: string): Promise<HistoryRow[]> => {
    const url = `http://${hostOf(address)}:7472/api/v1/history?group=announcements&hours=1&size=200`;
    const curl = [
      "curl",
      "-fsS",
      "-m10",
      "--retry",
      "3",
      "--noproxy",
      "*",
      "-H",
      `Authorization: Bearer ${token}`,
    ];
    return JSON.parse(await cluster.exec("control", ...curl, url)).rows;
  };
  const rows = await Promise.all(
    pods.flatMap(({ consoleAddress, isReady }) => (isReady && consoleAddress) || []).map(read),
  );
  return rows
    .flat()
    .filter(({ at, kind, protocol }) => at >= since && kind === "moved" && protocol === "layer2");
}
