import fc from "fast-check";
import type { KubeObject } from "#k8s/mod.ts";
import { generators } from "./generators.ts";

export type Step =
  /** Creates the object, or changes the one that has its name. Speakers trust a status that the controller's field manager wrote. */
  | { readonly do: "write"; readonly object: KubeObject; readonly statusManager?: string }
  | { readonly do: "delete"; readonly index: number }
  | { readonly do: "stop-controller" | "restart-speakers" | "unplug-node" | "read-reports" };

const write = (kind: keyof typeof generators, weight: number) => ({
  weight,
  arbitrary: fc.record({
    do: fc.constant("write"),
    object: generators[kind],
    statusManager: fc.constantFrom("controller", "controller", "other"),
  }),
});

const change = fc.oneof(write("Service", 10), write("EndpointSlice", 5), write("Node", 2), write("Pod", 2), {
  weight: 1,
  arbitrary: fc.nat(20).map((index) => ({ do: "delete", index })),
});

const changes = fc.array(change, { maxLength: 50, size: "max" });

/** The events lie between batches of changes, in any order. In each event the programs act on all objects that exist by then. */
function phase(...events: string[]): fc.Arbitrary<Step[]> {
  const batches = events.map((name) => changes.map((batch) => [...batch, { do: name }]));
  return fc
    .tuple(...batches)
    .chain((all) => fc.shuffledSubarray(all, { minLength: all.length }))
    .map((all) => all.flat());
}

/** A cluster is expensive to start, so each one gets many changes. In the second phase no controller corrects a status. */
export const steps: fc.Arbitrary<Step[]> = fc
  .tuple(phase("read-reports", "unplug-node"), phase("restart-speakers", "restart-speakers"))
  .map(([first, second]) => [...first, { do: "stop-controller" }, ...second]);
