/* Keeps the record of who has, or had last, each address (core/ipam/address_record.ts) in a ConfigMap. */
import { momentOf } from "#clock/mod.ts";
import { addressRecord, formatAddressRecord, parseAddressRecord } from "#core/ipam/mod.ts";
import { type KubeClient, resources } from "#k8s/mod.ts";
import type { Context, Spawning } from "./context.ts";
import { RecordSync } from "./stored_record.ts";

/** The objects of one `kubectl apply` arrive within this time, and so need only one write. */
const writeAfterMs = 1_000;
/** The pause after a write grows with the record, to 20 s for the largest one. */
const pauseMs = { atLeast: 2_000, perCharacter: 0.02 } as const;

/** Sends a stored text to the allocator. */
export function readAddressRecord({ loop, clock, log }: Context, text: string): void {
  const { entries, unreadable } = parseAddressRecord(text, momentOf(clock));
  if (unreadable.length > 0)
    log.warn(`lines of the ConfigMap ${addressRecord.configMap} are unreadable, and are ignored`, {
      lines: unreadable.length,
      first: unreadable[0],
    });
  loop.send({ type: "addressRecord", entries });
}

/**
 * Every replica takes over what others write to the ConfigMap, be it the leader or a user who edits it or restores a backup. The leader writes
 * it. No allocation waits for a write, because the next leader finds the current addresses in the Services' status anyway.
 */
export class AddressRecordKeeper {
  readonly #sync: RecordSync;
  /** The last text that this replica has sent. Its return through the watch is no news. */
  #sent: string | undefined;
  /** The allocator's revision that the ConfigMap is known to have. */
  #storedRevision: number | undefined;

  /** `leadership` is undefined if this replica never writes. */
  constructor(
    private readonly context: Context & Spawning,
    private readonly leadership: { readonly leads: boolean; readonly client: KubeClient } | undefined,
  ) {
    const { caches, loop, signal } = context;
    this.#sync = new RecordSync(context, "the record of addresses is", () => this.#write());
    const changed = (text: string | undefined): void => {
      if (text !== undefined && text === this.#sent) return;
      this.#sent = undefined;
      this.#storedRevision = undefined;
      readAddressRecord(context, text ?? "");
      this.#writeSoon();
    };
    caches.addressRecord.subscribe(
      { changed: ({ text }) => changed(text), removed: () => changed(undefined) },
      signal,
    );
    loop.subscribe(() => this.#writeSoon(), signal);
  }

  /** Stores what is still unwritten. Call it at shutdown. */
  async flush(): Promise<void> {
    if (this.#isDue() && this.#sync.error === undefined) await this.#sync.now();
  }

  #writeSoon(): void {
    if (this.#isDue()) this.#sync.soon(writeAfterMs);
  }

  /** A record that could not be read must not be replaced. */
  #isDue(): boolean {
    const { caches, loop } = this.context;
    const { phase, allocator } = loop.state.allocations;
    const mayWrite = this.leadership?.leads === true && phase === "allocating" && caches.addressRecord.synced;
    return mayWrite && allocator.record.memory.revision !== this.#storedRevision;
  }

  async #write(): Promise<void> {
    const { caches, loop, namespace, clock, log } = this.context;
    if (!this.leadership || !this.#isDue()) return;
    const { record } = loop.state.allocations.allocator;
    const { revision } = record.memory;
    const { text, omitted } = formatAddressRecord(record.remembered(), momentOf(clock));
    const [stored] = caches.addressRecord.values();
    if (text !== (stored?.text ?? "")) {
      const omittedInUse = omitted.filter(({ releasedAt }) => releasedAt === undefined).length;
      if (omittedInUse > 0)
        log.warn("the record of addresses is full, and lacks addresses in use", { omittedInUse });
      this.#sync.beginWrite(pauseMs.atLeast + pauseMs.perCharacter * text.length);
      this.#sent = text;
      const target = { name: addressRecord.configMap, namespace };
      const metadata = { ...target, resourceVersion: stored?.resourceVersion };
      const object = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [addressRecord.key]: text } };
      // The version, or else the lack of force, makes the write fail if somebody has just restored a backup.
      const options = { fieldManager: `${addressRecord.configMap}-1`, force: stored !== undefined };
      await this.leadership.client.patch(resources.configMaps, target, "apply", object, options);
    }
    this.#storedRevision = revision;
    this.#writeSoon();
  }
}
