import type { HistoryRow, HistorySubject } from "#core/report/mod.ts";
import { type Conflict, type ConsolePort, type ObjectName, pathOf, type Refusal } from "../ports.ts";
import { latest } from "./pages/past.tsx";

export interface ShownRefusal extends Refusal {
  conflicts?: (Conflict & { user?: string })[];
  /** Who deleted the object, if the change was refused because the object is missing. */
  deletedBy?: string;
}

/** Adds the users whose changes stand in the way, as far as the history knows them. */
export function withWriters(refusal: Refusal, target: ObjectName, port: ConsolePort): ShownRefusal {
  if (!refusal.conflicts && refusal.code !== "missing") return refusal;
  const edits = latest(port, { subject: subjectOf(target), pageSize: 200 }).filter(({ edit }) => edit);
  return {
    ...refusal,
    conflicts: refusal.conflicts?.map((conflict) => ({ ...conflict, ...writerOf(conflict, edits) })),
    deletedBy: refusal.code === "missing" && edits[0]?.kind === "deleted" ? edits[0].user : undefined,
  };
}

function subjectOf({ kind, namespace, name }: ObjectName): HistorySubject {
  if (kind === "Service") return { is: "service", name: `${namespace}/${name}` };
  return kind === "Node" ? { is: "node", name } : { is: "object", name: `${kind}/${name}` };
}

/** The newest edit of the field counts only if it wrote the stored value: the history may be a moment behind. */
function writerOf(
  { path, value, manager }: Conflict,
  edits: readonly HistoryRow[],
): Pick<HistoryRow, "user" | "manager"> {
  for (const row of edits) {
    const field = row.edit?.fields.find((one) => `${path}.`.startsWith(`${pathOf(one.path)}.`));
    if (!field) continue;
    const isStored = field.withheld || pathOf(field.path) !== path || Bun.deepEquals(field.after, value);
    return isStored ? { user: row.user, manager: manager ?? row.manager } : {};
  }
  return {};
}
