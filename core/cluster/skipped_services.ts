/** Contains a bug that one Service triggers: that Service is skipped and reported, and the other Services are not affected. */
import { type Rows, Table } from "#core/table/mod.ts";
import type { SkippedService } from "./shapes/mod.ts";

/** The step in which the controller decides a Service's address. Every other step only affects what is shown about the Service. */
export const allocationStep = "allocation";
const errorLengthMax = 500;

/** Exceptions of computations that all Services share. They are not the fault of the Service that happened to need the result. */
export const sharedErrors: WeakSet<Error> = new WeakSet();

/** The Services whose handling has thrown an exception in this process. Each step is attempted again when the Service changes. */
export class ServiceSkips {
  /** The failures, by step and Service. */
  readonly #rows = new Table<SkippedService>();
  /** The steps that have failed, by Service. Derived tables can consult this map without depending on it. */
  readonly #steps = new Map<string, Set<string>>();

  /** `onSkipped` is not called again while a step keeps failing with the same message. */
  constructor(private readonly onSkipped?: (service: string, error: unknown) => void) {}

  get rows(): Rows<SkippedService> {
    return this.#rows;
  }

  /** Runs one step for a Service. If `work` throws, the Service is recorded as skipped, and the result is undefined. */
  attempt<Result>(step: string, service: string, work: () => Result): Result | undefined {
    try {
      const result = work();
      this.clear(step, service);
      return result;
    } catch (error) {
      if (error instanceof Error && sharedErrors.has(error)) throw error;
      this.add(step, service, error);
      return undefined;
    }
  }

  add(step: string, service: string, error: unknown): void {
    const message = (error instanceof Error ? error.message : String(error)).slice(0, errorLengthMax);
    const feature = step === allocationStep ? undefined : "report";
    this.#steps.getOrInsert(service, new Set()).add(step);
    if (this.#rows.put(`${step} ${service}`, { service, error: message, feature }))
      this.onSkipped?.(service, error);
  }

  clear(step: string, service: string): void {
    const steps = this.#steps.get(service);
    if (!steps?.delete(step)) return;
    if (steps.size === 0) this.#steps.delete(service);
    this.#rows.put(`${step} ${service}`, undefined);
  }

  /** Forgets the failures of all steps but allocation, for a Service that is no longer shown. */
  clearReportSteps(service: string): void {
    for (const step of this.#steps.get(service) ?? []) if (step !== allocationStep) this.clear(step, service);
  }
}
