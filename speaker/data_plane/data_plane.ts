import { type StandInRequest, StandInSearch } from "#core/delivery/mod.ts";
import type { DataPlaneAction } from "#core/speaker/mod.ts";
import { allowSharedPort, EventFd } from "#io/mod.ts";
import { workerEntry } from "#k8s/image/mod.ts";
import type { KeepaliveOrder } from "../keepalives/mod.ts";
import { AnswerPieces } from "./answer_pieces.ts";
import type { Command, WorkerData, WorkerOptions, WorkerReport } from "./protocol.ts";

/** The worker ends within milliseconds of its grace period; after this it is terminated. */
const stopLimitMs = 1_000;

/**
 * The main thread's handle on the data plane: the worker thread that answers ARP and NDP, sends heartbeats and runs BFD. It
 * starts and stops the worker, sends it commands, and passes its reports on.
 */
export class DataPlane {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #bell = new EventFd();
  readonly #listeners = new Set<(report: WorkerReport) => void>();
  readonly #ended: Promise<void>;
  readonly #answerPieces = new AnswerPieces();
  #isStopping = false;
  #hasEnded = false;

  /** Starts the worker. Commands may follow at once. */
  constructor(options: WorkerOptions) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.addEventListener("message", (event) => {
      const reports: readonly WorkerReport[] = (event as MessageEvent).data;
      for (const report of reports) for (const listener of this.#listeners) listener(report);
    });
    port1.start();
    const port = port2 as unknown as WorkerData["port"];
    const workerData: WorkerData = { options, port, bell: this.#bell.fd };
    // The Worker of node:worker_threads takes the same options, and needs megabytes more for its streams.
    this.#worker = new Worker(workerEntry("speaker/data_plane/worker.ts"), {
      workerData,
      transferList: [port2],
    } as object);
    this.#ended = new Promise((resolve) => {
      this.#worker.addEventListener("error", ({ message, error }) =>
        fail(`the data-plane worker threw: ${message}`, error),
      );
      this.#worker.addEventListener("close", (event) => {
        const { code } = event as CloseEvent;
        this.#hasEnded = true;
        port1.close();
        this.#bell.close();
        resolve();
        if (!this.#isStopping) fail(`the data-plane worker ended with code ${code}`);
      });
    });
  }

  /** Subscribes to all reports, in order. Returns the function that unsubscribes. */
  onEvent(listener: (report: WorkerReport) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when the worker has answered, and never if it hangs. */
  ping(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unsubscribe = this.onEvent(({ type }) => type === "ready" && resolve());
    if (!this.#isStopping) this.#post([{ do: "ping" }]);
    return promise.then(unsubscribe);
  }

  /** Lets the heartbeat ring send and receive on the port of memberlist's UDP socket too. */
  sharePort(fd: number, port: number): void {
    allowSharedPort(fd);
    this.#post([{ do: "share-port", port }]);
  }

  /** Sends a command. After {@link stop}, only BFD sessions are still set, because the worker waits for the last one to end. */
  send(action: DataPlaneAction): void {
    if (this.#isStopping && action.do !== "set-bfd-sessions") return;
    this.#post(action.do === "answer" ? this.#answerPieces.take(action.addresses, action.losses) : [action]);
  }

  /** Lets the worker send the KEEPALIVEs of a BGP session whenever this thread is late. */
  keepBgpAlive(order: KeepaliveOrder): void {
    this.#post([{ do: "keep-bgp-alive", order }]);
  }

  /**
   * Says goodbye to the other speakers and keeps answering until they have taken every address, or until `graceMs` have
   * passed. Then closes every socket and ends the worker.
   */
  async stop(graceMs = 0, standIn?: StandInRequest): Promise<void> {
    if (!this.#isStopping) this.#post([{ do: "stop", graceMs, standIn }]);
    this.#isStopping = true;
    const limit = setTimeout(
      () => this.#worker.terminate(),
      (standIn ? StandInSearch.limitMs : 0) + graceMs + stopLimitMs,
    );
    await this.#ended;
    clearTimeout(limit);
  }

  #post(commands: readonly Command[]): void {
    if (this.#hasEnded) return;
    for (const command of commands) this.#port.postMessage(command);
    this.#bell.ring();
  }
}

/**
 * Without the worker ARP is not answered. A restart of the whole speaker repairs it, and other nodes take over
 * meanwhile.
 */
function fail(what: string, cause?: unknown): never {
  throw new Error(`Cannot go on: ${what}`, { cause });
}
