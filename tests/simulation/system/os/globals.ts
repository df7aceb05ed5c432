import { fetch, serve } from "./http.ts";
import { BoundUdp } from "./io.ts";
import { MessageChannel, Worker } from "./node/worker_threads.ts";
import { currentProcess } from "./process.ts";
import { currentThread, epochMs, type Task } from "./scheduler.ts";
import type { TcpSocket } from "./tcp.ts";

/** Gives this whole process virtual time, seeded randomness and the simulated network. There is no way back. */
export function replaceGlobals(): void {
  delete process.env.KUBECONFIG;
  const clear = (timer?: Timer) => timer?.clear();
  Object.assign(globalThis, {
    ...{ fetch, MessageChannel, Worker },
    setTimeout: (run: () => void, delayMs = 0) => new Timer(run, timerDelayMs(delayMs), false),
    setInterval: (run: () => void, delayMs = 0) => new Timer(run, timerDelayMs(delayMs), true),
    setImmediate: (run: () => void) => new Timer(run, 0, false),
    ...{ clearTimeout: clear, clearInterval: clear, clearImmediate: clear },
  });
  Object.assign(Bun, {
    ...{ serve, connect, udpSocket },
    sleep: (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs)),
    sleepSync: (durationMs: number) => currentThread().pause(durationMs),
    // All simulated processes share one heap.
    gc() {},
  });
  AbortSignal.any = anySignal;
  Date.now = () =>
    epochMs +
    currentProcess().host.clockErrorMs +
    currentProcess().clockErrorMs +
    Math.floor(performance.now());
  performance.now = () => currentProcess().scheduler.nowMs;
  Object.defineProperty(performance, "timeOrigin", {
    get: () => epochMs + currentProcess().clockErrorAtStartMs,
  });
  Math.random = () => currentProcess().random();
  Object.assign(crypto, { getRandomValues, randomUUID });
  process.on("uncaughtException", (error) => currentProcess().scheduler.crash(error));
  process.on("unhandledRejection", (error) => rejections.push(error));
}

const realSetImmediate = setImmediate;
const rejections: unknown[] = [];

/** Lets the real event loop turn once, and returns the unhandled rejections since the last call. Bun reports them only then. */
export async function takeRejections(): Promise<unknown[]> {
  await new Promise((resolve) => realSetImmediate(resolve));
  return rejections.splice(0);
}

/** As in Bun and Node, a delay that is out of range means 1 ms. */
function timerDelayMs(delayMs: number): number {
  return delayMs >= 1 && delayMs < 2 ** 31 ? delayMs : 1;
}

class Timer {
  #task: Task;

  constructor(run: () => void, delayMs: number, isRepeated: boolean) {
    const thread = currentThread();
    const fire = () => {
      if (isRepeated) this.#task = thread.after(delayMs, fire);
      else thread.process.timers--;
      run();
    };
    thread.process.timers++;
    this.#task = thread.after(delayMs, fire);
  }

  clear(): void {
    if (this.#task.run) this.#task.thread.process.timers--;
    this.#task.run = undefined;
  }

  unref(): this {
    return this;
  }
}

const dependents = new WeakMap<AbortSignal, AbortController[]>();

/** Bun's own keeps a signal with a listener alive, and with it every run that ended with an open watch. */
function anySignal(sources: AbortSignal[]): AbortSignal {
  const controller = new AbortController();
  for (const source of sources) {
    if (source.aborted) controller.abort(source.reason);
    const controllers = dependents.get(source) ?? [];
    if (controllers.push(controller) > 1) continue;
    dependents.set(source, controllers);
    source.addEventListener("abort", () => {
      for (const each of controllers) each.abort(source.reason);
    });
  }
  return controller.signal;
}

function getRandomValues<Array extends Uint8Array | Uint32Array>(array: Array): Array {
  for (let index = 0; index < array.length; index++) array[index] = Math.random() * 2 ** 32;
  return array;
}

function randomUUID(): string {
  return [4, 2, 2, 2, 6].map((bytes) => getRandomValues(new Uint8Array(bytes)).toHex()).join("-");
}

interface ConnectOptions {
  readonly fd: number;
  readonly data?: unknown;
  readonly socket: {
    data(socket: object, bytes: Uint8Array): void;
    close?(socket: object, error?: Error): void;
  };
}

/** `Bun.connect` for a descriptor from `dialTcp`. */
async function connect({ fd, data, socket: handler }: ConnectOptions): Promise<object> {
  const tcp = currentProcess().descriptors.get(fd) as TcpSocket;
  const socket = {
    ...{ fd, data, pause() {}, resume() {} },
    write(bytes: Uint8Array) {
      tcp.write(bytes.slice());
      return bytes.length;
    },
    shutdown: () => tcp.shutdown(),
    terminate() {
      tcp.close();
      handler.close?.(socket);
    },
  };
  tcp.onData = (bytes) => handler.data(socket, bytes);
  tcp.onEnd = (error) => handler.close?.(socket, error);
  return socket;
}

interface UdpOptions {
  readonly port: number;
  readonly socket: { data(socket: object, bytes: Uint8Array, port: number, address: string): void };
}

async function udpSocket({ port, socket: handler }: UdpOptions): Promise<object> {
  const thread = currentThread();
  const udp = new BoundUdp(port);
  udp.push = ({ payload, sourcePort, from }) =>
    void thread.after(0, () => handler.data(udp, payload, sourcePort, from.address));
  const send = (bytes: Uint8Array, to: number, address: string) =>
    udp.sendTo(bytes.slice(), address, to) === 0;
  return Object.assign(udp, { send });
}
