import { deserialize, serialize } from "node:v8";
import { type KernelState, withLease } from "#core/kernel/mod.ts";
import { clientsOf, deadNodeSignals, nodeNumber, withClients } from "#core/traffic/mod.ts";
import { LineProcess } from "../../support/line_process.ts";

/** The speaker's own driver, in a process in that namespace. */
export class KernelDriver {
  readonly #child: LineProcess;
  wanted: Record<string, KernelState> = {};
  /** What a speaker would know beside the links. The first station of an `L2Lan` is a node. */
  facts = {
    interfaces: [],
    config: { pools: [], peers: [], l2Advertisements: [] },
    internalIPs: ["10.77.0.10", "fd77::10"],
  };
  /** The child's steady clock when it started. */
  startedAt = 0;

  constructor(
    namespace: string,
    private readonly protocol = 109,
  ) {
    this.#child = new LineProcess(namespace, `${import.meta.dir}/kernel_child.ts`);
  }

  /** As a new speaker: it knows nothing and wants nothing. */
  async start(): Promise<this> {
    this.wanted = {};
    this.startedAt = (await this.state({ restart: { protocol: this.protocol } })).now;
    return this;
  }

  /** Changes these parts, and returns when the kernel has been given them. */
  async want(
    parts: Record<string, KernelState>,
    reads: string[] = [],
    leaseEndsAt = this.startedAt + 3_600_000,
  ) {
    const clients = clientsOf({ ...this.facts, links: await this.state({ links: true }) });
    for (const [part, state] of Object.entries(parts))
      this.wanted[part] = withLease(withClients(state, clients), leaseEndsAt);
    return this.state({ order: serialize({ wanted: this.wanted, reads }).toString("base64") });
  }

  /** Adds a node to the set of dead nodes, or removes it, as the speaker's worker thread does. */
  async avoid(node: string, verb: "add" | "delete" = "add"): Promise<void> {
    await this.state({ signal: deadNodeSignals[verb] + nodeNumber(node) });
  }

  /** The last result, what was found, the repairs, and the calls of `nft` and `ip`. */
  async state(command: object = {}) {
    return deserialize(Buffer.from(await this.#child.ask(command), "base64"));
  }

  get pid(): number {
    return this.#child.pid;
  }

  end(): Promise<void> {
    return this.#child.end();
  }
}
