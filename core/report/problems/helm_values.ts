import type { ClusterState } from "#core/cluster/mod.ts";
import { storedObject } from "../objects.ts";
import { ownerOf } from "../owner.ts";
import type { Detected } from "./detected.ts";
import { remedyFor } from "./remedies.ts";

/** The values of our chart that define the object which a problem's remedy changes. An object that the remedy creates has none. */
export function helmValuesFor(state: ClusterState, problem: Detected): string[] | undefined {
  const object = storedObject(state, remedyFor(state, problem)?.target ?? problem.subject);
  return object && ownerOf(object)?.helmValues;
}
