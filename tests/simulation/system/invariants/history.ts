/** Compares each Service's history with what the client, the routers and the API server have seen. */
import { connectToInstallation, readHistory } from "#controller/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import { resources } from "#k8s/mod.ts";
import { ownNamespace } from "../../objects.ts";
import { adminToken } from "../world/api.ts";
import type { Client } from "../world/client.ts";
import { processWithToken } from "../world/pod.ts";
import type { World } from "../world/world.ts";
import { difference } from "./difference.ts";

/** The leader has stored every fact after this time, and a standby has read it. */
const storedMs = 30_000;
const everything = { search: "", group: "all", page: 1, pageSize: 500 } as const;
/** These entries come from the incidents, which have invariants of their own. */
const ofIncidents = ["down", "partly-down", "unobserved", "speaker-silent", "speaker-back"];

export class TrueHistory {
  /** The real events in their order: for each address who began to answer, for each Service and node its routes, and its allocations. */
  readonly #events = new Map<string, string[]>();
  readonly #held = new Map<string, string[]>();
  /** Every address that each Service has ever had. */
  readonly #everHeld = new Map<string, Set<string>>();
  #told: string[] = [];

  constructor(
    private readonly world: World,
    private readonly client: Client,
  ) {
    void world.follow(resources.services, ({ metadata, status }, isDeleted) => {
      const service = `${metadata.namespace}/${metadata.name}`;
      const before = this.#held.get(service) ?? [];
      const after = isDeleted ? [] : (status.loadBalancer?.ingress ?? []).map(({ ip }) => ip);
      this.#held.set(service, after);
      for (const address of before)
        if (!after.includes(address)) this.#note(`${service} ${address}`, "released");
      for (const address of after)
        if (!before.includes(address)) this.#note(`${service} ${address}`, "allocated");
      for (const address of after) this.#everHeld.getOrInsert(service, new Set()).add(address);
    });
    client.onAnswers = (address, before, after) => {
      for (const { name } of after.filter((node) => !before.includes(node))) this.#note(address, name);
      // When one of two nodes stops answering, the address has moved to the other.
      if (after.length === 1 && before.length > 1 && this.#events.get(address).at(-1) !== after[0].name)
        this.#note(address, after[0].name);
      if (after.length === 0 && before.length > 0) this.#note(address, "nobody");
    };
    for (const router of world.routers) {
      const { onRoute } = router;
      router.onRoute = (node, route) => {
        this.#note(`${node.name} ${route.prefix}`, "sent");
        onRoute(node, route);
      };
    }
  }

  /** Notes what the history has now, which it must never lose. */
  async remember(): Promise<void> {
    this.#told = (await this.#read())(everything).rows.filter(isOwnFact).flatMap(factsOf);
  }

  #read(): ReturnType<typeof readHistory> {
    return processWithToken("history", this.world.controlPlane, adminToken).run(async () =>
      readHistory(await connectToInstallation({ namespace: ownNamespace, version: "simulated" })),
    );
  }

  async check(): Promise<void> {
    await Bun.sleep(storedMs);
    const history = await this.#read();
    for (const service of this.#everHeld.keys()) {
      const rows = history({ ...everything, subject: { is: "service", name: service } }).rows.toReversed();
      this.world.scheduler.trace("history", `${service}\n${rows.map(lineOf).join("\n")}`);
      this.#checkService(service, rows.filter(isOwnFact));
    }
    const rows = history(everything).rows.filter(isOwnFact);
    const kept = new Set(rows.flatMap(factsOf));
    const lost = this.#told.find((fact) => !kept.has(fact));
    if (lost) this.#fail(`the history has lost "${lost}"`);
    await this.#checkControllers(rows.map(lineOf));
  }

