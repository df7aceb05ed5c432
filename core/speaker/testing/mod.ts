/*
 * Helpers for unit tests, which run a whole speaker, a single part or the announcements alone, without any driver.
 */
import type { NodeFacts } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import { type FeatureChange, noMeter, Supervisor } from "#core/supervisor/mod.ts";
import { neverSame, Table } from "#core/table/mod.ts";
import { defaultResetDelayMs, type Moment } from "#core/time/mod.ts";
import { Announcements } from "../announcements.ts";
import type { SpeakerAction, SpeakerEvent } from "../events.ts";
import { type KnownService, updateService } from "../known_service.ts";
import type { PartDefinition } from "../part.ts";
import { type PartName, parts } from "../parts.ts";
import { type PartContext, RunningPart } from "../running_part.ts";
import type { KernelTables, NetAdminSettings, SpeakerSettings } from "../settings.ts";
import { SharedValues } from "../shared_values.ts";
import { Speaker } from "../speaker.ts";
import type { ValueName, Values } from "../values.ts";

/** The defaults of the flags. */
export const netAdmin: NetAdminSettings = {
  keepConnectionsMs: 3_600_000,
  resetDelayMs: defaultResetDelayMs,
  answersPing: true,
  avoidsDeadNodes: true,
  routeProtocol: 109,
  returnNumbers: { table: 10_900, priority: 30_900, markMask: 0x3f },
};

/** The speaker of node1, which starts without waiting for heartbeats. */
const defaultSettings: SpeakerSettings = {
  nodeName: "node1",
  namespace: "metallb-system",
  memberlistAddress: "192.168.1.11",
  memberlistPort: 7946,
  loadBalancerClass: "",
  ignoreExcludeLabel: false,
  recordOnly: false,
  hasDataPlane: false,
  takeoverDelayMs: 0,
};
const defaultTables: KernelTables = { neighbourMacs: () => new Map(), isConnected: () => true };
const startOfTime: Moment = { wallMs: 0, steadyMs: 0 };

/** The supervisor must not hide an exception from a test that does not expect one. */
function failTest(change: FeatureChange): void {
  if (change.type === "stopped") throw new Error(`The part ${change.feature} has thrown: ${change.stack}`);
}

export function testSpeaker(
  settings: Partial<SpeakerSettings> = {},
  tables: Partial<KernelTables> = {},
  onFeatureChange: (change: FeatureChange) => void = failTest,
): Speaker {
  return new Speaker(
    { ...defaultSettings, ...settings },
    { ...defaultTables, ...tables },
    startOfTime,
    onFeatureChange,
  );
}

type Given = Partial<Values> & { now?: Moment; settings?: Partial<SpeakerSettings>; tables?: KernelTables };

/** Runs one part, beside the two that only store events. The test provides the values that the other parts would. */
export class LonePart {
  readonly actions: SpeakerAction[] = [];
  readonly context: { -readonly [Name in keyof PartContext]: PartContext[Name] };
  readonly #part: RunningPart;
  readonly #all: RunningPart[];

  constructor(part: PartName | PartDefinition, { settings: flags, tables = defaultTables, ...given }: Given) {
    const settings = { ...defaultSettings, ...flags };
    const values = new SharedValues();
    const supervisor = new Supervisor(() => this.context.now, failTest);
    this.context = {
      settings,
      tables,
      now: startOfTime,
      values,
      supervisor,
      meter: noMeter,
      actions: this.actions,
    };
    const defaults = Object.entries(testSpeaker(settings).view).filter(
      ([name]) => !(name in values.requests),
    );
    const stores = (["cluster-objects", "local-node"] as const).map(
      (name) => new RunningPart(name, parts[name], this.context),
    );
    this.#set({ ...Object.fromEntries(defaults), phase: "running", ...given });
    this.#part =
      typeof part === "string"
        ? new RunningPart(part, parts[part], this.context)
        : new RunningPart("lone", part, this.context);
    this.#all = [...stores, this.#part];
  }

  get instance(): unknown {
    return this.#part.call((part) => part);
  }

  play(event: SpeakerEvent): void {
    const { config } = this.context.values.current;
    for (const part of this.#all) {
      if (part.handledEvents.includes(event.type)) part.handle(event);
      // The test has given the configuration, so the part that stores events has none.
      this.#set({ config, isConfigured: true });
      this.#distributeChanges();
    }
  }

  /** The part decides if it is due. */
  tick({ now = this.context.now, ...changes }: Given = {}): void {
    this.context.now = now;
    this.#set(changes);
    this.play({ type: "tick" });
    if (this.#part.dueAt() <= now.steadyMs) this.#part.decide();
    this.#distributeChanges();
  }

  #set(values: Partial<Values>): void {
    for (const [name, value] of Object.entries(values))
      this.context.values.set(name as ValueName, value as never);
  }

  #distributeChanges(): void {
    for (const name of this.context.values.takeChanged())
      for (const part of this.#all) if (part.inputs.includes(name)) part.inputChanged(name);
  }
}

/** Runs the announcements without a speaker. The test sets their inputs directly. */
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
