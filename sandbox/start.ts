import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { createLogger, type Logger } from "#io/mod.ts";
import { type KubeClient, resources } from "#k8s/mod.ts";
import {
  admin,
  applyBase,
  applyExamples,
  baseObjects,
  ControllerPods,
  controllerDeployment,
  createOrRenew,
  daemonSets,
  OwnPods,
  openClusterApi,
  PodLogs,
  removeStale,
  runDaemonSet,
  SandboxRuntime,
  speakerDaemonSet,
  startSimulatedKubelets,
} from "./cluster/mod.ts";
import { controlName, execute, serveControl } from "./control.ts";
import {
  BoundedLog,
  type Child,
  claimDirectory,
  createNetwork,
  environment,
  hasBird,
  type Ledger,
  type Leftovers,
  labId,
  labSupport,
  markerVariable,
  nodesOf,
  ownNames,
  Paths,
  planLab,
  readLedger,
  removeLeftovers,
} from "./lab/mod.ts";
import { httpPort, metallbNamespace, type SandboxOptions } from "./options.ts";
import { openHostPorts, prometheusConfig } from "./ports.ts";
import { ownCommand, Processes, StationPlaces } from "./processes/mod.ts";
import { Sandbox } from "./sandbox.ts";
import { startWorkload } from "./workload/mod.ts";

/** Events of the start and of the running sandbox, to be shown to the user. */
export type SandboxEvent =
  | { type: "starting" }
  | { type: "leftovers"; removed: Leftovers }
  | { type: "died"; child: Child; how: string; logFile: string }
  | { type: "late"; names: string[]; logs: string };

const readyLimitMs = 30_000;
const logBytesMax = 8 * 1024 * 1024;

/**
 * Brings up the whole cluster and resolves when all of it is ready. Rejects with SandboxError if the options
 * or the machine do not allow it. A failed start removes everything that it created.
 */
export async function startSandbox(
  options: SandboxOptions,
  report: (event: SandboxEvent) => void = () => {},
): Promise<Sandbox> {
  const { stateDirectory, ledger, removed } = claimDirectory(options.stateDirectory, ownNames);
  if (removed.processes.length + removed.namespaces.length > 0) report({ type: "leftovers", removed });
  const ended = new AbortController();
  const opened = new AsyncDisposableStack();
  try {
    return await build(options, stateDirectory, ledger, report, { ended, opened });
  } catch (error) {
    ended.abort();
    removeLeftovers(stateDirectory);
    await opened.disposeAsync();
    throw error;
  }
}

/** Removes what an unfinished start of this process has created; another sandbox's files stay. */
export function abandonStart(directory: string): void {
  if (!existsSync(directory)) return;
  const stateDirectory = realpathSync(directory);
  if (readLedger(stateDirectory)?.owner.pid === process.pid) removeLeftovers(stateDirectory);
}

async function build(
  options: SandboxOptions,
  stateDirectory: string,
  ledger: Ledger,
  report: (event: SandboxEvent) => void,
  { ended, opened }: { ended: AbortController; opened: AsyncDisposableStack },
): Promise<Sandbox> {
  const { signal } = ended;
  const support = labSupport(labId(stateDirectory), options.recordOnly);
  const plan = planLab({ ...options, stateDirectory, hasRouter: support.ok && hasBird() });
  const nodes = nodesOf(plan);
  report({ type: "starting" });
  const nodeNames = nodes.map(({ name }) => name);
  const paths = new Paths(stateDirectory, ledger);
  const log = openLog(paths, options);
  if (support.ok) createNetwork(plan);

  const logs = new PodLogs(join(paths.logs, "pods"), metallbNamespace);
  const podRuntime = new SandboxRuntime({
    ...{ logs, httpPort, command: ownCommand },
    environment: { ...environment(), [markerVariable]: ledger.data.id },
    find: (uid) => ownPods.byUid(uid),
    placeOf: (pod) => processes.placeOf(pod),
    dialSocketOfPod: (pod) => processes.dialSocketOfPod(pod),
    dialSocketOfNode: (name) => (support.ok ? processes.dialSocketOf({ name }) : undefined),
  });
  let controllerPods: ControllerPods | undefined;
  const webhookSocket = () => {
    const found = controllerPods?.find();
    return found && processes.webhookSocketOf(found.pod);
  };
  const cluster = await openClusterApi(paths, options, podRuntime, webhookSocket);
  opened.defer(cluster.close);
  const { credentials, serving } = cluster;
  const { client } = cluster.api;
  const places = new StationPlaces(plan, support, serving.url);
  const processes = new Processes({
    ...{ options, places, paths, cluster, ledger },
    died: (child, how) => report({ type: "died", child, how, logFile: paths.log(child.name) }),
  });
  await removeStale(client, nodeNames);
  await applyBase(
    client,
    baseObjects(nodes, processes.writeSecretKey(), Date.now(), plan.podCidr, options.markDeadPods),
  );
  if (support.ok) processes.startStations();
  else startSimulatedKubelets(client, nodes, { log, signal });

  const workload = startWorkload(client, { log, signal, now: Date.now });
  const ownPods = new OwnPods(client, processes, { log, signal, logs });
  controllerPods = new ControllerPods(client, ownPods, { log, signal });
  await Promise.all([workload.ready, processes.whenApiIsReachable()]);
  await installMetallb(client, options);
  runDaemonSet(client, nodeNames, { log, signal });
  const consoleSocket = () => {
    const found = controllerPods?.find();
    return found ? processes.socketOf(found.pod) : paths.socket("none");
  };
  const ports = await openHostPorts(paths, nodeNames, options.consolePort, consoleSocket, { log, signal });
  const adminToken = credentials.token(admin);
  const kubeconfig = credentials.kubeconfigText(adminToken, serving.url);

  const sandbox: Sandbox = new Sandbox({
    ...{
      stateDirectory,
      places,
      client,
      ownPods,
      controllerPods,
      consoleSocket,
      processes,
      paths,
      adminToken,
    },
    addresses: {
      ...ports,
      api: serving.url,
      kubeconfig: paths.userFile("kubeconfig", kubeconfig, 0o600),
      prometheusFile: paths.userFile("prometheus.yml", prometheusConfig(ports.metrics), 0o644),
    },
    loginToken: () => credentials.oneTimeToken(admin),
    async close() {
      ended.abort();
      control.close();
      await opened.disposeAsync();
    },
  });
  const control = await serveControl(paths.socket(controlName), (request) => execute(sandbox, request));
  if (options.demo) await applyExamples(client);
  const late = await ownPods.whenReady(nodes.length + options.controllers, readyLimitMs);
  if (late.length > 0) report({ type: "late", names: late, logs: paths.logs });
  return sandbox;
}

/** From here on the cluster's controllers create MetalLB's Pods, which {@link OwnPods} runs. */
async function installMetallb(client: KubeClient, { version, controllers }: SandboxOptions): Promise<void> {
  await createOrRenew(client, resources.deployments, controllerDeployment(version, controllers));
  await createOrRenew(client, daemonSets, speakerDaemonSet(version));
}

function openLog(paths: Paths, { logLevel }: SandboxOptions): Logger {
  const file = new BoundedLog(paths.log("sandbox"), logBytesMax);
  return createLogger({
    level: logLevel,
    component: "sandbox",
    write: (line) => file.write(Buffer.from(line)),
  });
}
