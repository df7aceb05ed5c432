import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import type { Layer2Change, Layer2Entry } from "#core/l2/election/mod.ts";
import { KnownAddresses } from "#core/speaker/layer2/addresses.ts";
import type { BackupAddress, DataPlaneEvent, OwnedAddress, SpeakerAction } from "#core/speaker/mod.ts";
import { LonePart } from "#core/speaker/testing/mod.ts";
import { momentOf } from "#core/time/testing/mod.ts";
import { AnswerPieces } from "../data_plane/answer_pieces.ts";
import type { Command } from "../data_plane/protocol.ts";

const addresses = ["192.0.2.1", "192.0.2.2"] as const;
const others = ["node2", "node3"] as const;
const macs = { eth0: "02:00:00:00:00:01", eth1: "02:00:00:00:01:01" } as const;
type Name = keyof typeof macs;

interface Entry {
  interfaces: readonly string[];
  isAnswered: boolean;
  needsProbe: boolean;
  yieldingTo?: string | undefined;
  /** Interfaces on which frames were sent. */
  sentOn: Set<Name>;
  takenFor?: number;
}

/**
 * The data plane and its network as protocol.ts describes them. Commands and reports are delayed as the test likes, and
 * an address is answered only if it is in `entries` with a frame sent.
 */
class Network {
  readonly entries = new Map<string, Entry>();
  readonly commands: Command[] = [];
  readonly reports: DataPlaneEvent[] = [];
  readonly #changes = new AnswerPieces();
  readonly #up = new Set<Name>(["eth0", "eth1"]);
  #standby: BackupAddress[] = [];
  #losses = 0;

  take(action: SpeakerAction): void {
    if (action.do === "answer") this.commands.push(...this.#changes.take(action.addresses, action.losses));
    if (action.do === "back-up") this.commands.push(action);
  }

  answers(address: string): boolean {
    const entry = this.entries.get(address);
    return entry?.isAnswered === true && entry.sentOn.size > 0;
  }

  /** The allowed interfaces that are up; an empty list allows all. */
  carriers(allowed: readonly string[]): Name[] {
    return [...this.#up].filter((name) => allowed.length === 0 || allowed.includes(name));
  }

  /** Executes one command. */
  execute(): void {
    const command = this.commands.shift();
    if (command?.do === "back-up") {
      const outdated = [...command.unwanted, ...command.addresses.map(({ address }) => address)];
      this.#standby = [
        ...this.#standby.filter(({ address }) => !outdated.includes(address)),
        ...command.addresses,
      ];
    }
    if (command?.do !== "answer") return;
    for (const address of command.unwanted) this.entries.delete(address);
    for (const each of command.wanted) this.#want(each);
    for (const [address, { takenFor = Infinity }] of this.entries)
      if (command.isLast && takenFor <= command.losses) this.entries.delete(address);
  }

  /** Sends due frames; probes pass at once. */
  send(): void {
    for (const [address, entry] of this.entries) {
      const carrying = this.carriers(entry.interfaces);
      if (entry.needsProbe && carrying.length > 0) {
        entry.needsProbe = false;
        entry.isAnswered = true;
      }
      if (!entry.isAnswered || entry.yieldingTo !== undefined) continue;
      for (const name of carrying) {
        if (entry.sentOn.has(name)) continue;
        entry.sentOn.add(name);
        const interfaces = [...entry.sentOn].map((each) => ({ name: each, mac: macs[each] }));
        this.reports.push({ type: "announced", address, interfaces: interfaces as never, at: 0 });
      }
    }
  }

  /** The next announcer claims the address. */
  claim(): void {
    for (const [address, entry] of this.entries)
      if (entry.isAnswered && entry.yieldingTo !== undefined) this.#release(address, entry, entry.yieldingTo);
  }

  fail(node: string): void {
    this.#losses++;
    for (const entry of this.entries.values()) if (entry.yieldingTo === node) entry.yieldingTo = undefined;
    for (const { address, interfaces, behind } of this.#standby) {
      if (behind !== node || this.entries.has(address)) continue;
      const takenFor = this.#losses;
      this.entries.set(address, {
        interfaces,
        isAnswered: true,
        needsProbe: false,
        sentOn: new Set(),
        takenFor,
      });
      this.reports.push({ type: "taken", address, from: node, loss: takenFor, at: 0 });
    }
    this.reports.push({ type: "member", node, state: "dead", lastHeardAt: 0, at: 0 });
  }

  toggle(name: Name): void {
    if (!this.#up.delete(name)) this.#up.add(name);
    for (const { sentOn } of this.entries.values()) if (!this.#up.has(name)) sentOn.delete(name);
    this.reportInterfaces();
  }

  reportInterfaces(): void {
    const interfaces = [...this.#up].map((name, index) => ({
      ...{ name, index, mac: macs[name] as never, addresses: [] },
      ...{ isUp: true, hasCarrier: true, isUsable: true },
    }));
    this.reports.push({ type: "interfaces", interfaces });
  }

  #want({ address, interfaces, needsProbe = false, yieldingTo }: OwnedAddress): void {
    const known = this.entries.get(address);
    if (!known) {
      const entry = { interfaces, isAnswered: !needsProbe, needsProbe, sentOn: new Set<Name>() };
      this.entries.set(address, entry);
      if (yieldingTo !== undefined) this.#release(address, entry, yieldingTo);
      return;
    }
    delete known.takenFor;
    if (known.interfaces.join() !== interfaces.join()) known.sentOn.clear();
    known.interfaces = interfaces;
    if (yieldingTo !== undefined && known.needsProbe) this.#release(address, known, yieldingTo);
    known.yieldingTo = yieldingTo;
    if (yieldingTo === undefined && !known.needsProbe) known.isAnswered = true;
  }

