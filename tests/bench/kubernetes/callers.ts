import { podWith } from "../../cluster/harness/calls.ts";
import type { Cluster } from "../../cluster/harness/cluster.ts";
import type { NodeName } from "../../cluster/harness/plan.ts";
import { LineProcess } from "../../support/line_process.ts";

/** The patience ends before TCP repeats a SYN. */
export const requests = { everyMs: 50, patienceMs: 900 };

export interface Calls {
  readonly addresses: readonly string[];
  readonly isKeptAlive?: boolean;
  /** From a Pod on that node, and not from the client. */
  readonly from?: NodeName;
  /** The label `app` of that Pod. The default is Traefik's, because on most shapes a web server's Pod cannot reach itself. */
  readonly app?: string;
  /** From that node itself. */
  readonly on?: NodeName;
  readonly isDns?: boolean;
  /** No request reuses a source port for which a node may still have a conntrack entry. */
  readonly hasFreshPorts?: boolean;
  readonly everyMs?: number;
}

/** Starts the processes. `lost` and `end` give, for each address in order, the times at which the lost requests began. */
export async function callersOf(cluster: Cluster, all: readonly Calls[]) {
  const children: LineProcess[] = [];
  for (const { from, app = "traefik", on = "client" } of all) {
    const place = from ? (await podWith(`app=${app}`, cluster, from)).command() : cluster.command(on);
    children.push(new LineProcess(place, `${import.meta.dir}/requests_child.ts`));
  }
  return {
    begin: () => Promise.all(children.map((child, at) => child.ask({ ...requests, ...all[at] }))),
    lastLostAt: async (): Promise<number> =>
      Math.max(...(await Promise.all(children.map((child) => child.ask("peek"))))),
    lost: async (): Promise<number[][]> =>
      (await Promise.all(children.map((child) => child.ask("list")))).flat(),
    end: async (): Promise<number[][]> =>
      (await Promise.all(children.map((child) => child.ask({}).finally(() => child.end())))).flat(),
  };
}
