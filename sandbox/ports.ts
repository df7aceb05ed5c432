import { stringify } from "yaml";
import type { Logger } from "#k8s/mod.ts";
import { startRelay } from "./agent/mod.ts";
import { onFreePort } from "./cluster/mod.ts";
import type { Paths } from "./lab/mod.ts";
import { speakerName } from "./processes/mod.ts";

/**
 * Loopback ports of the host, each relayed to the Unix socket of its process, because the host's TCP does not
 * reach the namespaces.
 */
export interface HostPorts {
  /** `http://127.0.0.1:7472`. */
  console: string;
  metrics: MetricsTarget[];
}

/** The console gets the wanted port if it is free, the speakers the following ones. */
export async function openHostPorts(
  paths: Paths,
  nodes: readonly string[],
  wantedPort: number,
  /** Returns the socket on which the leading controller serves the console. */
  consoleSocket: () => string,
  options: { log: Logger; signal: AbortSignal },
): Promise<HostPorts> {
  const open = async (unixSocket: string | (() => string), wanted: number): Promise<string> => {
    const { port } = await onFreePort(wanted, (port) =>
      startRelay({ listen: `127.0.0.1:${port}`, unixSocket, ...options }),
    );
    return `127.0.0.1:${port}`;
  };
  const controller = await open(consoleSocket, wantedPort);
  const metrics: MetricsTarget[] = [{ job: "controller", address: controller }];
  for (const [index, node] of nodes.entries()) {
    const wanted = wantedPort === 0 ? 0 : wantedPort + 1 + index;
    metrics.push({ job: "speaker", node, address: await open(paths.socket(speakerName(node)), wanted) });
  }
  return { console: `http://${controller}`, metrics };
}

/** A process whose /metrics is available on a loopback port. */
export interface MetricsTarget {
  job: "controller" | "speaker";
  /** The node; absent for a controller. */
  node?: string;
  /** `127.0.0.1:7472`. */
  address: string;
}

/** The configuration for a Prometheus beside the sandbox, every 5 s, each speaker labelled with its node. */
export function prometheusConfig(targets: readonly MetricsTarget[]): string {
  const jobs = [...new Set(targets.map(({ job }) => job))];
  return stringify({
    global: { scrape_interval: "5s" },
    scrape_configs: jobs.map((job) => ({
      job_name: job,
      static_configs: targets
        .filter((target) => target.job === job)
        .map(({ address, node }) => ({ targets: [address], ...(node && { labels: { instance: node } }) })),
    })),
  });
}
