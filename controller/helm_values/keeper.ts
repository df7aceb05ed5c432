import { backoffMs, Deadline, sleep } from "#clock/mod.ts";
import type { ValidatedConfiguration } from "#core/cluster/mod.ts";
import { helmFieldManager, helmValuesSecret, listOfKind, type Resource } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  configResources,
  createInformer,
  errorMessage,
  type Informer,
  ignoreMissing,
  onAnyChange,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import type { Context, Spawning } from "../context.ts";
import { judge, refusalOfValues } from "./judgement.ts";
import { nextStep, type Step } from "./steps.ts";
import { differenceOf, type Entry, type HelmValues, marked, readValues, titleOf } from "./values.ts";

/** The time in which the controller and the speakers see the writes of one step. */
const stepPauseMs = 1_000;
/** What Services would lose depends on them too, and a prediction is too costly to follow each of their changes. */
const judgeAgainMs = 10_000;
/** A write can fail for a moment while the CRDs, the permissions or the webhooks are being installed. */
const quietFailuresMax = 3;

interface Findings {
  readonly refusal?: string;
  readonly keptEdits?: { kind: string; name: string; text: string }[];
}

/** The leader applies the values, creates deleted objects again, and reverts edits by hand. */
export class HelmValuesKeeper {
  readonly #secret: Informer<HelmValues | string>;
  readonly #due: Deadline;
  #isWriting = false;
  /** The last step, and how often it has been taken in a row because it failed or had no effect. */
  #last: { readonly step: Step; readonly repeats: number; error?: string } | undefined;

  constructor(private readonly context: Context & Spawning) {
    const { client, namespace, log, clock, signal, loop } = context;
    this.#due = new Deadline(clock, signal, () => this.#compare());
    this.#secret = createInformer(client, {
      ...{ namespace, log, clock, signal },
      resource: resources.secrets,
      fieldSelector: `metadata.name=${helmValuesSecret}`,
      project: ({ data }) => readValues(data),
    });
    onAnyChange(this.#secret, () => this.#due.within(0));
    loop.subscribe(
      ({ event }) => (event.type === "configuration" || event.type === "role") && this.#due.within(0),
      signal,
    );
  }

  #compare(): void {
    const { loop, spawn } = this.context;
    const { configuration, allocations } = loop.state;
    if (this.#isWriting || !configuration || allocations.phase !== "allocating") return;
    const [values] = this.#secret.values();
    if (typeof values !== "object") {
      this.#report({ refusal: values }, []);
      return;
    }
    const { step, ...findings } = this.#plan(values, configuration);
    const last = isEqual(step, this.#last?.step) ? this.#last : undefined;
    const failure = last && last.repeats >= quietFailuresMax ? last.error : undefined;
    this.#last = step && { step, repeats: last ? last.repeats + 1 : 0 };
    this.#report({ ...findings, refusal: findings.refusal ?? failure }, values.entries, step);
    if (step) spawn(this.#write(step));
    else if (findings.refusal || findings.keptEdits?.length) this.#due.within(judgeAgainMs);
  }

  /** A change of the values is one whole. Each edit is reverted by itself, so that one which must stay does not protect the others. */
  #plan({ entries, removeInUse }: HelmValues, before: ValidatedConfiguration): Findings & { step?: Step } {
    const judging = { state: this.context.loop.state, clock: this.context.clock };
    const difference = differenceOf(entries, before.resources);
    const judgement = judge(judging, before, difference, removeInUse);
    const refusal = refusalOfValues(judgement);
    if (judgement.prediction && !refusal) {
      const configs = { before: before.config, after: judgement.prediction.after.config };
      return { step: nextStep(difference, before.resources, configs) };
    }
    const keptEdits: Findings["keptEdits"] = [];
    for (const entry of difference.edited) {
      const { refusal: text } = judge(judging, before, { changed: [entry], removed: [], taken: [] }, false);
      if (text === undefined) return { refusal, keptEdits, step: { writes: [entry], deletions: [] } };
      keptEdits.push({ kind: entry.kind, name: entry.metadata.name, text });
    }
    return { refusal, keptEdits };
  }

  #report({ refusal, keptEdits = [] }: Findings, entries: readonly Entry[], step?: Step): void {
    const { loop, log } = this.context;
    const changingPools = poolNames([...(step?.writes ?? []), ...(step?.deletions ?? [])]);
    const event = {
      type: "helmValues",
      refusal,
      keptEdits,
      pools: poolNames(entries),
      changingPools,
    } as const;
    const last = loop.state.latest("helmValues");
    if (refusal !== undefined && refusal !== last?.refusal)
      log.error("the Helm values are not applied", { refusal });
    if (!isEqual(event, last)) loop.send(event);
  }

  async #write({ writes, deletions }: Step): Promise<void> {
    const { client, namespace, log, clock, signal } = this.context;
    this.#isWriting = true;
    try {
      for (const entry of writes) {
        const target = { name: entry.metadata.name, namespace };
        const options = { fieldManager: helmFieldManager, force: true };
        await client.patch(resourceOf(entry), target, "apply", marked(entry), options);
        log.info("applied an object of the Helm values", { object: titleOf(entry) });
      }
      for (const object of deletions) {
        await client.remove(resourceOf(object), object.metadata.name, namespace).catch(ignoreMissing);
        log.info("deleted an object that has left the Helm values", { object: titleOf(object) });
      }
    } catch (error) {
      if (this.#last) this.#last.error = errorMessage(error);
    }
    await sleep(clock, Math.max(stepPauseMs, backoffMs(this.#last?.repeats ?? 0, clock.random())), signal);
    this.#isWriting = false;
    this.#due.within(0);
  }
}

function poolNames(objects: readonly (Entry | Resource)[]): string[] {
  return objects.flatMap(({ kind, metadata }) => (kind === "IPAddressPool" ? metadata.name : []));
}

function resourceOf({ kind }: { readonly kind: string }): ResourceType {
  return configResources[listOfKind[kind] as keyof typeof configResources];
}
