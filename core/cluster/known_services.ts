import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";

interface Facts {
  view: ServiceView | undefined;
  endpoints: readonly EndpointView[];
  /** Its last announcer, from the ServiceL2Status. */
  incumbent: string | undefined;
}

const unknown: Readonly<Facts> = { view: undefined, endpoints: [], incumbent: undefined };

/**
 * What three watches say about each Service, in any order. One map holds all of it, because the garbage collector reads
 * the whole of every map that got an entry. Each setter returns the previous value.
 */
export class KnownServices {
  readonly #facts = new Map<string, Facts>();

  of(service: string): Readonly<Facts> {
    return this.#facts.get(service) ?? unknown;
  }

  setView(service: string, view: ServiceView | undefined): ServiceView | undefined {
    return this.#set(service, "view", view);
  }

  setEndpoints(service: string, endpoints: readonly EndpointView[]): readonly EndpointView[] {
    return this.#set(service, "endpoints", endpoints);
  }

  setIncumbent(service: string, node: string | undefined): string | undefined {
    return this.#set(service, "incumbent", node);
  }

  #set<Name extends keyof Facts>(service: string, name: Name, value: Facts[Name]): Facts[Name] {
    const known = this.#facts.get(service);
    const facts = known ?? { view: undefined, endpoints: unknown.endpoints, incumbent: undefined };
    const before = facts[name];
    facts[name] = value;
    if (!facts.view && facts.endpoints.length === 0 && facts.incumbent === undefined)
      this.#facts.delete(service);
    else if (!known) this.#facts.set(service, facts);
    return before;
  }
}
