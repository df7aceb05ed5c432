/*
 * The sending side of a BGP connection, which the main thread shares with the worker so that the worker can send KEEPALIVEs.
 *
 * A lock around each write is not enough, because the kernel may take only a part of a write. A KEEPALIVE would then land in
 * the middle of an UPDATE. Keeping the lock until the UPDATE is complete fails too: the main thread may become busy just then.
 * A thread therefore leaves the rest of its write in shared memory when it unlocks, and the next thread sends that rest first.
 * For example, if the kernel takes 1,000 of an UPDATE's 4,000 bytes, the worker sends the other 3,000 instead of a KEEPALIVE.
 *
 * Bun closes its descriptor before it tells us, and the number may be reused at once. The worker therefore writes to a
 * duplicate, which the main thread closes only while the worker does not hold the lock. Neither thread ever waits for the lock.
 */
import { closeDuplicate, duplicateSocket, monotonicMs } from "#io/mod.ts";

/** A session writes about 16 KiB of UPDATEs at a time. */
export const restBytesMax = 32_768;

const states = { unlocked: 0, locked: 1, closed: 2 };
const headerBytes = 16;

/** What the worker needs to open the same socket. It survives structured clone. */
export interface SocketHandle {
  readonly fd: number;
  /** state i32 | length of the rest i32 | time of the main thread's last write i64 | rest */
  readonly memory: SharedArrayBuffer;
}

export class SharedSocket {
  readonly #state: Int32Array;
  readonly #restLength: Int32Array;
  readonly #writtenAt: BigInt64Array;
  readonly #rest: Uint8Array;

  constructor(readonly handle: SocketHandle) {
    this.#state = new Int32Array(handle.memory, 0, 1);
    this.#restLength = new Int32Array(handle.memory, 4, 1);
    this.#writtenAt = new BigInt64Array(handle.memory, 8, 1);
    this.#rest = new Uint8Array(handle.memory, headerBytes);
  }

  /** Shares a connection on which no message is half written. Returns undefined if the process has no descriptor left. */
  static of(original: number): SharedSocket | undefined {
    const fd = duplicateSocket(original);
    if (fd === undefined) return undefined;
    const socket = new SharedSocket({ fd, memory: new SharedArrayBuffer(headerBytes + restBytesMax) });
    socket.noteMainThreadWrite();
    return socket;
  }

  get isClosed(): boolean {
    return Atomics.load(this.#state, 0) === states.closed;
  }

  /** The time since the main thread last tried to write. */
  get silenceMs(): number {
    return monotonicMs() - Number(Atomics.load(this.#writtenAt, 0));
  }

  noteMainThreadWrite(): void {
    Atomics.store(this.#writtenAt, 0, BigInt(monotonicMs()));
  }

  /** Returns the bytes that must be sent before any others, or undefined if the socket is locked or closed. */
  tryLock(): Uint8Array | undefined {
    const before = Atomics.compareExchange(this.#state, 0, states.unlocked, states.locked);
    return before === states.unlocked ? this.#rest.slice(0, this.#restLength[0]) : undefined;
  }

  /** `rest` must end with the end of a message, and have at most {@link restBytesMax} bytes. */
  unlock(rest: Uint8Array): void {
    this.#rest.set(rest);
    this.#restLength[0] = rest.length;
    Atomics.store(this.#state, 0, states.unlocked);
  }

  /** Ends the sharing. The caller must hold the lock. */
  close(): void {
    Atomics.store(this.#state, 0, states.closed);
    closeDuplicate(this.handle.fd);
  }
}
