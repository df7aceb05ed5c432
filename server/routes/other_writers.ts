import type { Conflict, ConsolePort, ObjectName, Refusal } from "../ports.ts";

export interface ShownRefusal extends Refusal {
  conflicts?: (Conflict & { user?: string })[];
  /** Of an object that is missing. */
  deletedBy?: string;
}

/** Adds the users whose changes stand in the way, as far as the history knows them. */
export function withWriters(refusal: Refusal, target: ObjectName, port: ConsolePort): ShownRefusal {
  const { kind, name } = target;
  const subject = { is: "object", name: `${kind}/${name}` } as const;
  const { rows = [] } =
    port.history?.({ search: "", group: "configuration", subject, page: 1, pageSize: 50 }) ?? {};
  const [last] = rows;
  return {
    ...refusal,
    conflicts: refusal.conflicts?.map((conflict) => ({ ...conflict, user: last?.user })),
    deletedBy: refusal.code === "missing" && last?.kind === "deleted" ? last.user : undefined,
  };
}