  #checkService(service: string, rows: readonly HistoryRow[]): void {
    const addresses = this.#everHeld.get(service);
    for (const row of rows) {
      const foreign = row.subjects.find(
        ({ is, name }) =>
          (is === "service" && name !== service) || (is === "address" && !addresses.has(name.split("/")[0])),
      );
      if (foreign) this.#fail(`the history of ${service} names ${foreign.name}: ${lineOf(row)}`);
      if (!row.why && (row.protocol || row.kind === "released")) this.#fail(`${lineOf(row)} has no reason`);
    }
    for (const address of addresses) {
      const own = rows.filter(({ subjects }) => subjects.some(({ name }) => name.split("/")[0] === address));
      const allocations = own.filter(({ kind }) => kind === "allocated" || kind === "released");
      this.#checkOrder(`${service} ${address}`, allocations, ({ kind }) => kind);
      this.#checkLayer2(
        service,
        address,
        own.filter(({ protocol, kind }) => protocol === "layer2" && kind !== "conflict"),
      );
      this.#checkRoutes(
        address,
        own.filter(({ protocol }) => protocol === "bgp"),
      );
    }
  }

  #checkLayer2(service: string, address: string, rows: readonly HistoryRow[]): void {
    // A speaker that starts announces its addresses, although it may have had them already, or another has handed them over.
    const repeats = (row: HistoryRow, before?: HistoryRow): boolean =>
      `${before?.to}` === `${row.to}` && (row.kind !== "moved" || before.kind !== "moved");
    const arrivals = rows.filter((row, index) => row.to && !repeats(row, rows[index - 1]));
    this.#checkOrder(address, arrivals, ({ to }) => to.join());
    if (!this.#held.get(service).includes(address)) return;
    const [real] = this.client.answered(address);
    const last = rows.at(-1);
    // A Service that joins a shared address changes no announcement.
    const isShared =
      this.#everHeld
        .values()
        .filter((held) => held.has(address))
        .toArray().length > 1;
    if (real && !isShared && `${last?.to}` !== real.name)
      this.#fail(`${real.name} answers for ${address}, and the history ends with "${last && lineOf(last)}"`);
  }

  #checkRoutes(address: string, rows: readonly HistoryRow[]): void {
    const sending = new Map<string, "sent" | "withdrawn">();
    for (const row of rows) {
      const { kind, from, to = [] } = row;
      if (kind === "lost" || kind === "moved")
        this.#fail(`a node speaks of other nodes' routes: ${lineOf(row)}`);
      for (const node of to) {
        if (!this.#events.has(`${node} ${address}/${address.includes(":") ? 128 : 32}`))
          this.#fail(`${node} has never sent a route for ${address}: ${lineOf(row)}`);
        if (kind === "returned" && !sending.has(node))
          this.#fail(`a first route is called a return: ${lineOf(row)}`);
        sending.set(node, "sent");
      }
      if (from !== undefined) sending.set(from, "withdrawn");
    }
  }

  /** The rows must be some of the real events, in the same order, and so none of them twice. */
  #checkOrder(subject: string, rows: readonly HistoryRow[], eventOf: (row: HistoryRow) => string): void {
    const real = this.#events.get(subject) ?? [];
    let next = 0;
    for (const row of rows) {
      next = real.indexOf(eventOf(row), next) + 1;
      if (next === 0)
        this.#fail(`${subject} had ${real}, and the history has\n${rows.map(lineOf).join("\n")}`);
    }
  }

  async #checkControllers(told: readonly string[]): Promise<void> {
    for (const { component, url, name } of this.world.pods) {
      if (component !== "controller") continue;
      const headers = { Authorization: `Bearer ${adminToken}` };
      const read = async () =>
        (await (await fetch(`${url}/api/v1/history?size=500`, { headers })).json()).rows;
      // A request makes a standby look for new entries.
      await read();
      await Bun.sleep(1_000);
      const wrong = difference((await read()).filter(isOwnFact).map(lineOf), told);
      if (wrong) this.#fail(`compared with the command, ${name} ${wrong}`);
    }
  }

  #note(subject: string, event: string): void {
    this.#events.getOrInsert(subject, []).push(event);
  }

  #fail(message: string): void {
    this.world.scheduler.fail("true-history", message);
  }
}

function isOwnFact({ kind }: HistoryRow): boolean {
  return !ofIncidents.includes(kind);
}

/** A speaker adds to its last entry during a burst of changes. That entry's start and its earlier subjects stay. */
function factsOf(row: HistoryRow): string[] {
  return row.subjects.map((subject) => lineOf({ ...row, at: row.startedAt, subjects: [subject] }));
}

function lineOf({ at, kind, protocol = "", from = "", to = [], subjects, why }: HistoryRow): string {
  const names = subjects.flatMap(({ is, name }) => (is === "node" ? [] : name));
  return `${new Date(at).toISOString()} ${kind} ${protocol} ${names} ${from}>${to} ${why?.code ?? ""}`;
}
