import {
  annotationFindings,
  type Config,
  type ConfigFinding,
  type ConfigIssue,
  type ConfigResources,
  formatMark,
  ignoreFindingsAnnotation,
  parseConfig,
  rejectedAnnotation,
  VanishedObjects,
  withMark,
} from "#core/config/mod.ts";
import {
  type Clock,
  type ConfigKind,
  type ConfigObject,
  type ConfigurationResult,
  type ControllerCaches,
  configKinds,
  configObjects,
  configurationResult,
  type EventRecorder,
  type Logger,
  systemClock,
} from "#k8s/mod.ts";
import { ConfigurationEvents } from "./configuration_events.ts";
import { type ReadyStatus, readyStatus, secretPath } from "./ready_conditions.ts";

interface Parts {
  caches: ControllerCaches;
  recorder: Pick<EventRecorder, "record">;
  log: Logger;
  /**
   * Whether the API server still defines IPAddressPools; undefined if this account may not ask. See VanishedObjects.
   */
  isPoolDefined?(): Promise<boolean | undefined>;
  /** Whether this process writes the marks that the others follow. */
  isLeading?(): boolean;
  clock?: Pick<Clock, "steady" | "after">;
  /**
   * The configuration or its issues have changed. `heldPools` are rejected or have just vanished; `lostPools` were
   * deleted together with their CustomResourceDefinition. `ServiceBook.setPools` takes both.
   */
  changed(config: Config, heldPools: ReadonlySet<string>, lostPools: ReadonlySet<string>): void;
}

/** The value of `metallb.io/rejected-change` that each object should have, by its uid; null: none. */
export type Marks = ReadonlyMap<string, string | null>;

/** An issue that only speakers can find, and the nodes that report it. */
interface SpeakerIssue {
  readonly issue: ConfigIssue;
  readonly nodes: readonly string[];
}

/**
 * The configuration in force and its issues. Objects are validated one by one: a rejected object gets one Warning event
 * with the reason ConfigurationRejected, and the others stay in force.
 */
