import { systemClock } from "#clock/mod.ts";
import type { KeptInKernel } from "#core/cluster/mod.ts";
import type { ClusterOptions } from "./cluster.ts";
import { createInformer } from "./informer.ts";
import { objectName } from "./names.ts";
import { ObjectReconciler, type StoredObject } from "./object_reconciler.ts";
import { ownPod } from "./own_pod.ts";
import { resources } from "./types.ts";

/** A component's result of reading the configuration. */
export interface ConfigurationResult {
  /** The issues, one sentence each. */
  readonly issues: readonly string[];
  /** Objects that could not be listed, so it is unknown whether they are valid. */
  readonly unknown?: string;
}

export type Component = { readonly type: "controller" } | { readonly type: "speaker"; readonly node: string };

interface Options extends Pick<ClusterOptions, "client" | "namespace" | "log" | "signal" | "clock"> {
  readonly component: Component;
  /** The component's own Pod: Kubernetes deletes the object together with it. */
  readonly podName: string | undefined;
  /** Gets the error while the controller's annotations cannot be updated, and otherwise undefined. */
  readonly onOutdated?: (error: unknown) => void;
}

/** Limit of metav1.Condition, in characters. */
const messageMax = 32_768;
/**
 * A speaker has this condition while it is in safe mode, so that `metallb status` can verify that without a controller. The
 * message lists in JSON what stays in the node's kernel.
 */
export const safeModeCondition = { type: "SafeMode", status: "True", reason: "Entered" } as const;

/**
 * Keeps the component's ConfigurationState up to date: `controller`, or `speaker-<node>`, with MetalLB's labels,
 * conditions and field managers.
 */
export class ConfigurationStateWriter {
  readonly #objects: ObjectReconciler;
  readonly #annotations: ObjectReconciler | undefined;
  readonly #name: string;
  readonly #conditionType: string;
  #result: ConfigurationResult | undefined;
  #keptInSafeMode: readonly KeptInKernel[] | undefined;

  constructor({ component, podName, onOutdated, ...options }: Options) {
    const { client, namespace, log, signal, clock = systemClock } = options;
    const node = component.type === "speaker" ? component.node : undefined;
    const fieldManager = node === undefined ? "poolReconciler" : "configReconciler";
    this.#name = node === undefined ? "controller" : `speaker-${node}`;
    this.#conditionType = `${fieldManager}Valid`;
    const resource = resources.configurationStates;
    const common = { client, namespace, log, signal, clock, resource, fieldManager };
    const stored = createInformer<StoredObject>(client, {
      ...common,
      fieldSelector: `metadata.name=${objectName(this.#name)}`,
      project: (object) => object,
    });
    // Apart from the status, because MetalLB's roles do not allow it.
    this.#annotations =
      node === undefined
        ? new ObjectReconciler({ ...common, stored, mayLackPermission: true, onOutdated, coalesceMs: 0 })
        : undefined;
    this.#objects = new ObjectReconciler({
      ...common,
      stored,
      creates: {
        labels: {
          "metallb.io/component-type": component.type,
          ...(node !== undefined && { "metallb.io/node-name": node }),
        },
        owner: ownPod(client, namespace, podName),
      },
      patchType: "apply",
      coalesceMs: 200,
    });
  }

  /** Only for the controller. */
  annotate(annotations: Readonly<Record<string, string>>): void {
    this.#annotations?.set(this.#name, { annotations });
  }

  report(result: ConfigurationResult): void {
    this.#result = result;
    this.#write();
  }

  /** Only for a speaker. `kept` is undefined while it is not in safe mode. */
  reportSafeMode(kept: readonly KeptInKernel[] | undefined): void {
    if (Bun.deepEquals(kept, this.#keptInSafeMode)) return;
    this.#keptInSafeMode = kept;
    this.#write();
  }

  #write(): void {
    if (!this.#result) return;
    const { conditions, ...validity } = configurationStatus(this.#result, this.#conditionType);
    const kept = this.#keptInSafeMode;
    const safeMode = kept ? [{ ...safeModeCondition, message: JSON.stringify(kept) }] : [];
    this.#objects.set(this.#name, { status: { ...validity, conditions: [...conditions, ...safeMode] } });
  }
}

export function configurationStatus({ issues, unknown }: ConfigurationResult, type: string) {
  const [result, status, reason, message] =
    issues.length > 0
      ? (["Invalid", "False", "ConfigurationError", `configuration error: ${issues.join("\n")}`] as const)
      : unknown === undefined
        ? (["Valid", "True", "Reconciled", ""] as const)
        : (["Unknown", "Unknown", "InfraError", unknown] as const);
  const errorSummary = message.length > messageMax ? `${message.slice(0, messageMax - 1)}…` : message;
  return { result, errorSummary, conditions: [{ type, status, reason, message: errorSummary }] };
}
