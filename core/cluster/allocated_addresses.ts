import { isUnresolved, type Pool, prefixOf } from "#core/config/mod.ts";
import { onRemovalAnnotation, poolAnnotation, type ServiceView } from "#core/ipam/mod.ts";
import { type AddressText, addressOfText, type IpAddress, rangeContains } from "#core/net/mod.ts";

/** The addresses that a Service had earlier. */
interface Past {
  /**
   * The addresses that the controller had allocated, the newest first. Undefined if another program wrote the first status seen.
   */
  readonly allocated: readonly string[] | undefined;
  /** The addresses in that first status of another program. */
  readonly foreign: readonly string[];
}

/** This limit is twice the number of addresses that a Service can have. */
const rememberedMax = 64;
const none: readonly string[] = [];

/**
 * Separates the controller's addresses in the status of a Service from those of other programs, such as the load balancer of K3s.
 * The controller allocates only from pools, and adopts an address of a pool that it finds in a status. So an address outside the
 * pools is the controller's only if the Service had it before it was removed from its pool.
 *
 * A speaker that has just started has not seen that history. It relies on the status's field manager, which only a list request
 * returns.
 */
export class AllocatedAddresses {
  /** The history of each Service whose current addresses are not enough to derive it. */
  readonly #pasts = new Map<string, Past>();
  #pools: readonly Pool[] = [];

  setPools(pools: readonly Pool[]): void {
    this.#pools = pools;
  }

  /** Returns the Service with only the controller's addresses in its status. `previous` is the last result for this key. */
  filter(
    key: string,
    view: ServiceView | undefined,
    previous: ServiceView | undefined,
  ): ServiceView | undefined {
    const known = view?.uid === previous?.uid ? (this.#pasts.get(key) ?? seen(previous)) : undefined;
    this.#pasts.delete(key);
    if (view?.type !== "LoadBalancer") return view;
    const past = known ?? firstSight(view);
    const ingress = view.ingress.filter((address) => this.#isAllocated(address, view, past));
    // The controller removes its annotation with the last address; another program that empties the status does not.
    if (view.annotations[poolAnnotation] !== undefined) this.#remember(key, past, ingress);
    return ingress.length === view.ingress.length ? view : { ...view, ingress };
  }

  /** The pool that has all of the Service's addresses, or else the one that they came from. */
  poolOf({ ingress, annotations }: ServiceView): string | undefined {
    const addresses = ingress.map(addressOfText);
    const holding = this.#pools.find((pool) => addresses.every((each) => isInPool(pool, each)));
    return holding?.name ?? annotations[poolAnnotation];
  }

  /** Keeps addresses that are missing from the status, because the controller may write them back. */
  #remember(key: string, past: Past, ingress: readonly string[]): void {
    const missing = past.allocated?.filter((address) => !ingress.includes(address));
    if (!missing && ingress.length === 0) this.#pasts.set(key, past);
    else if (missing?.length)
      this.#pasts.set(key, { allocated: [...ingress, ...missing].slice(0, rememberedMax), foreign: none });
  }

  #isAllocated(text: AddressText, { annotations, statusWriter }: ServiceView, past: Past): boolean {
    const name = annotations[poolAnnotation];
    if (name !== undefined && (statusWriter === "controller" || past.allocated?.includes(text))) return true;
    const address = addressOfText(text);
    if (this.#pools.some((pool) => isInPool(pool, address))) return true;
    if (name === undefined) return false;
    const pool = this.#pools.find((each) => each.name === name);
    if (address.family === "ipv6" && pool?.prefix?.state?.former[prefixOf(address)] !== undefined)
      return true;
    // The controller may be writing back an address that it keeps, and that this speaker has never seen.
    const mayBeKept = !pool || isUnresolved(pool) || annotations[onRemovalAnnotation] === "keep";
    return mayBeKept && past.allocated === undefined && !past.foreign.includes(text);
  }
}

function seen(previous: ServiceView | undefined): Past | undefined {
  return previous && { allocated: previous.ingress, foreign: none };
}

function firstSight({ ingress, statusWriter }: ServiceView): Past {
  return statusWriter === "other"
    ? { allocated: undefined, foreign: ingress }
    : { allocated: ingress, foreign: none };
}

function isInPool({ ranges }: Pool, address: IpAddress): boolean {
  return ranges.some((range) => rangeContains(range, address));
}
