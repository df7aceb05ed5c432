import type { OwnedTable } from "#core/l2/mod.ts";
import type * as real from "#io/mod.ts";
import type { Loop } from "#speaker/data_plane/loop.ts";
import { currentProcess, type Descriptor, type Process } from "./process.ts";
import { currentThread, type Task } from "./scheduler.ts";

/** The members of a class of io/ that its replacement must have. */
export type Like<Class> = Pick<Class, keyof Class>;

/** A receive buffer drops what exceeds this. */
const queuedMax = 512;

/** A descriptor with a receive buffer, which poll(2) can wait for. */
export class Readable<Item> implements Descriptor {
  protected readonly process: Process = currentProcess();
  readonly fd: number = this.process.open(this);
  readonly queue: Item[] = [];
  poll: PollSet | undefined;

  push(item: Item): void {
    if (this.queue.length < queuedMax) this.queue.push(item);
    this.poll?.wakeIn(0);
  }

  close(): void {
    this.process.descriptors.delete(this.fd);
  }
}

export class EventFd implements Like<real.EventFd> {
  readonly fd: number;
  readonly #counter: Readable<true>;

  constructor(fd?: number) {
    this.fd = fd ?? new Readable().fd;
    this.#counter = currentProcess().descriptors.get(this.fd) as Readable<true>;
  }

  ring(): void {
    this.#counter.push(true);
  }

  silence(): void {
    this.#counter.queue.length = 0;
  }

  close(): void {
    this.#counter.close();
  }
}

/** What the next {@link PollSet.wait} calls in place of returning. */
let continuation = () => {};

/** Cannot block, so {@link runLoop} continues the loop when poll(2) would return. */
export class PollSet implements Like<real.PollSet> {
  readonly #thread = currentThread();
  #watched: (Readable<unknown> | undefined)[] = [];
  #continue = () => {};
  #wake: Task | undefined;
  #wakeAtMs = 0;

  watch(fds: readonly number[]): void {
    this.#watched = fds.map(
      (fd) => this.#thread.process.descriptors.get(fd) as Readable<unknown> | undefined,
    );
    for (const readable of this.#watched) if (readable) readable.poll = this;
  }

  wait(timeoutMs: number): void {
    this.#continue = continuation;
    const isReady = this.#watched.some((_, index) => this.isReady(index));
    this.wakeIn(isReady ? 0 : Math.max(0, Math.ceil(timeoutMs)));
  }

  isReady(index: number): boolean {
    return (this.#watched[index]?.queue.length ?? 0) > 0;
  }

  wakeIn(delayMs: number): void {
    const atMs = this.#thread.process.scheduler.nowMs + delayMs;
    if (this.#wake?.run && atMs === this.#wakeAtMs) return;
    if (this.#wake) this.#wake.run = undefined;
    this.#wakeAtMs = atMs;
    this.#wake = this.#thread.after(delayMs, this.#continue);
  }
}

/** Replaces `loop.run()` of the data plane: one step for each turn. A checksum of the answered addresses shows their changes. */
export function runLoop(loop: Pick<Loop, "wait" | "turn" | "isRunning">, owned: OwnedTable): Promise<void> {
  const { lan } = currentProcess().host;
  let answered = 0;
  return new Promise((resolve) => {
    const wait = () => {
      continuation = turn;
      loop.wait();
    };
    const turn = () => {
      if (loop.isRunning) loop.turn();
      const before = answered;
      answered = 0;
      for (const { key, isAnswered } of owned.values()) if (isAnswered) answered += Math.sqrt(key);
      if (answered !== before) lan.answersChanged();
      if (loop.isRunning) wait();
      else resolve();
    };
    wait();
  });
}
