/** Finds the tokens that cross the test cluster's switch in plain text, and asks its API server which of them it accepts. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "./client.ts";
import { cluster, runDuringTest } from "./shared.ts";

/** Records until the test ends. The returned function lists the bearer tokens and JWTs that have been seen so far. */
export async function recordTokens(): Promise<() => string[]> {
  const capture = join(cluster.state, `${crypto.randomUUID()}.pcap`);
  const filter = `not port ${cluster.layout.ports.api} and not port 80`;
  await runDuringTest("tcpdump", "switch", ["tcpdump", "-Zroot", "-iany", "-U", "-w", capture, filter]);
  await until("tcpdump listens", async () => existsSync(capture));
  const pattern = /(?<=Bearer )[\w~+/.=-]+(?=\r)|eyJ[\w-]+\.eyJ[\w-]+\.[\w-]+/g;
  return () => [...new Set(readFileSync(capture, "latin1").match(pattern))];
}

/** The users as whom the API server accepts these tokens. */
export async function usersOf(tokens: readonly string[]): Promise<string[]> {
  const users: string[] = [];
  for (const token of tokens) {
    const whoami = ["auth", "whoami", "-o=jsonpath={.status.userInfo.username}"];
    try {
      users.push(await cluster.kubectl(`--token=${token}`, ...whoami));
    } catch (error) {
      if (!String(error).includes("Unauthorized")) throw error;
    }
  }
  return users;
}
