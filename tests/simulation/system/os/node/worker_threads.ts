import { fileURLToPath } from "node:url";
import { runLoop } from "../poll.ts";
import { currentProcess, Thread } from "../process.ts";

const startMs = 30;

/** A port with a listener belongs to the main thread; the worker reads its own with {@link receiveMessageOnPort}. */
class MessagePort {
  readonly unread: { message: unknown }[] = [];
  #listener: ((event: { data: unknown }) => void) | undefined;

  constructor(private readonly other: () => MessagePort) {}

  postMessage(value: unknown): void {
    const [other, message] = [this.other(), structuredClone(value)];
    if (!other.#listener) other.unread.push({ message });
    else currentProcess().main.after(0.05, () => other.#listener?.({ data: message }));
  }

  addEventListener(_type: "message", listener: (event: { data: unknown }) => void): void {
    this.#listener = listener;
  }

  start(): void {}
  close(): void {}
}

export class MessageChannel {
  readonly port1: MessagePort = new MessagePort(() => this.port2);
  readonly port2: MessagePort = new MessagePort(() => this.port1);
}

export function receiveMessageOnPort(port: MessagePort): { message: unknown } | undefined {
  return port.unread.shift();
}

/** Each worker gets its own as a parameter: the loader turns the worker's script into a function. */
export const workerData = undefined;

export class Worker extends EventTarget {
  readonly #thread = new Thread(currentProcess());

  constructor(entry: URL | string, options: { workerData: unknown }) {
    super();
    this.#thread.after(startMs, async () => {
      await require(fileURLToPath(entry)).default(options.workerData, runLoop);
      this.#exit(0);
    });
  }

  terminate(): void {
    this.#thread.pause(Infinity);
    this.#exit(1);
  }

  #exit(code: number): void {
    this.#thread.process.main.after(1, () => this.dispatchEvent(new CloseEvent("close", { code })));
  }
}
