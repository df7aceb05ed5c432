import {
  type Config,
  type ConfigFinding,
  isFinding,
  type LintFacts,
  lint,
  networkCodes,
} from "#core/config/mod.ts";
import type { Decision, NodeView, ServiceBook } from "#core/ipam/mod.ts";
import { type Reason, reasonText } from "#core/reason/mod.ts";
import type { Clock, ConfigObject, Informer, NamespaceView, VersionedService } from "#k8s/mod.ts";
import type { Speakers } from "./speakers.ts";

export interface FactSources {
  services: Pick<Informer<VersionedService>, "values">;
  nodes: Pick<Informer<NodeView>, "values">;
  book: Pick<ServiceBook, "decision">;
  speakers: Pick<Speakers, "gateways"> & Partial<Pick<Speakers, "networks" | "ignoresExcludeLabel">>;
  namespaces?: Pick<Informer<NamespaceView>, "values" | "synced">;
}

interface Parts extends FactSources {
  config(): Config;
  pools?: Pick<Informer<ConfigObject>, "values">;
  clock: Pick<Clock, "after" | "steady">;
  /** The list differs from the one at the last call. */
  changed(): void;
}

/** A finding in the status of a pool. */
export interface StoredFinding {
  readonly code: string;
  readonly path: string;
  readonly message: string;
  readonly params: Readonly<Record<string, string>>;
}

/** The objects of one `kubectl apply` are checked together. */
const factsAfterMs = 500;
/** Services change all the time, and a search checks each of them: it runs at most this often. */
const servicesAfterMs = 2_000;

/**
 * The findings about the configuration in force, for every place that shows them. The leader stores those that need the
 * speakers' reports in the pool's status. They are read from there while a report is missing: when speakers or the
 * controller start, and in `metallb status`, which cannot reach the speakers.
 */
export class Findings {
  readonly #parts: Parts;
  #findings: readonly ConfigFinding[] | undefined;
  #reported: readonly ConfigFinding[] = [];
  #due: { at: number; cancel(): void } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Configuration, nodes, namespaces or the speakers' reports changed. */
  touch(): void {
    this.#findings = undefined;
    this.#refreshWithin(factsAfterMs);
  }

  /** A Service or its addresses changed: the list is updated soon. */
  serviceChanged(): void {
    this.#refreshWithin(servicesAfterMs);
  }

  stop(): void {
    this.#due?.cancel();
  }

  list(): readonly ConfigFinding[] {
    this.#findings ??= this.#search();
    return this.#findings;
  }

  /** What belongs in the status of each pool, by its name. */
  toStore(): Map<string, StoredFinding[]> {
    const found = this.list().filter(({ why }) => networkCodes.has(why.code));
    const byPool = Map.groupBy(found, ({ name }) => name);
    return new Map(Array.from(byPool, ([pool, all]) => [pool, all.slice(0, storedMax).map(toStored)]));
  }

  #search(): readonly ConfigFinding[] {
    const { config, pools } = this.#parts;
    const facts = lintFacts(this.#parts);
    if (facts.networks) return lint(config(), facts);
    return lint(config(), { ...facts, earlier: [...(pools?.values() ?? [])].flatMap(storedIn) });
  }

  #refreshWithin(delayMs: number): void {
    const { clock, changed } = this.#parts;
    const at = clock.steady() + delayMs;
    if (this.#due && this.#due.at <= at) return;
    this.#due?.cancel();
    const cancel = clock.after(delayMs, () => {
      this.#due = undefined;
      this.#findings = this.#search();
      if (Bun.deepEquals(this.#reported, this.#findings)) return;
      this.#reported = this.#findings;
      changed();
    });
    this.#due = { at, cancel };
  }
}

/** The limit of the CRD. */
const storedMax = 16;

function toStored({ path, why }: ConfigFinding): StoredFinding {
  const params = Object.entries(why.params).map(([name, value]) => [name, String(value)]);
  return { code: why.code, path, message: reasonText(why), params: Object.fromEntries(params) };
}

/** Without those about an earlier spec, and those that only a newer release knows. */
function storedIn({ kind, metadata: { name, generation }, status }: ConfigObject): ConfigFinding[] {
  const stored = (status ?? {}) as { observedGeneration?: number; findings?: readonly StoredFinding[] };
  if (stored.observedGeneration !== generation) return [];
  return (stored.findings ?? []).filter(isFinding).map(({ code, path, params }) => {
    return { severity: "warning", kind, name, path, why: { code, params } as Reason };
  });
}

/** The cluster as the controller's caches show it. */
export function lintFacts({ services, nodes, book, speakers, namespaces }: FactSources): LintFacts {
  const networks = speakers.networks?.();
  return {
    ...(namespaces?.synced && { namespaces: Array.from(namespaces.values(), ({ name }) => name) }),
    ...(networks && { networks }),
    ignoresExcludeLabel: speakers.ignoresExcludeLabel?.() ?? false,
    gateways: speakers.gateways(),
    nodes: [...nodes.values()],
    services: Array.from(services.values(), (view) => {
      const service = `${view.namespace}/${view.name}`;
      const { addresses = [], pool }: Partial<Decision> = book.decision(service) ?? {};
      return {
        service,
        clusterIPs: view.clusterIPs,
        labels: view.labels,
        annotations: view.annotations,
        externalTrafficPolicy: view.externalTrafficPolicy,
        hasSelector: Object.keys(view.selector).length > 0,
        addresses,
        ...(pool !== undefined && { pool }),
      };
    }),
  };
}
