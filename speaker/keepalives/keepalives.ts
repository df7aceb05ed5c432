import type { BackupKeepalives } from "#core/bgp/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { sendWithoutWaiting } from "#io/mod.ts";
import { SharedSocket, type SocketHandle } from "./shared_socket.ts";

/** The main thread may lose the CPU while it holds the lock, and be busy with something else as soon as it has unlocked. */
const lockRetryMs = 10;

/** Asks the worker to keep one BGP session alive until the main thread closes the socket. */
export interface KeepaliveOrder extends BackupKeepalives {
  readonly handle: SocketHandle;
}

interface Session extends BackupKeepalives {
  readonly socket: SharedSocket;
  checkAt: SteadyMs;
}

/** Sends the KEEPALIVEs of BGP sessions while the main thread is too busy to send them. Otherwise it sends nothing. */
export class BgpKeepalives {
  /** A check waits for the next heartbeat to wake the worker. This is a tenth of the shortest hold time. */
  readonly slackMs = 300;
  readonly #sessions = new Set<Session>();
  #deadline: SteadyMs = Infinity;

  add({ handle, ...keepalives }: KeepaliveOrder, now: SteadyMs): void {
    this.#sessions.add({ ...keepalives, socket: new SharedSocket(handle), checkAt: now });
    this.#deadline = now;
  }

  nextDeadline(): SteadyMs {
    return this.#deadline;
  }

  tick(now: SteadyMs): void {
    this.#deadline = Infinity;
    for (const session of this.#sessions) {
      if (session.socket.isClosed) {
        this.#sessions.delete(session);
        continue;
      }
      if (session.checkAt <= now) session.checkAt = now + sendIfLate(session);
      this.#deadline = Math.min(this.#deadline, session.checkAt);
    }
  }
}

/** Returns the time until the next check. */
function sendIfLate({ socket, message, intervalMs, limitMs }: Session): number {
  const { silenceMs } = socket;
  if (silenceMs < intervalMs) return intervalMs - silenceMs;
  if (silenceMs > limitMs) return intervalMs;
  const rest = socket.tryLock();
  if (!rest) return lockRetryMs;
  const bytes = rest.length > 0 ? rest : message;
  socket.unlock(bytes.subarray(sendWithoutWaiting(socket.handle.fd, bytes)));
  return intervalMs;
}
