import { existsSync, realpathSync } from "node:fs";
import {
  askControl,
  type ControlRequest,
  controlSocket,
  findLeftovers,
  findProgram,
  isAlive,
  labId,
  markerVariable,
  namespacePrefix,
  namespacesOf,
  readLedger,
  removeLeftovers,
  SandboxError,
  type SandboxStatus,
} from "#sandbox/mod.ts";
import { statusText } from "./status_text.ts";
import { translate } from "./texts.ts";

/** Sends a command to the directory's sandbox and returns the answer. */
export async function ask(directory: string, request: ControlRequest): Promise<unknown> {
  const stateDirectory = existing(directory);
  const owner = stateDirectory && readLedger(stateDirectory)?.owner;
  if (owner && isAlive(owner)) return await askControl(controlSocket(stateDirectory), request);
  throw new SandboxError(
    translate(stateDirectory && hasLeft(stateDirectory) ? "notRunningLeft" : "notRunning", { directory }),
  );
}

export async function showStatus(directory: string, isJson: boolean): Promise<string> {
  const status = (await ask(directory, { verb: "status" })) as SandboxStatus;
  return isJson ? JSON.stringify(status, undefined, 2) : statusText(status, translate);
}

export async function changeProcess(directory: string, request: ControlRequest): Promise<string> {
  const { name, pid } = (await ask(directory, request)) as { name: string; pid: number };
  return translate(request.verb === "kill" ? "killed" : "started", { name, pid });
}

const stopLimitMs = 20_000;

/** Stops the running sandbox and waits until it has ended. If none runs, it removes what an earlier one has left. */
export async function stopSandbox(directory: string): Promise<string> {
  const stateDirectory = existing(directory);
  const owner = stateDirectory && readLedger(stateDirectory)?.owner;
  if (!stateDirectory || !owner || !isAlive(owner)) {
    if (!stateDirectory || !hasLeft(stateDirectory))
      throw new SandboxError(translate("notRunning", { directory }));
    removeLeftovers(stateDirectory);
    return translate("alreadyGone");
  }
  await askControl(controlSocket(stateDirectory), { verb: "stop" });
  const deadline = performance.now() + stopLimitMs;
  while (isAlive(owner) && performance.now() < deadline) await Bun.sleep(20);
  if (isAlive(owner)) throw new SandboxError(`The sandbox, process ${owner.pid}, did not stop.`);
  return translate("stopped");
}

/** Runs a program at a station in this terminal and returns its exit code. */
export async function execAt(directory: string, station: string, argv: readonly string[]): Promise<number> {
  const stateDirectory = existing(directory);
  const id = labId(stateDirectory ?? directory);
  const names = findProgram("ip")
    ? namespacesOf(id).map((name) => name.slice(namespacePrefix(id).length))
    : [];
  if (names.length === 0) throw new SandboxError(translate("noNamespaces", { directory }));
  if (!names.includes(station)) {
    throw new SandboxError(translate("noNamespace", { station, names: names.sort().join(", ") }));
  }
  // The program uses the terminal: Ctrl-C is for it, and we end when it ends.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => {});
  const namespace = namespacePrefix(id) + station;
  const child = Bun.spawn([findProgram("ip") ?? "ip", "netns", "exec", namespace, ...argv], {
    stdio: ["inherit", "inherit", "inherit"],
    env: { ...process.env, [markerVariable]: id },
  });
  return await child.exited;
}

function hasLeft(stateDirectory: string): boolean {
  const { processes, namespaces, paths } = findLeftovers(stateDirectory);
  return processes.length + namespaces.length + paths.length > 0;
}

function existing(directory: string): string | undefined {
  return existsSync(directory) ? realpathSync(directory) : undefined;
}
