/** Keeps a record of the controller, such as the incidents or the history, as gzipped JSON in a ConfigMap of its own. */
import { gunzipSync, gzipSync } from "node:zlib";
import * as v from "valibot";
import { Deadline } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { errorMessage, hasCode, ignoreMissing, type KubeClient, resources } from "#k8s/mod.ts";
import type { Runtime, Spawning } from "./context.ts";

/** The limit of a compressed record. */
export const storedBytesMax: number = 256 * 1024;
const jsonBytesMax = 16 * 1024 * 1024;
/** The time between two writes of a record, and the time after RBAC has refused one. */
export const syncGapMs = { usual: 10_000, refused: 600_000 } as const;

/** A record as the ConfigMap holds it. */
export interface Stored {
  /** The compressed record in base64. Both fields are undefined if there is no record yet. */
  readonly text?: string;
  readonly resourceVersion?: string;
}

/** One format of a record. Another format gets another key and field manager, so no release overwrites what it cannot read. */
export class RecordFormat<Schema extends v.GenericSchema> {
  readonly #key: string;

  constructor(
    readonly configMap: string,
    private readonly version: number,
    private readonly schema: Schema,
  ) {
    this.#key = `format-${version}.json.gz`;
  }

  /** Compresses the record with at most `itemsMax` items, and asks for fewer until it fits. */
  encode(itemsMax: number, recordWith: (count: number) => unknown): string {
    for (let count = itemsMax; ; count = Math.floor(count * 0.7)) {
      const json = Buffer.from(JSON.stringify(recordWith(count)));
      const bytes = gzipSync(json);
      if (count === 0 || (bytes.length <= storedBytesMax && json.length <= jsonBytesMax))
        return bytes.toString("base64");
    }
  }

  /** Throws if the text is unreadable. */
  decode(text: string): v.InferOutput<Schema> {
    try {
      const json = gunzipSync(Buffer.from(text, "base64"), { maxOutputLength: jsonBytesMax }).toString();
      return v.parse(this.schema, JSON.parse(json), { abortEarly: true });
    } catch (cause) {
      throw new Error(`Cannot read ${this.#key} of the ConfigMap ${this.configMap}: ${cause}`, { cause });
    }
  }

  async read(client: KubeClient, namespace: string): Promise<Stored> {
    const found = await client.get(resources.configMaps, this.configMap, namespace).catch(ignoreMissing);
    return {
      text: (found?.binaryData as Record<string, string> | undefined)?.[this.#key],
      resourceVersion: found?.metadata.resourceVersion,
    };
  }

  /** Writes by server-side apply, because RBAC can then limit "create" to one name. Returns the new resourceVersion. */
  async write(
    client: KubeClient,
    namespace: string,
    { text, resourceVersion }: Stored,
  ): Promise<string | undefined> {
    const target = { name: this.configMap, namespace };
    const object = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { ...target, resourceVersion },
      binaryData: { [this.#key]: text },
    };
    const fieldManager = `${this.configMap}-${this.version}`;
    const options = { fieldManager, force: true };
    return (await client.patch(resources.configMaps, target, "apply", object, options)).metadata
      .resourceVersion;
  }
}

/** Runs the reads and writes of a record one at a time, with a pause after each write and after each failure. */
export class RecordSync {
  /** Why the record cannot be read or written. */
  error: string | undefined;
  readonly #deadline: Deadline;
  #running: Promise<void> = Promise.resolve();
  #pausedUntil: SteadyMs = -Infinity;

  /** `subject` begins the message that is logged after a failure, as in "incidents are". */
  constructor(
    private readonly context: Pick<Runtime, "clock" | "signal" | "log"> & Spawning,
    private readonly subject: string,
    private readonly readAndWrite: () => Promise<void>,
  ) {
    this.#deadline = new Deadline(context.clock, context.signal, () => context.spawn(this.now()));
  }

  soon(delayMs = 0): void {
    this.#deadline.within(Math.max(delayMs, this.#pausedUntil - this.context.clock.steady()));
  }

  /** Call it just before a write, which includes every change so far. */
  beginWrite(pauseMs: number = syncGapMs.usual): void {
    this.#pausedUntil = this.context.clock.steady() + pauseMs;
    this.#deadline.set(undefined);
  }

  now(): Promise<void> {
    this.#running = this.#running.then(this.readAndWrite).then(
      () => {
        this.error = undefined;
      },
      (error: unknown) => this.#failed(error),
    );
    return this.#running;
  }

  #failed(error: unknown): void {
    const { clock, log } = this.context;
    // A conflict means only that the other controller has written first.
    if (!hasCode(error, 409)) {
      if (!this.error) log.info(`${this.subject} kept in memory only`, { error: String(error) });
      this.error = errorMessage(error);
    }
    this.#pausedUntil = clock.steady() + syncGapMs[hasCode(error, 403) ? "refused" : "usual"];
    this.#deadline.set(this.#pausedUntil);
  }
}
