import { Deadline, systemClock } from "#clock/mod.ts";
import { restBytesMax, SharedSocket, type SocketHandle } from "../keepalives/mod.ts";

/** The worker holds the lock of a shared socket for one system call. */
const lockRetryMs = 2;
const noBytes = new Uint8Array(0);

/** Where a {@link SendQueue} sends to. */
export interface Sink {
  /** Returns how many bytes the kernel has taken. If that is not all, the sink calls `flush` when the kernel takes more. */
  write(bytes: Uint8Array): number;
  /** The kernel has taken everything that had to wait. */
  drained(): void;
}

/** The writes of one connection that the kernel has not taken yet, in order. Each write consists of whole messages. */
export class SendQueue {
  #writes: Uint8Array[] = [];
  #shared: SharedSocket | undefined;
  readonly #retry = new Deadline(systemClock, undefined, () => this.flush());

  constructor(private readonly sink: Sink) {}

  get isBlocked(): boolean {
    return this.#writes.length > 0;
  }

  /** Lets the worker write between our messages. Returns undefined if it already may, or if that is not possible now. */
  share(fd: number): SocketHandle | undefined {
    if (this.#shared || this.isBlocked) return undefined;
    this.#shared = SharedSocket.of(fd);
    return this.#shared?.handle;
  }

  write(bytes: Uint8Array): void {
    this.#shared?.noteMainThreadWrite();
    this.#writes.push(bytes);
    if (this.#writes.length === 1) this.#send();
  }

  flush(): void {
    if (!this.isBlocked) return;
    this.#send();
    if (!this.isBlocked) this.sink.drained();
  }

  /** Drops what waits, because the connection is gone. */
  close(): void {
    this.#writes = [];
    this.#retry.set(undefined);
    if (!this.#shared) return;
    if (this.#shared.tryLock()) this.#endSharing();
    else setTimeout(() => this.close(), lockRetryMs).unref();
  }

  #send(): void {
    const rest = this.#shared ? this.#shared.tryLock() : noBytes;
    if (!rest) {
      this.#retry.within(lockRetryMs);
      return;
    }
    if (rest.length > 0) this.#writes.unshift(rest);
    for (let first = this.#writes[0]; first; first = this.#writes[0]) {
      const taken = first.length > 0 ? this.sink.write(first) : 0;
      if (taken < first.length) {
        this.#writes[0] = first.subarray(taken);
        break;
      }
      this.#writes.shift();
    }
    if (this.#shared) this.#unlock(this.#shared);
  }

  #unlock(shared: SharedSocket): void {
    const [rest = noBytes] = this.#writes;
    if (rest.length > restBytesMax) {
      this.#endSharing();
      return;
    }
    shared.unlock(rest);
    // An empty write keeps the queue blocked until one of the threads has sent the rest.
    if (this.#writes.length === 1) this.#writes[0] = noBytes;
    else this.#writes.shift();
  }

  #endSharing(): void {
    this.#shared?.close();
    this.#shared = undefined;
  }
}
