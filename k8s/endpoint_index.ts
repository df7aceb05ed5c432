import type { EndpointView, LocalPod, ReadyPods } from "#core/ipam/mod.ts";
import type { Informer } from "./informer.ts";
import type { EndpointSliceView } from "./views/mod.ts";

/** All endpoints of each Service, merged from its EndpointSlices. */
export class EndpointIndex {
  /** Most Services have one slice, which is stored without an array. */
  readonly #slices = new Map<string, EndpointSliceView | readonly EndpointSliceView[]>();

  /**
   * Calls back with the Service's key, `namespace/name`, and its endpoints after they changed. For existing slices it
   * calls back before the constructor returns.
   */
  constructor(
    informer: Pick<Informer<EndpointSliceView>, "subscribe">,
    onChange: (service: string, endpoints: readonly EndpointView[], index: EndpointIndex) => void,
  ) {
    const replace = (service: string, name: string, slice: EndpointSliceView | undefined) => {
      this.#replace(service, name, slice);
      onChange(service, this.of(service), this);
    };
    informer.subscribe({
      changed: (after, before) => {
        if (before?.service !== undefined && before.service !== after.service)
          replace(before.service, before.name, undefined);
        if (after.service !== undefined) replace(after.service, after.name, after);
      },
      removed: (before) => {
        if (before.service !== undefined) replace(before.service, before.name, undefined);
      },
    });
  }

  /** The endpoints of all slices. While an endpoint moves between two slices, it may be in both. */
  of(service: string): readonly EndpointView[] {
    const found = this.#slices.get(service) ?? [];
    return "endpoints" in found ? found.endpoints : found.flatMap(({ endpoints }) => endpoints);
  }

  readyPods(service: string): ReadyPods[] {
    return this.#of(service).flatMap(({ ready }) => ready ?? []);
  }

  localPods(service: string): LocalPod[] {
    return this.#of(service).flatMap(({ local = [] }) => local);
  }

  servedPorts(service: string): readonly string[] {
    const [first, ...others] = this.#of(service).map(({ servedPorts = [] }) => servedPorts);
    return first && others.length === 0 ? first : [first ?? [], ...others].flat();
  }

  servingPods(service: string): string[] {
    return this.#of(service).flatMap(({ servingPods }) => servingPods ?? []);
  }

  /** Returns the addresses of the Service's serving endpoints. An endpoint that is in two slices counts once. */
  servingAddresses(service: string): Set<string> {
    return new Set(
      this.#of(service).flatMap(({ servingAddresses }) =>
        servingAddresses ? servingAddresses.split(",") : [],
      ),
    );
  }

  #of(service: string): readonly EndpointSliceView[] {
    const found = this.#slices.get(service) ?? [];
    return "endpoints" in found ? [found] : found;
  }

  #replace(service: string, name: string, slice: EndpointSliceView | undefined): void {
    const others = this.#of(service).filter((one) => one.name !== name);
    const slices = slice ? [...others, slice] : others;
    const [first] = slices;
    if (first === undefined) this.#slices.delete(service);
    else this.#slices.set(service, slices.length === 1 ? first : slices);
  }
}
