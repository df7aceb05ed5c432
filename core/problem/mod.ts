/**
 * What can be wrong, as one table. The console, `/api/v1`, `status`, `explain`, events, previews and `docs/problems.md`
 * read a problem's severity, effect, texts and action here. `core/report/problems` finds the problems.
 *
 * ```ts
 * problemTable["lint.rp-filter-bgp"].effect; // "unreachable"
 * ```
 */
export { generalOutageCause, outageCauses } from "./outage_causes.ts";
export {
  type ProblemEffect,
  partialEffects,
  problemKinds,
} from "./row.ts";
export { seeExplain } from "./rows/common.ts";
export { objectKinds, type Subject, type SubjectKind, subjectKinds } from "./subject.ts";
export {
  isProblemCode,
  type ProblemCode,
  problemCodes,
  problemLink,
  problemMessages,
  problemTable,
  rowOf,
} from "./table.ts";
