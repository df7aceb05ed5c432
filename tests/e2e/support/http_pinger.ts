import { spawnShared } from "../../support/shared_process.ts";
import type { Pinged } from "./http_pinger_child.ts";

/** A client that fetches from an address continuously while something happens. */
export async function whilePinging(
  lan: { command(station: "client", ...argv: string[]): string[] },
  address: string,
  work: () => Promise<unknown>,
  { everyMs = 10, patienceMs = 1_000 } = {},
): Promise<Pinged> {
  const program = [process.execPath, `${import.meta.dir}/http_pinger_child.ts`, address];
  const child = spawnShared(lan.command("client", ...program, `${everyMs}`, `${patienceMs}`), {
    stdin: "pipe",
    stdout: "pipe",
    stderr: "inherit",
  });
  try {
    await Bun.sleep(500);
    await work();
    await Bun.sleep(500);
  } finally {
    child.stdin.end();
  }
  return (await new Response(child.stdout).json()) as Pinged;
}
