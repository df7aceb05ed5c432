/*
 * For shadow mode: compares the addresses that the active controller has just allocated with those that this one would have
 * chosen.
 */
import { poolAnnotation, type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import type { ShadowChoice } from "#core/report/mod.ts";
import { comparison, type TakeoverFacts, takeover } from "./takeover.ts";

/**
 * The Services in `given`, which have just got addresses from the active controller, that would have got different ones here.
 * Each is decided again as if only these Services were still waiting.
 */
export function otherChoices(
  facts: TakeoverFacts & { readonly services: readonly ServiceView[] },
  given: ReadonlySet<string>,
): Omit<ShadowChoice, "since">[] {
  if (given.size === 0) return [];
  const isGiven = (view: ServiceView) => given.has(serviceKey(view));
  const services = facts.services.map((view) => (isGiven(view) ? waiting(view) : view));
  const { allocations } = takeover({ ...facts, services });
  return facts.services.filter(isGiven).flatMap((view) => {
    const decision = allocations.decision(serviceKey(view));
    if (!decision?.addresses.length) return [];
    return view.ingress.every((address) => decision.addresses.includes(address))
      ? []
      : comparison(view, decision);
  });
}

function waiting(view: ServiceView): ServiceView {
  const { [poolAnnotation]: _, ...annotations } = view.annotations;
  return { ...view, ingress: [], annotations };
}

/** Finds Services that got an address since the last call. The first call returns none. */
export class NewAllocations {
  #held: ReadonlySet<string> | undefined;

  since(services: readonly ServiceView[], loadBalancerClass: string): Set<string> {
    const known = this.#held;
    const isServed = ({ type, loadBalancerClass: asked = "" }: ServiceView) =>
      type === "LoadBalancer" && asked === loadBalancerClass;
    const holding = services.filter((view) => isServed(view) && view.ingress.length > 0);
    const identity = (view: ServiceView) => `${serviceKey(view)} ${view.uid}`;
    this.#held = new Set(holding.map(identity));
    if (!known) return new Set();
    return new Set(holding.filter((view) => !known.has(identity(view))).map(serviceKey));
  }
}
