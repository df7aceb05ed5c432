import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { sleep } from "#k8s/mod.ts";
import type { Connection } from "./connection.ts";

/** The kubelet takes about as long to update a mounted ConfigMap. */
const compareEveryMs = 60_000;

/**
 * Notices changes of the files that a speaker reads only at its start. Such a change has no effect now, and takes effect on one
 * node at some later restart.
 */
export class StartupFiles {
  /** The paths of the files that differ from their content at the start. */
  changed: readonly string[] = [];
  readonly #atStart: ReadonlyMap<string, string | undefined>;

  /** A file can appear later only if its folder is mounted. */
  constructor(paths: readonly string[]) {
    const mounted = paths.filter((path) => existsSync(dirname(path)));
    this.#atStart = new Map(mounted.map((path) => [path, contentOf(path)]));
  }

  async watch({ clock, signal, version }: Pick<Connection, "clock" | "signal" | "version">): Promise<void> {
    while (this.#atStart.size > 0 && !signal.aborted) {
      await sleep(clock, compareEveryMs, signal);
      const changed = [...this.#atStart.keys()].filter((path) => contentOf(path) !== this.#atStart.get(path));
      if (!Bun.deepEquals(changed, this.changed)) version.bump();
      this.changed = changed;
    }
  }
}

function contentOf(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
