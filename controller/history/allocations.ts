/** Records which addresses each Service has got and lost. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import type { Context } from "../context.ts";
import { type Entry, factOf, identityOf } from "./entry.ts";

/** The addresses that a Service's status had in that version. */
interface Held {
  readonly uid: string;
  readonly addresses: readonly string[];
  readonly version: string | undefined;
}

/** An allocation is a fact once the Service's status has it. The leader and a standby then see it in the same version of the Service. */
export class AllocationRecorder {
  readonly #held = new Map<string, Held>();

  constructor(
    private readonly context: Pick<Context, "loop" | "caches" | "clock" | "signal">,
    private readonly add: (entry: Entry) => void,
  ) {
    const { loop, signal } = context;
    for (const service of loop.state.ownServices.keys()) this.#compare(service);
    loop.subscribe(({ services }) => {
      for (const service of services) this.#compare(service);
    }, signal);
  }

  #compare(service: string): void {
    const { state } = this.context.loop;
    const view = state.allocations.view(service);
    const former = this.#held.get(service);
    const held = former?.uid === view?.uid ? former : undefined;
    if (former && !held) {
      this.#held.delete(service);
      this.#record("released", service, former, undefined, reason("release.deleted"));
    }
    if (!view || !(held || state.ownServices.has(service))) return;
    const version = this.context.caches.services.resourceVersionOf(service);
    const now: Held = { uid: view.uid, addresses: view.ingress, version };
    // A Service that is seen for the first time had its addresses before.
    if (!held || Bun.deepEquals(held.addresses, view.ingress)) {
      this.#held.set(service, now);
      return;
    }
    // Another program may have written the status.
    const { addresses = [] } = state.allocations.decision(service) ?? {};
    if (addresses.join() !== view.ingress.join()) return;
    this.#held.set(service, now);
    const versions = [held.version, version] as const;
    const without = (one: Held, other: Held): Held => ({
      ...one,
      addresses: one.addresses.filter((address) => !other.addresses.includes(address)),
    });
    this.#record("released", service, without(held, now), versions, whyReleased(state, service));
    this.#record("allocated", service, without(now, held), versions);
  }

  #record(
    kind: "allocated" | "released",
    service: string,
    { uid, addresses }: Held,
    versions: Parameters<typeof identityOf>[2],
    why?: Reason,
  ): void {
    if (addresses.length === 0) return;
    // An address is released before its replacement is allocated.
    const at = this.context.clock.now() - Number(kind === "released" && versions !== undefined);
    const pool = kind === "allocated" && this.context.loop.state.allocations.decision(service)?.pool;
    const subjects: HistorySubject[] = [
      { is: "service", name: service },
      ...addresses.map((name) => ({ is: "address", name }) as const),
      ...(pool ? [{ is: "pool", name: pool } as const] : []),
    ];
    this.add({ ...identityOf(uid, kind, versions), ...factOf(kind, at, subjects), why });
  }
}

function whyReleased({ allocations, ownServices }: ClusterState, service: string): Reason {
  const { pending, trace = [] } = allocations.decision(service) ?? {};
  if (!ownServices.has(service)) return reason("release.not-served");
  return pending ?? trace.find(({ verdict }) => verdict === "blocked")?.why ?? reason("release.replaced");
}
