import { isTemporary, libc, SystemError } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";

const POLLIN = 0x1;
/** POLLERR, POLLHUP, POLLNVAL: always reported; a read then returns the error. */
const troubleEvents = 0x8 | 0x10 | 0x20;
const entryBytes = 8;

/** `poll(2)` for input on a set of descriptors that rarely changes. */
export class PollSet {
  readonly #libc = libc();
  #entries: Region = new MemoryBlock(0).carve(0);
  #count = 0;

  /** Replaces the set. `isReady()` takes an index of this list. */
  watch(fds: readonly number[]): void {
    this.#entries = new MemoryBlock(fds.length * entryBytes).carve(fds.length * entryBytes);
    this.#count = fds.length;
    for (const [index, fd] of fds.entries()) {
      this.#entries.view.setInt32(index * entryBytes, fd, true);
      this.#entries.view.setInt16(index * entryBytes + 4, POLLIN, true);
    }
  }

  /** Blocks the thread until a descriptor is readable or the time is over. Infinity waits forever. */
  wait(timeoutMs: number): void {
    // Rounded up: waking a fraction of a millisecond early would only cost another turn.
    const timeout = timeoutMs === Infinity ? -1 : Math.min(Math.max(Math.ceil(timeoutMs), 0), 0x7fffffff);
    const result = this.#libc.poll(this.#entries.pointer, this.#count, timeout);
    if (result !== -1) return;
    const errno = this.#libc.errno();
    if (!isTemporary(errno)) throw new SystemError("wait for input", "poll", errno);
    for (let index = 0; index < this.#count; index++)
      this.#entries.view.setInt16(index * entryBytes + 6, 0, true);
  }

  isReady(index: number): boolean {
    return (this.#entries.view.getInt16(index * entryBytes + 6, true) & (POLLIN | troubleEvents)) !== 0;
  }
}
