import { apiVersionOf, ignoreMissing, type KubeObject, type OwnerReference, resources } from "../types.ts";
import type { Claim } from "./election.ts";
import type { ElectorOptions } from "./lease_elector.ts";
import { leaseMetadata, leaseSpec, publishErrorAnnotation } from "./record.ts";

type Options = Pick<ElectorOptions, "client" | "namespace" | "name" | "clock" | "timing">;

/** Reads and writes the Lease. Each request ends after its time limit or when `until` aborts. */
export class LeaseStore {
  constructor(private readonly options: Options) {}

  /** Undefined: there is none. */
  read(until?: AbortSignal): Promise<KubeObject | undefined> {
    const { client, name, namespace } = this.options;
    return this.#limited(() => client.get(resources.leases, name, namespace), until).catch(ignoreMissing);
  }

  /** Returns the new resourceVersion. A failed write may still have been carried out. */
  async write({ record, upon }: Claim, owner?: OwnerReference, until?: AbortSignal): Promise<string> {
    const { client, name, namespace, timing } = this.options;
    const send = (signal: AbortSignal) => {
      const limits = { signal, timeoutMs: timing.requestMs };
      const own = leaseMetadata(record, owner);
      const spec = leaseSpec(record);
      if (upon === undefined) {
        const metadata = { name, namespace, labels: { app: "metallb" }, ...own };
        const lease = { apiVersion: apiVersionOf(resources.leases), kind: "Lease", metadata, spec };
        return client.create(resources.leases, lease, limits);
      }
      const annotations = { [publishErrorAnnotation]: null, ...own.annotations };
      const metadata = { resourceVersion: upon, ...own, annotations };
      const options = { fieldManager: "metallb-controller", ...limits };
      return client.patch(resources.leases, { name, namespace }, "merge", { metadata, spec }, options);
    };
    const object = await this.#limited(send, until);
    return object.metadata.resourceVersion ?? "";
  }

  /** Rejects even if the request does not react to its signal. */
  #limited<T>(request: (signal: AbortSignal) => Promise<T>, until?: AbortSignal): Promise<T> {
    const { clock, timing } = this.options;
    const limitMs = timing.requestMs;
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
}
