import { type StandInRequest, StandInSearch } from "#core/delivery/mod.ts";
import type {
  BfdSessionSettings,
  DataPlaneEvent,
  HeartbeatPeer,
  OwnedAddress,
  StandbyAddress,
} from "#core/speaker/mod.ts";
import { EventFd } from "#io/mod.ts";
import { OwnChanges } from "./own_changes.ts";
import type { WireCommand, WorkerData, WorkerOptions } from "./protocol.ts";

/** The worker ends within milliseconds of its grace period; after this it is terminated. */
const stopLimitMs = 1_000;

/** The main thread's side of the data-plane worker. */
export class DataPlane {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #bell = new EventFd();
  readonly #listeners = new Set<(report: DataPlaneEvent) => void>();
  readonly #ended: Promise<void>;
  readonly #ownChanges = new OwnChanges();
  #isStopping = false;
  #hasEnded = false;

  /** Starts the worker. Commands may follow at once. */
  constructor(options: WorkerOptions) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.addEventListener("message", (event) => {
      const reports: readonly DataPlaneEvent[] = (event as MessageEvent).data;
      for (const report of reports) for (const listener of this.#listeners) listener(report);
    });
    port1.start();
    const port = port2 as unknown as WorkerData["port"];
    const workerData: WorkerData = { options, port, bell: this.#bell.fd };
    // The Worker of node:worker_threads takes the same options, and needs megabytes more for its streams.
    this.#worker = new Worker(workerEntry(), { workerData, transferList: [port2] } as object);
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

  /** Subscribes to all reports, in order; returns the function that unsubscribes. */
  onEvent(listener: (report: DataPlaneEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when the worker has answered; never if it hangs. */
  ping(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unsubscribe = this.onEvent(({ type }) => type === "ready" && resolve());
    this.send({ type: "ping" });
    return promise.then(unsubscribe);
  }

  /** Sets all addresses that this node answers for. `losses`: how many losses the decision has taken into account. */
  own(addresses: OwnedAddress[], losses: number): void {
    if (this.#isStopping) return;
    for (const piece of this.#ownChanges.take(addresses, losses)) this.#port.postMessage(piece);
    this.#bell.ring();
  }

  /** Adds and removes addresses that this node takes over at once when their announcer fails. */
  standby(addresses: StandbyAddress[], unwanted: string[] = []): void {
    this.send({ type: "standby", addresses, unwanted });
  }

  /** Sets the nodes that take over from this one, those with the most addresses first. */
  backups(nodes: string[]): void {
    this.send({ type: "backups", nodes });
  }

  /** Sets all BFD sessions of this node; also during {@link stop}, which waits for the last one to end. */
  bfd(sessions: BfdSessionSettings[]): void {
    if (this.#hasEnded) return;
    this.#port.postMessage({ type: "bfd", sessions } satisfies WireCommand);
    this.#bell.ring();
  }

  /** Sets the heartbeat endpoints of all other speakers. */
  peers(peers: HeartbeatPeer[]): void {
    this.send({ type: "peers", peers });
  }

  /** Repeats the gratuitous burst of these addresses, after a partition. */
  announce(addresses: string[]): void {
    this.send({ type: "announce", addresses });
  }

  /**
   * Says goodbye to the other speakers and keeps answering until they have taken every address, or until `graceMs` have
   * passed. Then closes every socket and ends the worker.
   */
  async stop(graceMs = 0, standIn?: StandInRequest): Promise<void> {
    this.send({ type: "stop", graceMs, standIn });
    this.#isStopping = true;
    const limit = setTimeout(
      () => this.#worker.terminate(),
      (standIn ? StandInSearch.limitMs : 0) + graceMs + stopLimitMs,
    );
    await this.#ended;
    clearTimeout(limit);
  }

  /** Does nothing after {@link stop}. */
  send(command: WireCommand): void {
    if (this.#isStopping) return;
    this.#port.postMessage(command);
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

/** In a compiled program the entry points are below its root. */
function workerEntry(): URL | string {
  return import.meta.dir.startsWith("/$bunfs/")
    ? "./speaker/data_plane/worker.ts"
    : new URL("./worker.ts", import.meta.url);
}
