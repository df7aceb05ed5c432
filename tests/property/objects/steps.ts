import fc from "fast-check";
import type { KubeObject } from "#k8s/mod.ts";
import { generators } from "./generators.ts";

export type Step =
  /** Creates the object, or changes the one that has its name. Speakers trust a status that the controller's field manager wrote. */
  | { readonly do: "write"; readonly object: KubeObject; readonly statusManager?: string }
  | { readonly do: "delete"; readonly index: number }
  | { readonly do: "toggle-controller" | "restart-speakers" | "unplug-node" | "read-reports" };

const write = (kind: keyof typeof generators, weight: number) => ({
  weight,
  arbitrary: fc.record({
    do: fc.constant("write"),
    object: generators[kind],
    statusManager: fc.constantFrom("controller", "other"),
  }),
});

const step = fc.oneof(
  write("Service", 20),
  write("EndpointSlice", 14),
  write("Node", 5),
  write("Pod", 5),
  { weight: 3, arbitrary: fc.nat(20).map((index) => ({ do: "delete", index })) },
  { weight: 2, arbitrary: fc.constant({ do: "toggle-controller" }) },
  ...["restart-speakers", "unplug-node", "read-reports"].map((name) => fc.constant({ do: name })),
);

/** A cluster is expensive to start, so each one gets many steps. */
export const steps: fc.Arbitrary<Step[]> = fc.array(step, { maxLength: 120, size: "max" });
