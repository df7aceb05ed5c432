/** The objects that problems are about. */
import { type ClusterState, computed } from "#core/cluster/mod.ts";
import { isIgnored, listOfKind, type Resource } from "#core/config/mod.ts";
import { type ProblemCode, problemTable, type Subject } from "#core/problem/mod.ts";

const byName = computed(({ configuration }) => {
  const objects = Object.values(listOfKind).flatMap((list) => configuration?.resources[list] ?? []);
  return new Map(objects.map((object) => [`${object.kind} ${object.metadata.name}`, object]));
});

/** An object of the configuration as it is stored, accepted or not. */
export function storedObject(state: ClusterState, { kind, name }: Subject): Resource | undefined {
  return byName(state).get(`${kind} ${name}`);
}

/** The subject's annotations. For an address, they are those of its first Service. */
export function annotationsOf(
  state: ClusterState,
  subject: Subject,
): Readonly<Record<string, string>> | undefined {
  const { kind, name } = subject;
  if (kind === "Node") return state.nodes.get(name)?.annotations;
  if (kind !== "Service" && kind !== "Address") return storedObject(state, subject)?.metadata.annotations;
  const [service = ""] = kind === "Service" ? [name] : state.groups.holdersOf(name);
  return state.allocations.view(service)?.annotations;
}

/** Whether the subject's `metallb.io/ignore-findings` has the code. */
export function isSilenced(
  state: ClusterState,
  { code, subject }: { code: ProblemCode; subject: Subject },
): boolean {
  return problemTable[code].mayBeIntended && isIgnored({ code }, annotationsOf(state, subject));
}
