/*
 * Reads and changes the node's nftables tables, routes and conntrack entries. This is the only file in which the
 * speaker runs `nft`, `ip` and `conntrack`.
 */
import { networkInterfaces } from "node:os";
import type { Clock } from "#clock/mod.ts";
import { assert } from "#core/bytes/mod.ts";
import {
  elementChanges,
  type Flow,
  type FlowSelection,
  type FoundRoutes,
  ipScript,
  lacksSource,
  listedSet,
  type NextHop,
  type NftElement,
  type NftSet,
  type NftTable,
  noTable,
  parseFlow,
  parseRoutes,
  parseTable,
  selfContainedScript,
  type TableName,
  type Transaction,
} from "#core/kernel/mod.ts";
import { addressFromBytes, formatAddress, parsePrefix } from "#core/net/mod.ts";
import type { KernelArea } from "#core/speaker/mod.ts";
import { type FoundLinks, familyOf, type PathProbe } from "#core/traffic/mod.ts";
import {
  changedTables,
  defaultGateways,
  defaultInterfaces,
  deleteFlows,
  type FeatureScope,
  filteringInterfacesBesides,
  hostRouteInterfaces,
  linkRoutes,
  type NetlinkWatch,
  NftablesSocket,
  outputOf,
  strictInterfaces,
  watchNetlink,
} from "#io/mod.ts";
import { PathProbeSocket } from "./path_probes.ts";
import { readRouting } from "./routing.ts";

/** The interface of {@link LinuxKernel}, which the simulator also implements. */
export type Kernel = Pick<LinuxKernel, keyof LinuxKernel>;

const linkLocalOrLoopback = /^(fe[89ab].:|127\.|::1$)/;
const flowFlags = {
  protocol: "--proto",
  source: "--orig-src",
  destination: "--orig-dst",
  replySource: "--reply-src",
  replyDestination: "--reply-dst",
} as const;
/** Conntrack entries are deleted in batches of this size, because the BGP sessions wait during a batch. */
const deletionsAtOnce = 500;
const ipFlags = { ipv4: "-4", ipv6: "-6" } as const;

/** The methods throw if a program is missing or fails. All but {@link readLinks} need CAP_NET_ADMIN. */
export class LinuxKernel {
  /** Called when an area that was read may have changed. Our own changes of tables are left out. */
  changed: (area: KernelArea) => void = () => {};
  readonly #tables = new Set<TableName>();
  readonly #watches: Partial<Record<"nftables" | "network", NetlinkWatch>> = {};
  /** The tables of the transaction whose messages are arriving. */
  readonly #touched = new Set<string>();
  /** The table that our own `nft` is changing, until the kernel has reported that transaction. */
  #expected: TableName | undefined;
  readonly #sockets = new Map<string, NftablesSocket>();
  #probes: PathProbeSocket | undefined;

  constructor(
    private readonly protocol: number,
    private readonly clock: Clock,
    private readonly guard: FeatureScope["guard"] = (callback) => callback,
  ) {}

  async readTable(table: TableName): Promise<NftTable> {
    this.#tables.add(table);
    this.#watches.nftables ??= watchNetlink(
      "nftables",
      this.guard((bytes) => this.#tablesChanged(bytes)),
    );
    // `nft` needs 150 MiB to list a set that packets have filled. It skips the sets that a dry run flushes.
    const skipped = this.#socket("reading")
      .setsWithTimeout(table)
      .map(({ kind, name }) => `flush ${kind} ${table} ${name}; `);
    const script = `${skipped.join("")}list table ${table}`;
    const text = await run(["nft", "--check", "--json", "--numeric-protocol", script]).catch((error) =>
      `${error}`.includes("No such file") ? undefined : Promise.reject(error),
    );
    const found = text === undefined ? noTable : parseTable(text, this.clock.steady());
    return { ...found, sets: new Map(found.sets.entries().filter(([name]) => name !== listedSet)) };
  }

