import type { WallMs } from "#core/time/mod.ts";
import type { Conversions } from "../crd/mod.ts";
import type { Registry } from "../kinds/mod.ts";
import type { RuleEvaluator } from "../schema/mod.ts";
import type { Store } from "../store/mod.ts";
import type { WatchHub } from "../watch/mod.ts";

/** The server that an operation works on. */
export interface ApiContext {
  readonly store: Store;
  readonly registry: Registry;
  readonly hub: WatchHub;
  /** Milliseconds since the epoch. */
  readonly now: () => WallMs;
  /** Calls the webhooks that convert custom objects between versions. */
  readonly conversions: Conversions;
  /** Evaluates `x-kubernetes-validations`. */
  readonly evaluateRules?: RuleEvaluator | undefined;
}

/** Options of every write. */
export interface WriteOptions {
  readonly dryRun?: boolean | undefined;
  /** Handling of unknown fields: refused, reported by {@link warn}, or dropped. Dropped if absent. */
  readonly fieldValidation?: "Strict" | "Warn" | "Ignore" | undefined;
  readonly warn?: ((text: string) => void) | undefined;
  /** The field manager; the sandbox itself by default. */
  readonly fieldManager?: string | undefined;
}

/** Seconds since the epoch as metav1.Time writes them. */
export function timestamp(now: WallMs): string {
  return `${new Date(now).toISOString().slice(0, 19)}Z`;
}