  #release(address: string, entry: Entry, to: string): void {
    entry.isAnswered = false;
    entry.needsProbe = false;
    entry.sentOn.clear();
    this.reports.push({ type: "released", address, to, why: "claimed", at: 0 });
  }
}

/** The main thread: the real records, with an election controlled by the test. */
class Speaker {
  readonly network = new Network();
  readonly #addresses = new KnownAddresses();
  readonly #members = { get: () => ({ state: "alive" }), isAlive: () => true, isCapable: () => true };
  readonly #part = new LonePart("layer2", {
    config: {},
    members: this.#members,
    announcements: { addresses: this.#addresses, incumbentOf() {}, orphansOf: () => [] },
  });
  readonly #layer2 = this.#part.instance;
  #now = 0;

  #decided(layer2: Layer2Change[]): void {
    this.#part.tick({ decision: { layer2 } });
    this.#carryOut();
  }

  #carryOut(): void {
    for (const action of this.#part.actions.splice(0)) {
      this.network.take(action);
    }
  }

  decide(
    address: string,
    winner: string | undefined,
    interfaces: readonly string[],
    isSecond: boolean,
  ): void {
    const before = this.#addresses.get(address)?.entry;
    const rank = winner === "node1" ? "first" : isSecond ? "second" : "later";
    const after: Layer2Entry | undefined =
      winner === undefined
        ? undefined
        : {
            ...{ address, services: ["shop/web"], rank, winner, interfaces },
            ...(winner === "node1" && !before && { needsProbe: true }),
          };
    this.#addresses.of(address).entry = after;
    this.#decided([{ address, before, after }]);
  }

  /** Handles one report. The addresses of a lost node go to this node or to another one. */
  receive(isFirst: boolean): void {
    const report = this.network.reports.shift();
    if (report) this.#part.play(report);
    if (report?.type === "member") {
      const next = isFirst ? "node1" : others.find((node) => node !== report.node);
      const lost = [...this.#addresses.values()]
        .flatMap(({ entry }) => entry ?? [])
        .filter(({ winner }) => winner === report.node);
      if (lost.length === 0) this.#decided([]);
      for (const { address, interfaces } of lost) this.decide(address, next, interfaces, false);
    }
  }

  play(step: Step): void {
    if (step.do === "decide") this.decide(step.address, step.winner, step.interfaces, step.isSecond);
    else if (step.do === "execute") repeat(step.count, () => this.network.execute());
    else if (step.do === "receive") repeat(step.count, () => this.receive(step.isFirst));
    else if (step.do === "fail") this.network.fail(step.node);
    else if (step.do === "toggle") this.network.toggle(step.name);
    else if (step.do === "pass") this.pass(500);
    else this.network[step.do]();
  }

  pass(ms: number): void {
    this.#now += ms;
    this.#part.tick({ now: momentOf(this.#now) });
    this.#carryOut();
  }

  /** Delivers all commands and reports. */
  settle(): void {
    for (let round = 0; round < 20; round++) {
      while (this.network.commands.length > 0) this.network.execute();
      this.network.claim();
      this.network.send();
      while (this.network.reports.length > 0) this.receive(true);
      this.pass(1);
    }
  }

  /** Addresses that the election gave this node and an interface carries. */
  elected(): string[] {
    return addresses.filter((address) => {
      const { winner, interfaces = [] } = this.#addresses.get(address)?.entry ?? {};
      return winner === "node1" && this.network.carriers(interfaces).length > 0;
    });
  }

  /** Addresses that are answered according to the record. */
  answered(): string[] {
    return this.#layer2.records
      .list()
      .flatMap(({ address, state }) => (state === "announced" || state === "handing-over" ? address : []));
  }
}

const decide = fc.record({
  do: fc.constant("decide" as const),
  address: fc.constantFrom(...addresses),
  winner: fc.constantFrom("node1", ...others, undefined),
  interfaces: fc.constantFrom([], [], [], ["eth0"], ["eth7"]),
  isSecond: fc.boolean(),
});
const count = fc.integer({ min: 1, max: 6 });
const step = fc.oneof(
  { weight: 4, arbitrary: decide },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("execute" as const), count }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("receive" as const), count, isFirst: fc.boolean() }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constantFrom("send" as const, "pass" as const, "claim" as const) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant("fail" as const), node: fc.constantFrom(...others) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant("toggle" as const), name: fc.constantFrom<Name>("eth0", "eth1") }),
  },
);
type Step = typeof step extends fc.Arbitrary<infer Each> ? Each : never;

function repeat(times: number, act: () => void): void {
  for (let left = times; left > 0; left--) act();
}

describe("the record", () => {
  test("matches the network after any events, in any order of delivery", () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const speaker = new Speaker();
        const { network } = speaker;
        network.reportInterfaces();
        for (const each of steps) speaker.play(each);
        speaker.settle();
        const answered = addresses.filter((address) => network.answers(address));
        expect([speaker.answered().sort(), answered]).toEqual([speaker.elected(), speaker.elected()]);
      }),
      { numRuns: 2_000 },
    );
  });
});
