import type { Clock } from "#clock/mod.ts";
import { type KubeClient, KubeError, type KubeObject, type OwnerReference, resources } from "../types.ts";
import type { Claim } from "./election.ts";
import { leaseMetadata, leaseSpec, newLease, publishErrorAnnotation } from "./record.ts";

interface Options {
  readonly client: KubeClient;
  readonly namespace: string;
  readonly name: string;
  readonly clock: Clock;
  readonly requestMs: number;
}

type Owner = OwnerReference | undefined;

/** Reads and writes the Lease. Each request ends after its time limit or when `until` aborts. */
export class LeaseStore {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Undefined: there is none. */
  async read(until?: AbortSignal): Promise<KubeObject | undefined> {
    const { client, name, namespace, clock, requestMs } = this.#options;
    try {
      const get = () => client.get(resources.leases, name, namespace);
      return await withTimeLimit(clock, requestMs, get, until);
    } catch (error) {
      if (error instanceof KubeError && error.code === 404) return undefined;
      throw error;
    }
  }

  /** Returns the new resourceVersion. A failed write may still have been carried out. */
  async write({ record, upon }: Claim, owner: Owner, until?: AbortSignal): Promise<string> {
    const { client, name, namespace, clock, requestMs } = this.#options;
    const send = (signal: AbortSignal) => {
      const limits = { signal, timeoutMs: requestMs };
      if (upon === undefined) {
        return client.create(resources.leases, newLease(name, namespace, record, owner), limits);
      }
      const own = leaseMetadata(record, owner);
      const annotations = { [publishErrorAnnotation]: null, ...own.annotations };
      const metadata = { resourceVersion: upon, ...own, annotations };
      const body = { metadata, spec: leaseSpec(record) };
      const options = { fieldManager: "metallb-controller", ...limits };
      return client.patch(resources.leases, { name, namespace }, "merge", body, options);
    };
    const object = await withTimeLimit(clock, requestMs, send, until);
    return object.metadata.resourceVersion ?? "";
  }
}

/**
 * Rejects after the time limit or when `until` aborts, even if the request does not react. The request's signal aborts
 * then, too.
 */
export function withTimeLimit<T>(
  clock: Clock,
  limitMs: number,
  request: (signal: AbortSignal) => Promise<T>,
  until?: AbortSignal,
): Promise<T> {
  const limit = new AbortController();
  return new Promise<T>((resolve, reject) => {
    const giveUp = (why: string) => {
      limit.abort();
      reject(new Error(why));
    };
    const stop = () => giveUp("it stops");
    const cancel = clock.after(limitMs, () => giveUp(`no answer within ${limitMs / 1_000} s`));
    until?.addEventListener("abort", stop);
    request(limit.signal)
      .then(resolve, reject)
      .finally(() => {
        cancel();
        until?.removeEventListener("abort", stop);
      });
  });
}