  /** Reads only the table's sets that have counters, whose keys are addresses or packet marks. No program is started. */
  async readCounters(name: TableName, table: NftTable): Promise<NftTable> {
    const sets = new Map<string, NftSet>();
    for (const [setName, set] of table.sets) {
      if (!set.declaration.includes("counter")) continue;
      const isOfMarks = set.declaration.includes("type mark");
      const elements = new Map<string, NftElement>();
      this.#socket("reading").eachCounter(name, setName, (key, counter) => {
        const address = isOfMarks ? undefined : addressFromBytes(key);
        elements.set(address ? formatAddress(address) : `${key.readUInt32LE()}`, { counter });
      });
      sets.set(setName, { ...set, elements });
    }
    return { ...noTable, sets };
  }

  async readRoutes(): Promise<FoundRoutes> {
    this.#watchNetwork();
    const list = async (family: keyof typeof ipFlags) => {
      const text = await run(
        ["ip", "-json", "-N", ipFlags[family], "-batch", "-"],
        "route show table all\nrule show\n",
      );
      const [routes = "", rules = ""] = text.split("\n");
      return { family, routes, rules };
    };
    // A kernel may lack IPv6.
    return parseRoutes([await list("ipv4"), await list("ipv6").catch(() => [])].flat(), this.protocol);
  }

  async readLinks(): Promise<FoundLinks> {
    this.#watchNetwork();
    const all = Object.entries(networkInterfaces()).map(([label, addresses = []]) => ({
      name: label.replace(/:.*/, ""),
      addresses,
    }));
    const addressed = all.map(({ name, addresses }) => ({
      name,
      connected: addresses.flatMap(({ cidr }) => parsePrefix(cidr ?? "") ?? []),
    }));
    const withIpv4 = all.filter(({ addresses }) => addresses.some(({ family }) => family === "IPv4"));
    const subnets = [...addressed, ...Array.from(linkRoutes(), ([name, connected]) => ({ name, connected }))];
    return {
      subnets,
      addresses: all.flatMap(({ name, addresses }) =>
        addresses.flatMap(({ address, mac }) =>
          linkLocalOrLoopback.test(address) ? [] : { name, mac, address },
        ),
      ),
      strict: strictInterfaces(subnets.map(({ name }) => name)),
      filteringWithoutAddress: filteringInterfacesBesides(new Set(withIpv4.map(({ name }) => name))),
      defaults: defaultInterfaces(),
      toHosts: hostRouteInterfaces(),
      gateways: defaultGateways(),
      routing: readRouting(this.protocol),
    };
  }

  /**
   * Applies a transaction, or only checks it if `isDryRun` is set. A command of `ip` that fails does not stop the
   * others.
   */
  async apply(transaction: Transaction, isDryRun = false): Promise<void> {
    if ("family" in transaction) {
      await run(
        ["ip", ipFlags[transaction.family], "-force", "-batch", "-"],
        ipScript(transaction.changes, this.protocol),
      );
      return;
    }
    const { table, changes } = transaction;
    this.#expected = table;
    try {
      const elements = isDryRun ? undefined : elementChanges(transaction, this.clock.steady());
      if (elements) await this.#socket("writing").changeElements(table, elements);
      else if (changes.at(-1)?.do !== "delete-table")
        await run(
          ["nft", ...(isDryRun ? ["--check"] : []), "--file", "-"],
          selfContainedScript(transaction, this.clock.steady()),
        );
      else if (!isDryRun) await this.#socket("writing").deleteTable(table);
    } finally {
      this.#watches.nftables?.drain();
      this.#expected = undefined;
    }
  }

  /**
   * Whether the kernel knows the next hop's MAC address. The kernel is also told to resolve it, as it would for a
   * packet.
   */
  async isResolved({ address, interface: name }: NextHop): Promise<boolean> {
    const listed = await run(["ip", "-json", "neighbour", "show", "to", address, "dev", name, "nud", "all"]);
    const [{ state = [], lladdr } = {}]: { state?: string[]; lladdr?: string }[] = JSON.parse(listed || "[]");
    // `use` would turn a static entry into a dynamic one.
    if (state.includes("PERMANENT") || state.includes("NOARP")) return true;
    if (!state.includes("REACHABLE")) await run(["ip", "neighbour", "replace", address, "dev", name, "use"]);
    return lladdr !== undefined;
  }

  /** Counts the open TCP connections and UDP flows to these addresses. */
  async countConnections(addresses: ReadonlySet<string>): Promise<number> {
    let count = 0;
    for (const family of Object.keys(ipFlags))
      await eachFlow(["--family", family], ({ isOpen, original }) => {
        if (isOpen && addresses.has(original.destination)) count++;
      });
    return count;
  }

  /** Counts the flows that SNAT has given this source address. */
  async countFlowsFrom(address: string): Promise<{ flows: number; answered: number }> {
    const counts = { flows: 0, answered: 0 };
    await eachFlow(["--family", familyOf(address), "--reply-dst", address], ({ isAnswered }) => {
      counts.flows++;
      if (isAnswered) counts.answered++;
    });
    return counts;
  }

  /** Deletes the selected conntrack entries. */
  async deleteConntrackEntries(selections: readonly FlowSelection[]): Promise<void> {
    const lines: string[] = [];
    const flows: Flow[] = [];
    // Each selection costs a walk through the whole table. A dead node causes one for each address and Pod, so those
    // share a walk.
    const { toPods = [], others = [] } = Object.groupBy(
      selections,
      ({ protocol, destination, replySource, ...rest }) =>
        protocol === "udp" && destination && replySource && Object.keys(rest).length === 0
          ? "toPods"
          : "others",
    );
    const pairs = new Set(toPods.map(({ destination, replySource }) => `${destination} ${replySource}`));
    for (const family of new Set(pairs.values().map(familyOf)))
      await eachFlow(["--family", family, "--proto", "udp"], (flow) => {
        if (pairs.has(`${flow.original.destination} ${flow.reply.source}`)) flows.push(flow);
      });
    for (const { lackingSource, ...fields } of others) {
      const filter = Object.entries(fields).flatMap(([name, value]) =>
        value ? [flowFlags[name as keyof typeof fields], value] : [],
      );
      assert(filter.length > 0, "no selection is of all flows");
      if (!lackingSource) lines.push(filter.join(" "));
      else
        await eachFlow(["--family", familyOf(lackingSource.address), ...filter], (flow) => {
          if (lacksSource(flow, lackingSource)) flows.push(flow);
        });
    }
    while (flows.length > 0) {
      deleteFlows(flows.splice(0, deletionsAtOnce));
      await Bun.sleep(0);
    }
    if (lines.length > 0)
      await run(["conntrack", "--load-file", "-"], lines.map((line) => `--delete ${line}\n`).join(""));
  }

  /** Sends path probes, and returns the gateways whose probes came back. */
  async probe(probes: readonly PathProbe[]): Promise<string[]> {
    this.#probes ??= new PathProbeSocket(this.clock);
    return this.#probes.probe(probes);
  }

  close(): void {
    this.#probes?.close();
    for (const socket of this.#sockets.values()) socket.close();
    this.#sockets.clear();
    for (const watch of Object.values(this.#watches)) watch?.close();
  }

  #socket(use: "reading" | "writing"): NftablesSocket {
    return this.#sockets.getOrInsertComputed(use, () => new NftablesSocket());
  }

  #tablesChanged(bytes: Uint8Array | undefined): void {
    if (!bytes) {
      this.#watches.nftables = undefined;
      for (const table of this.#tables) this.changed(table);
      return;
    }
    for (const name of changedTables(bytes)) {
      if (name !== undefined) this.#touched.add(name);
      else {
        for (const table of this.#tables.intersection(this.#touched))
          if (table === this.#expected) this.#expected = undefined;
          else this.changed(table);
        this.#touched.clear();
      }
    }
  }

  /** The watch ends with the first change and begins again with the next reading, so a flood of routes costs nothing. */
  #watchNetwork(): void {
    this.#watches.network ??= watchNetlink(
      "network",
      this.guard(() => {
        this.#watches.network?.close();
        this.#watches.network = undefined;
        for (const area of ["links", "routes"] as const) this.changed(area);
      }),
    );
  }
}

/** Reads the conntrack table line by line, because it may be too large to hold in memory. */
async function eachFlow(filter: readonly string[], take: (flow: Flow) => void): Promise<void> {
  let rest = "";
  for await (const piece of outputOf(["conntrack", "--dump", ...filter])) {
    const lines = (rest + piece).split("\n");
    rest = lines.pop() ?? "";
    for (const flow of lines.map(parseFlow)) if (flow) take(flow);
  }
}

async function run(argv: readonly string[], input?: string): Promise<string> {
  return (await Array.fromAsync(outputOf(argv, input))).join("");
}
