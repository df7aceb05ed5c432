import {
  type ByFamily,
  type NextHop,
  parseRouting,
  type ReturnNumbers,
  type ReturnPath,
  type Routing,
  returnRules,
  returnTable,
  routingScript,
} from "#core/traffic/mod.ts";
import { listIp, listNftTable, runIp, runNft } from "#io/mod.ts";

const flags = { ipv4: "-4", ipv6: "-6" } as const;

/** The kernel's side of the return paths. It compares with what the kernel has, so it also mends what others removed. */
export class ReturnKernel {
  /** The last script for `nft`, and how the table was listed after it. */
  #nft: { script: string; listing: string } | undefined;

  constructor(private readonly numbers: ReturnNumbers) {}

  /** Whether any of our rules exists, also from the previous speaker. */
  async hasRules(): Promise<boolean> {
    return Object.values(await this.#list()).some(({ rules, tables }) => rules.size + tables.size > 0);
  }

  /** Goes on after a failure, so that one gateway does not stop the others, and throws the first. */
  async install(paths: readonly ReturnPath[], strictInterfaces: readonly string[]): Promise<void> {
    const found = await this.#list();
    const { routing, nft } = returnRules(paths, strictInterfaces, found, this.numbers);
    const errors: unknown[] = [];
    const note = (error: unknown): void => void errors.push(error);
    const change = async (verb: "add" | "delete", these: ByFamily<Routing>, others: ByFamily<Routing>) => {
      for (const family of ["ipv4", "ipv6"] as const)
        await runIp(
          routingScript(verb, these[family], others[family], this.numbers.protocol),
          flags[family],
        ).catch(note);
    };
    await change("add", routing, found);
    await this.#mark(nft).catch(note);
    await change("delete", found, routing);
    if (errors.length > 0) throw errors[0];
  }

  /** Whether the kernel knows the next hop's MAC. It is asked to find out, as it would for a packet. */
  async isResolved({ address, interface: name }: NextHop): Promise<boolean> {
    const listed = await listIp("neighbour", "show", "to", address, "dev", name, "nud", "all");
    const [{ state = [], lladdr } = {}]: { state?: string[]; lladdr?: string }[] = JSON.parse(listed || "[]");
    // `use` would turn a static entry into a dynamic one.
    if (state.includes("PERMANENT") || state.includes("NOARP")) return true;
    if (!state.includes("REACHABLE")) await runIp(`neighbour replace ${address} dev ${name} use\n`);
    return lladdr !== undefined;
  }

  async #mark(script: string): Promise<void> {
    const list = (): Promise<string> => listNftTable(returnTable).catch(() => "");
    if (script === this.#nft?.script && (await list()) === this.#nft.listing) return;
    await runNft(returnTable, script);
    this.#nft = { script, listing: await list() };
  }

  async #list(): Promise<ByFamily<Routing>> {
    const { protocol } = this.numbers;
    const list = async (flag: string): Promise<Routing> =>
      parseRouting(
        await listIp(flag, "rule", "show"),
        await listIp(flag, "route", "show", "table", "all", "protocol", `${protocol}`, "default"),
        protocol,
      );
    // A kernel may lack IPv6.
    return {
      ipv4: await list(flags.ipv4),
      ipv6: await list(flags.ipv6).catch(() => parseRouting("", "", protocol)),
    };
  }
}
