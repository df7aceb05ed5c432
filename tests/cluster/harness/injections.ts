/**
 * The ways to break a cluster. A function with a duration resolves when its fault is over, although the cluster may still have to recover.
 * Two faults may overlap, also on one node, so a fault skips a node that is off and waits for an API server that is away.
 */
import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";
import { type Cluster, type Part, patienceMs } from "./cluster.ts";
import type { NodeName } from "./plan.ts";

const excludeLabel = "node.kubernetes.io/exclude-from-external-load-balancers";
/** In the node's PID namespace. What a test has started there has no parent, and its `nsenter` would stay stopped. */
const nodeProcesses = "pgrep --inverse --parent 0";
/** Each kind of fault has its own nftables table on the switch, so that the end of one does not end another. */
const switchTables = ["unreachable", "lossy", "apart", "stopped", "frozen"] as const;
type SwitchTable = (typeof switchTables)[number];

export function framesOf(node: NodeName): string[] {
  return [`iifname ${node}`, `oifname ${node}`];
}

function addTable(table: SwitchTable, frames: readonly string[]): string {
  const rules = frames.map((match) => `${match} drop;`).join(" ");
  return `nft 'table bridge ${table} { chain frames { type filter hook forward priority 0; ${rules} }; }'`;
}

function deleteTable(table: SwitchTable): string {
  return `nft 'add table bridge ${table}; delete table bridge ${table}'`;
}

/** One script does both steps, so that a busy machine does not make the fault much longer. */
function dropFor(
  cluster: Cluster,
  table: SwitchTable,
  frames: readonly string[],
  seconds: number,
): Promise<unknown> {
  return cluster.onSwitch(`${addTable(table, frames)}; sleep ${seconds}; ${deleteTable(table)}`);
}

/** Ends every fault on the switch. */
export function healSwitch(cluster: Cluster): Promise<unknown> {
  return cluster.onSwitch(switchTables.map(deleteTable).join("; "));
}

/** The switch drops the frames that match these nftables expressions until {@link healSwitch}. */
export function dropMatching(cluster: Cluster, frames: readonly string[]): Promise<unknown> {
  return cluster.onSwitch(addTable("unreachable", frames));
}

export function dropFrames(cluster: Cluster, node: NodeName, seconds: number): Promise<unknown> {
  return dropFor(cluster, "unreachable", framesOf(node), seconds);
}

/** The switch drops a fifth of the node's frames. */
export function loseFrames(cluster: Cluster, node: NodeName, seconds: number): Promise<unknown> {
  const some = framesOf(node).map((match) => `${match} numgen random mod 100 < 20`);
  return dropFor(cluster, "lossy", some, seconds);
}

/** The nodes cannot reach each other, but all other machines reach both. */
export function separate(cluster: Cluster, pair: readonly NodeName[], seconds: number): Promise<unknown> {
  return dropFor(cluster, "apart", [`iifname { ${pair} } oifname { ${pair} }`], seconds);
}

export function stopSwitch(cluster: Cluster, seconds: number): Promise<unknown> {
  return dropFor(cluster, "stopped", [""], seconds);
}

export function dropCarrier(cluster: Cluster, node: NodeName, seconds: number): Promise<unknown> {
  // A node without power has no port.
  const set = (state: string): string =>
    `[ ! -e /run/netns/${node} ] || ip link set ${node} ${state} || true`;
  return cluster.onSwitch(`${set("down")}; sleep ${seconds}; ${set("up")}`);
}

/** Runs a script on the node. It is no error if the node is off, or loses power meanwhile. */
async function onNode(cluster: Cluster, node: NodeName, script: string): Promise<void> {
  const boot = cluster.bootOf(node);
  if (boot === undefined) return;
  await cluster.exec(node, "bash", "-c", script).catch((error) => {
    if (cluster.bootOf(node) === boot) throw error;
  });
}

/** The command that lists the processes of a speaker or a controller, also MetalLB's. */
function processesOf(component: "speaker" | "controller"): string {
  return `pgrep --full '^[^ ]*(metallb |/)${component}( |$)'`;
}

function stopFor(processes: string, seconds: number): string {
  return `all=$(${processes}); kill -STOP $all; sleep ${seconds}; kill -CONT $all; true`;
}

/** Like a paused virtual machine. The node's kernel goes on, so its frames are dropped too. */
export function freezeNode(cluster: Cluster, node: NodeName, seconds: number): Promise<unknown> {
  return Promise.all([
    onNode(cluster, node, stopFor(nodeProcesses, seconds)),
    dropFor(cluster, "frozen", framesOf(node), seconds),
  ]);
}

export function freezeSpeaker(cluster: Cluster, node: NodeName, seconds: number): Promise<unknown> {
  return onNode(cluster, node, stopFor(processesOf("speaker"), seconds));
}

