import { createLogger, type LogLevel } from "#io/mod.ts";
import { runAgent } from "#sandbox/mod.ts";

export interface AgentFlags {
  nodeName?: string;
  kubeconfig?: string;
  relayListen: string;
  relaySocket: string;
  dialSocket?: string;
  logLevel: LogLevel;
}

/** Runs the agent of one namespace until SIGTERM or SIGINT. */
export async function runAgentProcess(flags: AgentFlags, version: string): Promise<void> {
  const { nodeName, kubeconfig, relayListen, relaySocket, dialSocket, logLevel } = flags;
  const log = createLogger({ level: logLevel, component: "agent" });
  const ended = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => ended.abort());
  await runAgent(
    {
      relay: { listen: relayListen, unixSocket: relaySocket },
      log,
      signal: ended.signal,
      dialSocket,
      ...(nodeName !== undefined && kubeconfig !== undefined && { node: { name: nodeName, kubeconfig } }),
    },
    () => log.info("agent started", { version, node: nodeName }),
  );
  process.exit(0);
}
