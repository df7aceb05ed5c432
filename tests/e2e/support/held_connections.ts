import { spawnShared } from "../../support/shared_process.ts";
import type { Held } from "./held_connections_child.ts";

export type { Held };

interface Lan {
  command(station: "client", ...argv: string[]): string[];
}

export interface HeldConnections extends AsyncDisposable {
  /** Waits for one more answer on each connection, closes them, and returns the counts by address. */
  end(): Promise<Record<string, Held>>;
}

/** Opens `count` HTTP connections to each address, and keeps them busy. Resolves when each has had an answer. */
export async function holdConnections(
  lan: Lan,
  addresses: readonly string[],
  count: number,
  patienceMs = 10_000,
  pauseMs = 200,
  /** The connections use the source ports from this one on. With 0, the kernel chooses them. */
  firstPort = 0,
): Promise<HeldConnections> {
  const program = [
    process.execPath,
    `${import.meta.dir}/held_connections_child.ts`,
    `${count}`,
    `${patienceMs}`,
    `${pauseMs}`,
    `${firstPort}`,
  ];
  const child = spawnShared(lan.command("client", ...program, ...addresses), {
    stdin: "pipe",
    stdout: "pipe",
    stderr: "inherit",
  });
  const output = child.stdout.pipeThrough(new TextDecoderStream());
  const first = output.values({ preventCancel: true });
  const isOpen = !(await first.next()).done;
  await first.return?.();
  if (!isOpen) {
    await child.exited;
    // Its failure is reported here, and not by a later wait.
    child.kill();
    throw new Error(
      `Cannot open ${count} connections to each of ${addresses.join(", ")}: ${child.lastWords()}`,
    );
  }
  return {
    async end() {
      child.stdin.end();
      return JSON.parse((await Array.fromAsync(output)).join(""));
    },
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      await child.exited;
    },
  };
}

/** The same during a piece of work. */
export async function whileHolding(
  lan: Lan,
  addresses: readonly string[],
  count: number,
  work: () => Promise<unknown>,
): Promise<Record<string, Held>> {
  await using held = await holdConnections(lan, addresses, count);
  await work();
  return await held.end();
}