/** Stops only the speaker's main thread, as an endless computation would. Returns the function that lets it continue. */
export async function stallMainThread(cluster: Cluster, node: NodeName): Promise<() => Promise<unknown>> {
  const pid = Number(await cluster.exec(node, "sh", "-c", `${processesOf("speaker")} --oldest`));
  const tracer = new LineProcess(cluster.command(node), `${import.meta.dir}/stall_child.ts`);
  await tracer.ask({ verb: "stop", pid });
  return () => tracer.ask({ verb: "continue", pid }).finally(() => tracer.end());
}

/**
 * Runs busy loops in the cgroup of the node's web server, for at most 15 minutes, or until that Pod ends. Returns the function that
 * ends them. Meanwhile, that Pod has the file `/full`.
 */
export async function fillNode(cluster: Cluster, node: NodeName): Promise<() => Promise<unknown>> {
  const script = `set -e
    group=$(awk -F: '$2 ~ /(^|,)cpu(,|$)/ || $1 == 0 { print $2 $3; exit }' /proc/$(pgrep -ox nginx)/cgroup)
    echo $$ >"/sys/fs/cgroup/$group/cgroup.procs"
    for _ in $(seq $((2 * $(nproc)))); do
      nsenter --target $(pgrep -ox nginx) --pid setsid -f timeout 900 sh -c 'while [ -e /run/full ]; do :; done' &>/dev/null </dev/null
    done`;
  await onNode(cluster, node, `touch /run/full /proc/$(pgrep -ox nginx)/root/full; ${script}`);
  return () => onNode(cluster, node, "rm -f /run/full /proc/$(pgrep -ox nginx)/root/full");
}

export function kill(
  cluster: Cluster,
  node: NodeName,
  component: "speaker" | "controller",
  signal = "KILL",
): Promise<unknown> {
  return onNode(cluster, node, `kill -${signal} $(${processesOf(component)}); true`);
}

export function restartProxy(cluster: Cluster, node: NodeName): Promise<unknown> {
  return onNode(cluster, node, "kill $(cat /run/kube-proxy.pid); true");
}

/** Ends a part with SIGKILL, and starts it again. For a node this is a power cut. */
export async function cutPower(cluster: Cluster, part: Part, seconds: number): Promise<void> {
  // Another fault has stopped it, and will start it again.
  if (!cluster.isRunning(part)) return;
  await cluster.stop(part);
  // A router without power forwards nothing, but the routes of a killed BIRD would stay in the kernel.
  if (part === "router")
    await cluster.exec(part, "sh", "-c", "ip route flush proto bird; ip -6 route flush proto bird");
  await Bun.sleep(seconds * 1_000);
  await cluster.start(part);
}

/** A plain `poweroff`. The kubelet stops first, so it neither reports nor restarts the speaker. systemd waits for 90 s at most. */
export async function shutDown(cluster: Cluster, node: NodeName): Promise<void> {
  await onNode(cluster, node, "kill -STOP $(cat /run/kubelet.pid)");
  await kill(cluster, node, "speaker", "TERM");
  await onNode(cluster, node, `while ((SECONDS < 90)) && ${processesOf("speaker")}; do sleep 0.05; done`);
  await cluster.stop(node);
}

/** An orderly reboot. It resolves when the kubelet and kube-proxy run again. */
export async function reboot(cluster: Cluster, node: NodeName, secondsOff: number): Promise<void> {
  // A shutdown sends SIGTERM to what is left.
  await kill(cluster, node, "speaker", "TERM");
  await Bun.sleep(1_000);
  await cutPower(cluster, node, secondsOff);
  // After so short a time the Node has never stopped being ready.
  const healthChecks = [10248, 10256].map((port) => `http://127.0.0.1:${port}/healthz`);
  const isUp = (): Promise<string> =>
    cluster.exec(node, "curl", "-fsS", "--fail-early", "--noproxy", "*", ...healthChecks);
  await eventually(`kubelet and kube-proxy run on ${node}`, isUp, patienceMs, 500);
}

/** Repeats the command until it succeeds, as an admin would while the API server or a webhook is away. */
export function persistently(cluster: Cluster, ...args: string[]): Promise<string> {
  return eventually(`kubectl ${args.join(" ")}`, () => cluster.kubectl(...args), patienceMs, 1_000);
}

/** Drains the node of its addresses, in the way that MetalLB supports too. */
export async function excludeNode(cluster: Cluster, node: NodeName, seconds: number): Promise<void> {
  await persistently(cluster, "label", "--overwrite", "node", node, `${excludeLabel}=true`);
  await Bun.sleep(seconds * 1_000);
  await persistently(cluster, "label", "node", node, `${excludeLabel}-`);
}

export async function restartSpeakers(cluster: Cluster): Promise<void> {
  for (const verb of ["restart", "status"])
    await persistently(cluster, "-n", "metallb-system", "rollout", verb, "daemonset/speaker");
}
