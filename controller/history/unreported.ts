/*
 * Records the layer 2 addresses that another node announces than the history says. No speaker reports that an isolated node is back with
 * an address that it has never stopped announcing, and a speaker that crashes takes its unread entries with it.
 *
 * Such a fact has no source that gives it an identity, so only the leader records it.
 */
import { Deadline } from "#clock/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { answeringFor, clusterOf } from "#core/report/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Context } from "../context.ts";
import { about, type Entry } from "./entry.ts";
import type { HistoryStore } from "./store.ts";

/** The speakers have reported a move after this time. */
const reportedWithinMs = 5_000;
/** After a node has gone or returned, the incidents need this long to tell whose reports count. */
const judgedWithinMs = 12_000;

interface ArrivalContext extends Pick<Context, "loop" | "clock" | "signal"> {
  readonly incidents: { readonly seesCluster: boolean };
  leads(): boolean;
}

interface Arrival {
  readonly address: string;
  readonly to: string;
  readonly seenAt: SteadyMs;
}

export class UnreportedArrivals {
  /** The arrivals that have not been compared with the history yet, by address. */
  readonly #unchecked = new Map<string, Arrival>();
  readonly #checking: Deadline;

  constructor(
    private readonly context: ArrivalContext,
    private readonly store: HistoryStore,
    private readonly add: (entry: Entry) => void,
  ) {
    const { loop, clock, signal } = context;
    this.#checking = new Deadline(clock, signal, () => this.#check());
    loop.subscribe(({ event, services }) => {
      if (event.type === "role") this.#follow(loop.state.ownServices.keys());
      else if (event.type === "speakerState") this.#follow(services);
    }, signal);
  }

  #follow(services: Iterable<string>): void {
    const { loop, clock, leads } = this.context;
    for (const service of leads() ? services : [])
      for (const address of loop.state.groups.addressesOf(service)) {
        const to = answeringFor(loop.state, address).join();
        if (this.#unchecked.get(address)?.to === to) continue;
        this.#unchecked.set(address, { address, to, seenAt: clock.steady() });
        this.#checking.within(reportedWithinMs);
      }
  }

  #check(): void {
    const { loop, clock, incidents, leads } = this.context;
    const { living } = clusterOf(loop.state);
    const unreported = new Map<string, [last: Entry, ...Arrival[]]>();
    const absences = loop.state.speakers.announcers.states().flatMap((report) => report.absences ?? []);
    const isJudged = absences.every(
      (each) => clock.now() - (each.endedAt ?? each.startedAt) >= judgedWithinMs,
    );
    for (const arrival of incidents.seesCluster && isJudged ? this.#unchecked.values() : []) {
      const { address, to, seenAt } = arrival;
      if (clock.steady() - seenAt < reportedWithinMs) continue;
      this.#unchecked.delete(address);
      const isThere = leads() && living.has(to) && answeringFor(loop.state, address).includes(to);
      const last = isThere ? this.store.lastAbout(address) : undefined;
      if (last && !last.to?.includes(to)) unreported.getOrInsert(`${last.key} ${to}`, [last]).push(arrival);
    }
    if (this.#unchecked.size > 0) this.#checking.within(reportedWithinMs / 5);
    for (const [last, ...arrivals] of unreported.values()) this.#record(last, arrivals);
  }

  #record(last: Entry, arrivals: readonly Arrival[]): void {
    const { loop, clock } = this.context;
    const [{ address, to, seenAt }] = arrivals as [Arrival];
    const now = clock.now();
    const at = Math.min(now, Math.max(last.at + 1, Math.round(now - (clock.steady() - seenAt))));
    const from = last.to?.[0] ?? (last.kind === "lost" ? last.from : undefined);
    const members = arrivals.map(({ address }) => ({
      address,
      services: [...loop.state.groups.holdersOf(address)],
    }));
    this.add({
      ...{
        key: `${Bun.hash(last.key)} ${address} ${to}`,
        protocol: "layer2",
        at,
        startedAt: at,
        from,
        to: [to],
      },
      ...(last.kind === "lost"
        ? { kind: "returned", why: reason("move.back", { to }) }
        : { kind: from ? "moved" : "started", why: reason("move.unreported") }),
      ...about(members, [to, from]),
    });
  }
}
