import { LineProcess } from "../../support/line_process.ts";
import type { Answers, ClientCommand } from "./l2_client_child.ts";
import type { L2Lan } from "./l2_lan.ts";

/** A station of the LAN that times the answers to its ARP requests and Neighbor Solicitations. */
export class L2Client extends LineProcess {
  readonly #own: Pick<ClientCommand, "mac" | "addresses">;

  constructor(lan: L2Lan, name: string) {
    super(lan.namespace(name), `${import.meta.dir}/l2_client_child.ts`);
    this.#own = { mac: lan.mac(name), addresses: [lan.address(name), lan.address6(name)] };
  }

  /** One request each millisecond; the results are in the order of the targets. */
  async time(targets: readonly string[], durationMs: number): Promise<Answers[]> {
    return (await this.ask({ ...this.#own, targets, durationMs } satisfies ClientCommand)) as Answers[];
  }
}
