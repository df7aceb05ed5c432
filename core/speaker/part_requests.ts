import type { KernelState } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Part, PartDefinition } from "./part.ts";
import type { SharedValues } from "./shared_values.ts";
import type { Requests } from "./values.ts";

type Requester = Partial<Requests> & Pick<Part, "leftBehind">;

/**
 * Keeps one part's rows in the tables of {@link Requests}. Most requests end with the instance that has made them. The desired
 * kernel state outlives it, because the rules are still in the kernel.
 */
export class PartRequests {
  readonly #endingWithInstance: readonly Exclude<keyof Requests, "kernel">[];

  constructor(
    private readonly name: string,
    private readonly definition: Pick<PartDefinition, "requests" | "whenStopped">,
    private readonly values: SharedValues,
    private readonly call: <Result>(work: (part: Requester) => Result) => Result | undefined,
  ) {
    this.#endingWithInstance = definition.requests?.filter((request) => request !== "kernel") ?? [];
    // The kernel gets the parts' states in the order of their rows, so each row exists from the start.
    this.#requestKernelState(undefined);
  }

  publish(part: Requester): void {
    for (const request of this.#endingWithInstance) this.values.request(request, this.name, part[request]);
    // After a restart, the state that was declared for the stopped part stays until the new instance has one.
    if (part.kernel && part.kernel !== this.values.kernelStateOf(this.name))
      this.#requestKernelState(part.kernel);
  }

  /** As when a speaker restarts, the kernel state stays, but the timeout of the rules that can do harm is no longer renewed. */
  suspend(): void {
    this.#withdraw();
    this.#requestKernelState(undefined);
  }

  /** The kernel gets the state that the part has declared for a failure. */
  stopAfterFailure(): void {
    this.#withdraw();
    const { kernel = "keep" } = this.definition.whenStopped ?? {};
    if (kernel !== "keep") this.#requestKernelState(kernel);
  }

  #withdraw(): void {
    for (const request of this.#endingWithInstance) this.values.request(request, this.name, undefined);
  }

  #requestKernelState(state: KernelState | undefined): void {
    if (!this.definition.requests?.includes("kernel")) return;
    const leftBehind = (now: SteadyMs): KernelState | undefined => {
      const own = this.call(
        (part) => part.kernel && { state: part.leftBehind ? part.leftBehind(now) : state },
      );
      return own ? own.state : this.values.kernelStateOf(this.name);
    };
    this.values.request("kernel", this.name, { state, leftBehind });
  }
}