export class Configuration {
  readonly #parts: Parts;
  #isStarted = false;
  #isDue = false;
  #config: Config | undefined;
  #issues: readonly ConfigIssue[] = [];
  #speakerIssues: readonly SpeakerIssue[] = [];
  readonly #events: ConfigurationEvents;
  readonly #vanished = new VanishedObjects<ConfigObject>();
  /** Annotations without any effect. */
  #findings: readonly ConfigFinding[] = [];
  /** Empty unless this process leads. */
  #marks: Marks = new Map();
  #held = "";
  /** By uid: the generation of each object at the last validation. */
  #generations: ReadonlyMap<string, number> = new Map();
  /** By `kind/name`, with those of the speakers. */
  #issuesOf: ReadonlyMap<string, readonly ConfigIssue[]> = new Map();
  #cancelRestoring: (() => void) | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    const { recorder, log, clock = systemClock } = parts;
    this.#events = new ConfigurationEvents({ recorder, log, clock, find: (issue) => this.#find(issue) });
    for (const kind of configKinds) {
      parts.caches[kind].subscribe({
        changed: (after, before) => {
          if (!before || !sameButStatus(after, before)) this.#schedule();
        },
        removed: () => this.#schedule(),
      });
    }
    parts.caches.nodes.subscribe({
      changed: (after, before) => {
        if (!Bun.deepEquals(after.labels, before?.labels)) this.#schedule();
      },
      removed: () => this.#schedule(),
    });
  }

  /** Undefined until every kind is listed. */
  get config(): Config | undefined {
    return this.#config;
  }

  /** All objects as stored, accepted or not; undefined until every kind is listed. */
  resources(): ConfigResources | undefined {
    return this.#isStarted ? this.#objects() : undefined;
  }

  get marks(): Marks {
    return this.#marks;
  }

  /** Issues that the controller finds itself. */
  get ownIssues(): readonly ConfigIssue[] {
    return this.#issues;
  }

  /** Includes the issues that only speakers can find. */
  get issues(): readonly ConfigIssue[] {
    const reported = this.#speakerIssues.map(({ issue, nodes }) => ({
      ...issue,
      message: `${issue.message} (said by the speaker of ${named(nodes)})`,
    }));
    return [...this.#issues, ...reported];
  }

  /** The verdict for the object's status; undefined until it is validated. */
  readyStatus(object: ConfigObject, speakers: { doSpeakersAnswer: boolean }): ReadyStatus | undefined {
    const generation = this.#generations.get(object.metadata.uid);
    const issues = this.#issuesOf.get(`${object.kind}/${object.metadata.name}`) ?? [];
    return generation === undefined ? undefined : readyStatus(object, generation, issues, speakers);
  }

  /** Only speakers read Secrets; the controller finds all other issues itself. */
  setSpeakerIssues(reported: readonly SpeakerIssue[]): void {
    this.#speakerIssues = reported.filter(({ issue }) => issue.path === secretPath);
    this.#report();
  }

  /** `spec.addresses` of the stored pool, if it is a list of strings. */
  declaredRanges(name: string): readonly string[] | undefined {
    const pool = this.#find({ kind: "IPAddressPool", name });
    const addresses = (pool?.spec as { addresses?: unknown } | undefined)?.addresses;
    if (!Array.isArray(addresses)) return undefined;
    return addresses.filter((address) => typeof address === "string");
  }

  /** Call this when all kinds are listed, and when the role changes: validates them now, and after each change. */
  start(): void {
    this.#marks = new Map();
    this.#isStarted = true;
    this.#judge();
  }

  /** The leader changed: events about rejected objects are recorded again. */
  reportAgain(): void {
    this.#events.repeat();
  }

  /** The objects of one `kubectl apply` arrive together and are validated once. */
  #schedule(): void {
    if (!this.#isStarted || this.#isDue) return;
    this.#isDue = true;
    setImmediate(() => {
      this.#isDue = false;
      this.#judge();
    });
  }

  /**
   * The leader reads its marks as if they were written already. So it judges what the others will judge, and a write
   * that is late or refused does not change its mind.
   */
  #objects(): Record<ConfigKind, ConfigObject[]> {
    const objects = configObjects(this.#parts.caches);
    for (const kind of configKinds) {
      objects[kind] = objects[kind].map((object) => {
        const mark = this.#marks.get(object.metadata.uid);
        return mark === undefined ? object : withMark(object, mark);
      });
    }
    return objects;
  }

  #judge(): void {
    const { caches, isLeading } = this.#parts;
    const nodes = [...caches.nodes.values()];
    const objects = { ...this.#objects(), ...(nodes.length > 0 && { nodes }) };
    const { config, issues } = parseConfig(objects, this.#config);
    const accepted = new Set(config.pools.map((pool) => pool.name));
    const rejected = objects.pools.map((pool) => pool.metadata.name).filter((name) => !accepted.has(name));
    const vanished = this.#vanishedPools(objects.pools);
    const lost = new Set(this.#vanished.isHolding ? vanished : []);
    const stored = configKinds.flatMap((kind) => [...caches[kind].values()]);
    this.#marks = isLeading?.() ? marksOf(stored, config, issues) : new Map();
    this.#findings = stored.flatMap(annotationFindings);
    // A mark that is out of date, for example from a restored manifest, has to be removed.
    const marked = stored.flatMap(({ kind, metadata: { name, annotations } }) =>
      annotations?.[rejectedAnnotation] === undefined ? [] : [`${kind}/${name}`],
    );
    const wanted = [...this.#marks.values()].filter((mark) => mark !== null);
    this.#generations = new Map(stored.map(({ metadata: { uid, generation = 0 } }) => [uid, generation]));
    const ignored = stored.map(({ metadata }) => metadata.annotations?.[ignoreFindingsAnnotation]);
    const versions = [[...this.#generations], ignored];
    const held = JSON.stringify([rejected, vanished, lost.size, this.#findings, marked, wanted, versions]);
    const isSame =
      held === this.#held && Bun.deepEquals(config, this.#config) && Bun.deepEquals(issues, this.#issues);
    if (isSame) return;
    this.#held = held;
    this.#config = config;
    this.#issues = issues;
    this.#report();
    this.#parts.changed(config, new Set([...rejected, ...vanished]), lost);
  }

  /** Deleted pools whose Services keep their addresses for now. */
  #vanishedPools(present: readonly ConfigObject[]): string[] {
    const { isPoolDefined, clock = systemClock } = this.#parts;
    const now = clock.steady();
    let vanished = this.#vanished.take(present, now);
    if (this.#vanished.ask()) {
      const answered = (isDefined: boolean | undefined) => {
        this.#vanished.answer(isDefined);
        this.#schedule();
      };
      if (isPoolDefined) void isPoolDefined().then(answered);
      else {
        this.#vanished.answer(undefined);
        vanished = this.#vanished.take(present, now);
      }
    }
    this.#cancelRestoring?.();
    const at = this.#vanished.nextDeadline();
    this.#cancelRestoring = at === undefined ? undefined : clock.after(at - now, () => this.#schedule());
    return vanished.map(({ metadata }) => metadata.name);
  }

  #report(): void {
    // The nodes are left out: the same issue from one more node is not a new event.
    const issues = [...this.#issues, ...this.#speakerIssues.map(({ issue }) => issue)];
    this.#issuesOf = Map.groupBy(issues, ({ kind, name }) => `${kind}/${name}`);
    this.#events.report(issues, this.#findings);
  }

  #find(issue: Pick<ConfigIssue, "kind" | "name">): ConfigObject | undefined {
    for (const kind of configKinds) {
      for (const object of this.#parts.caches[kind].values()) {
        if (object.kind === issue.kind && object.metadata.name === issue.name) return object;
      }
    }
    return undefined;
  }
}

function marksOf(objects: readonly ConfigObject[], config: Config, issues: readonly ConfigIssue[]): Marks {
  const rejected = new Set(issues.map(({ kind, name }) => `${kind}/${name}`));
  return new Map(
    objects.map((object) => {
      const { name, uid } = object.metadata;
      return [uid, rejected.has(`${object.kind}/${name}`) ? formatMark(object, config) : null];
    }),
  );
}

const namedMax = 3;

function named(nodes: readonly string[]): string {
  const first = nodes.toSorted().slice(0, namedMax).join(", ");
  return nodes.length > namedMax ? `${first} and ${nodes.length - namedMax} more nodes` : first;
}

/** The kinds that MetalLB's controller validates; the speakers validate the others. */
const ownKinds: ReadonlySet<string> = new Set(["IPAddressPool", "Community"]);

/** The verdict in the ConfigurationState `controller`. */
export function controllerVerdict(
  issues: readonly ConfigIssue[],
  caches: Pick<ControllerCaches, "pools" | "communities">,
): ConfigurationResult {
  const own = issues.filter(({ kind }) => ownKinds.has(kind));
  return configurationResult(caches, own, ["pools", "communities"]);
}

/** Our own status writes do not change the configuration. */
function sameButStatus(a: ConfigObject, b: ConfigObject): boolean {
  return Bun.deepEquals({ ...a, status: undefined }, { ...b, status: undefined });
}
