/*
 * One speaker: its state, and the list of its parts. Call `apply` with each event, carry out the actions that it returns,
 * and send "tick" at `nextDeadline`. Parts decide in a tick, so the changes of one turn of the event loop are decided together.
 */

import { assert } from "#core/bytes/mod.ts";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { listsIn, type ReportTables } from "#core/cluster/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import { AcceptedRoutesPart } from "./bgp/accepted_routes.ts";
import { BgpAnnouncer } from "./bgp/announcer.ts";
import { BfdPeers } from "./bgp/bfd_peers.ts";
import { Delivery } from "./delivery/delivery.ts";
import { StandIns } from "./delivery/stand_ins.ts";
import { Elections } from "./elections.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import { History } from "./history.ts";
import { WantedKernel } from "./kernel.ts";
import { KnownAddresses } from "./layer2/addresses.ts";
import { Layer2Announcer } from "./layer2/announcer.ts";
import { IsolationPart } from "./layer2/isolation.ts";
import { LocalNode } from "./local_node.ts";
import { Absences } from "./members/absences.ts";
import { DeadNodes } from "./members/dead_nodes.ts";
import { Membership } from "./members/membership.ts";
import { Settling } from "./members/settling.ts";
import { Takeover } from "./members/takeover.ts";
import type { Part, View, Yields } from "./part.ts";
import { Changes, RunningPart } from "./running_part.ts";
import type { KernelTables, SpeakerSettings } from "./settings.ts";
import { Startup } from "./startup.ts";
import { applyEvent, KnownState } from "./state.ts";
import { BucketTables } from "./traffic/bucket_tables.ts";
import { DeadPods } from "./traffic/dead_pods.ts";
import { Egress } from "./traffic/egress.ts";
import { NetAdmin } from "./traffic/net_admin.ts";
import { Paths } from "./traffic/paths.ts";
import { Resets } from "./traffic/resets.ts";
import { ReturnPaths } from "./traffic/return_paths.ts";
import { Traffic } from "./traffic/traffic.ts";

/** They decide in this order, and the kernel gets their shares in it. After a failure, traffic waits for the first shares. */
function partsOf(settings: SpeakerSettings) {
  // One record for each address saves memory. The elections write its place, and layer 2 what this node does for it.
  const addresses = new KnownAddresses();
  return {
    node: new LocalNode(),
    members: new Membership(settings),
    "dead-nodes": new DeadNodes(),
    absences: new Absences(),
    settling: new Settling(),
    "net-admin": new NetAdmin(settings),
    elections: new Elections(settings, addresses),
    "dead-pods": new DeadPods(),
    probes: new Paths(settings),
    buckets: new BucketTables(settings),
    resets: new Resets(),
    counters: new Traffic(settings),
    takeover: new Takeover(settings),
    layer2: new Layer2Announcer(settings, addresses),
    isolation: new IsolationPart(),
    bgp: new BgpAnnouncer(settings),
    bfd: new BfdPeers(),
    delivery: new Delivery(settings),
    "stand-ins": new StandIns(),
    "return-paths": new ReturnPaths(),
    egress: new Egress(),
    "accepted-routes": new AcceptedRoutesPart(),
    kernel: new WantedKernel(settings),
    startup: new Startup(),
  } satisfies Record<string, Part>;
}

/** "kernel-found" cannot wait for a tick: the driver would restore a route whose link has gone. For "tried" a tick would be one more wake-up at rest. */
const decidingEvents = new Set<SpeakerEvent["type"]>(["tick", "synced", "settled", "kernel-found", "tried"]);
/** A part that reads a later one's result needs another pass. The start needs most, because it goes through all phases. */
const passesMax = 32;
const stateNames = Object.keys(new KnownState());

export class Speaker {
  /** For the driver to read. */
  readonly parts: ReturnType<typeof partsOf>;
  readonly view: View;
  readonly history = new History();
  readonly tables: ReportTables;
  readonly #changes: Changes;
  readonly #running: readonly RunningPart[];
  #hasNewFacts = false;

  constructor(settings: SpeakerSettings, tables: KernelTables) {
    this.parts = partsOf(settings);
    const wishes = Object.assign(new Map<string, Part>(Object.entries(this.parts)), { revision: 0 });
    // The parts add their results to it.
    const view = Object.assign(new KnownState() as View, { settings, tables, wishes });
    this.view = view;
    this.#changes = new Changes(view);
    this.#running = Array.from(wishes.values(), (part) => new RunningPart(part, this.#changes));
    this.tables = [...wishes.values(), this.history].flatMap((each) => each.tables ?? []);
    this.#publish();
  }

  apply(event: SpeakerEvent, now: Moment): SpeakerAction[] {
    Object.assign(this.view, { now });
    if (applyEvent(this.view, event)) this.#hasNewFacts = true;
    const actions = [...this.#turn(event, now.steadyMs)];
    for (const action of actions) if (action.do === "record-change") this.history.add(action.change);
    return actions;
  }

  /** When to send "tick". */
  nextDeadline({ steadyMs }: Moment): SteadyMs {
    this.#publish();
    return Math.max(steadyMs, Math.min(...this.#running.map((each) => each.dueAt(true))));
  }

  /** Whether readers of its state should be woken. The controller acts on news of the members. Call it after {@link nextDeadline}. */
  news(): "urgent" | "usual" | undefined {
    const changed = this.#running.filter((each) => each.hasNews());
    if (changed.length === 0) return undefined;
    return changed.some(({ part }) => part === this.parts.members) ? "urgent" : "usual";
  }

  /** Its part of `GET /api/v1/state`, without the lists in {@link tables}. */
  summary(now: Moment = this.view.now): SpeakerState {
    Object.assign(this.view, { now });
    this.#publish();
    return Object.assign({}, ...this.#running.map(({ part }) => part.report?.(this.view)));
  }

  state(): SpeakerState {
    return { ...this.summary(), ...listsIn(this.tables) };
  }

  *#turn(event: SpeakerEvent, now: SteadyMs): Yields {
    for (const each of this.#running) if (each.part.handles?.[event.type]) yield* each.handle(event);
    if (!decidingEvents.has(event.type)) return;
    this.#publish();
    for (let pass = 0, isDone = false; !isDone; pass++) {
      assert(pass < passesMax, "the parts stop changing each other's results");
      isDone = true;
      for (const each of this.#running) {
        if (each.dueAt(pass === 0) > now) continue;
        isDone = false;
        yield* each.decide();
      }
    }
  }

  #publish(): void {
    for (const each of this.#running) each.publish();
    if (this.#hasNewFacts) this.#changes.find(stateNames);
    this.#hasNewFacts = false;
  }
}
