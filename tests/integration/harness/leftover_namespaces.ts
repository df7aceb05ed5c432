import { existsSync, readdirSync } from "node:fs";
import { runTolerant } from "#sandbox/lab/mod.ts";
import { isAlive } from "../../support/temporary.ts";

/** Exists only after the machine's first named namespace. */
const directory = "/run/netns";

/** Removes the namespaces `mlbt-<pid>-<name>` of runs that crashed, and ends their processes. */
export function removeLeftoverNamespaces(isOwnName: (name: string) => boolean): void {
  for (const namespace of existsSync(directory) ? readdirSync(directory) : []) {
    const [, pid, name] = /^mlbt-(\d+)-(.+)$/.exec(namespace) ?? [];
    if (name === undefined || !isOwnName(name) || isAlive(Number(pid))) continue;
    const pids = runTolerant(["ip", "netns", "pids", namespace]).stdout.split(/\s+/).filter(Boolean);
    for (const each of pids) process.kill(Number(each), "SIGKILL");
    runTolerant(["ip", "netns", "del", namespace]);
  }
}
