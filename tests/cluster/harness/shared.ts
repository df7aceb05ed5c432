/** One cluster for all test files of a run, and the docs' steps that several of them take. */
import manifest from "../../../package.json" with { type: "json" };
import { AuditLog } from "./audit.ts";
import { Cluster } from "./cluster.ts";
import { documented } from "./docs.ts";
import { Terminal, type TerminalOptions } from "./terminal.ts";

/** Set before the first test of `onCluster`. */
export let cluster: Cluster;
/** A test fails if the API server refuses a request of the product, unless it calls `audit.intend`. */
export let audit: AuditLog;
let undoing = new AsyncDisposableStack();

export async function joinCluster(): Promise<void> {
  cluster ??= await Cluster.ofRun();
  audit ??= new AuditLog(cluster.state);
}

/** Undoes a change of a machine when the test ends, however it ends. The last change is undone first. */
export function afterTest(undo: () => unknown): void {
  undoing.defer(async () => void (await undo()));
}

export function undoChanges(): Promise<void> {
  const changes = undoing;
  undoing = new AsyncDisposableStack();
  return changes.disposeAsync();
}

/** A program that runs until the test ends. */
export async function runDuringTest(...[name, ...rest]: Parameters<Cluster["startDaemon"]>): Promise<void> {
  await cluster.stop(name);
  afterTest(() => cluster.stop(name));
  await cluster.startDaemon(name, ...rest);
}

/** kubectl in the product's namespace. */
export function system(...args: string[]): Promise<string> {
  return cluster.kubectl("-n", "metallb-system", ...args);
}

/** With the variables that the docs ask the reader to set. */
export function terminal(options: TerminalOptions = {}): Terminal {
  const variables = {
    VERSION: manifest.version,
    ADDRESSES: "192.168.1.240-192.168.1.250",
    ...options.variables,
  };
  return new Terminal(cluster, { ...options, variables });
}

/** A block of docs/installation.md. */
export function step(heading: string, text?: string): string {
  return documented("docs/installation.md", heading, text);
}
