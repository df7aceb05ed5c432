import type { NodeFacts } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import { neverSame, Table } from "#core/table/mod.ts";
import { Announcements } from "../announcements.ts";
import type { SpeakerAction, SpeakerEvent } from "../events.ts";
import { type KnownService, updateService } from "../known_service.ts";
import type { Part, View } from "../part.ts";
import { Changes, RunningPart } from "../running_part.ts";
import type { KernelTables, NetAdminSettings, SpeakerSettings } from "../settings.ts";
import { Speaker } from "../speaker.ts";
import { applyEvent } from "../state.ts";

/** The defaults of the flags. */
export const netAdmin: NetAdminSettings = {
  keepConnectionsMs: 3_600_000,
  resetDelayMs: 5_000,
  answersPing: true,
  avoidsDeadNodes: true,
  routeProtocol: 109,
  returnNumbers: { table: 10_900, priority: 30_900, markMask: 0x3f },
};

/** The speaker of node1, which starts without waiting for heartbeats. */
export function testSpeaker(
  settings: Partial<SpeakerSettings> = {},
  kernel: Partial<KernelTables> = {},
): Speaker {
  return new Speaker(
    {
      nodeName: "node1",
      namespace: "metallb-system",
      memberlistAddress: "192.168.1.11",
      memberlistPort: 7946,
      loadBalancerClass: "",
      ignoreExcludeLabel: false,
      recordOnly: false,
      hasDataPlane: false,
      ...settings,
    },
    { neighbourMacs: () => new Map(), isConnected: () => true, ...kernel },
  );
}

/** One part by itself. The test writes to its view what the other parts would. */
export class LonePart {
  readonly view: View;
  readonly actions: SpeakerAction[] = [];
  readonly #changes: Changes;
  readonly #running: RunningPart;

  constructor(part: Part, given: Partial<View>) {
    const fixed = {
      phase: "running" as const,
      now: { wallMs: 0, steadyMs: 0 },
      wishes: Object.assign(new Map<string, Part>(), { revision: 0 }),
    };
    const view = Object.assign({ ...testSpeaker().view, ...fixed }, given);
    this.view = view;
    this.#changes = new Changes(view);
    this.#running = new RunningPart(part, this.#changes);
  }

  play(event: SpeakerEvent): void {
    applyEvent(this.view, event);
    this.actions.push(...this.#running.handle(event));
  }

  /** The part decides if it is due. */
  tick(changes: Partial<View> = {}): void {
    Object.assign(this.view, changes);
    this.play({ type: "tick" });
    this.#running.publish();
    this.#changes.find();
    if (this.#running.dueAt(true) <= this.view.now.steadyMs) this.actions.push(...this.#running.decide());
  }
}

/** The announcements by themselves. The test writes to their sources. */
export class LoneAnnouncements extends Announcements {
  readonly #services = new Table<KnownService>(neverSame);

  setConfig(config: Config): void {
    this.follow({ config });
  }

  setNodes(nodeFacts: readonly NodeFacts[]): void {
    this.follow({ nodeFacts: [...nodeFacts] });
  }

  setService(key: string, view: KnownService["view"]): void {
    this.#update(key, { view });
  }

  setEndpoints(key: string, endpoints: KnownService["endpoints"]): void {
    this.#update(key, { endpoints });
  }

  setIncumbent(key: string, incumbent: string | undefined): void {
    this.#update(key, { incumbent });
  }

  #update(key: string, change: Partial<KnownService>): void {
    updateService(this.#services, key, change);
    this.follow({ services: this.#services });
  }
}
