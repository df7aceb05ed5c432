import type { BfdSessionRow, BgpSessionRow } from "#core/cluster/mod.ts";
import type { BfdProfile, BgpPeer } from "#core/config/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";

export type BfdBgpCommand =
  | {
      do: "peers";
      /** Only the differences from an eBGP peer of AS 65003 on the link. */
      peers: (Partial<Omit<BgpPeer, "peerAddress" | "sourceAddress" | "routerID">> & {
        name: string;
        peerAddress?: string;
      })[];
      /** Only the differences from 100 ms × 10. */
      profiles: (Partial<BfdProfile> & { name: string })[];
    }
  | { do: "churn"; peer: string; changes: number; busyMs: number }
  | { do: "look" }
  | { do: "stop"; isRestart: boolean };

export interface BfdBgpState {
  sessions: Omit<BgpSessionRow, "node">[];
  bfd: BfdSessionRow[];
  log: string[];
}

/** BGP and BFD of a speaker, as its own process inside a network namespace. */
export class BfdBgpProcess {
  readonly #process: LineProcess;

  constructor(namespace: string) {
    this.#process = new LineProcess(namespace, new URL("./bfd_bgp_child.ts", import.meta.url).pathname);
  }

  send(command: BfdBgpCommand): Promise<BfdBgpState> {
    return this.#process.ask(command) as Promise<BfdBgpState>;
  }

  /** Waits until the only BGP session, and the only BFD session if there is one, match. */
  async until(
    what: string,
    isSo: (bgp: BfdBgpState["sessions"][number], bfd: BfdSessionRow | undefined) => boolean,
    timeoutMs = 15_000,
  ): Promise<BfdBgpState> {
    let last: BfdBgpState | undefined;
    try {
      return await eventually(
        what,
        async () => {
          last = await this.send({ do: "look" });
          const [session] = last.sessions;
          return session && isSo(session, last.bfd[0]) ? last : undefined;
        },
        timeoutMs,
      );
    } catch (error) {
      throw new Error(`not ${what}: ${JSON.stringify(last)}`, { cause: error });
    }
  }

  end(): Promise<void> {
    return this.#process.end();
  }
}
