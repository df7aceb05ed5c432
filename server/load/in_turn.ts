/** Runs tasks one at a time, in the order of their arrival. */
export class InTurn {
  #last: Promise<unknown> = Promise.resolve();
  #size = 0;

  /** The tasks that wait or run. */
  get size(): number {
    return this.#size;
  }

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    this.#size++;
    const result = this.#last.then(task).finally(() => this.#size--);
    // The chain must keep neither the failure nor the memory of a result.
    this.#last = result.then(
      () => {},
      () => {},
    );
    return result;
  }
}
