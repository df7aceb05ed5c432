import { type Reason, reasonText } from "#core/reason/mod.ts";
import { lintFindings, type Prediction } from "#core/report/mod.ts";
import type { ObjectName, Preview } from "#server/ports.ts";
import { effectWarnings } from "../webhooks/admission_warnings.ts";
import { notesOf } from "./object_faults.ts";

/** The API server's warnings, as reasons where we know them, and the issues that a later object can solve. */
export function warningsOf(
  prediction: Prediction,
  { kind, name }: ObjectName,
  texts: readonly string[],
): Preview["warnings"] {
  const issues = prediction.after.configuration?.issues ?? [];
  const own = notesOf(issues.filter((issue) => issue.kind === kind && issue.name === name));
  // The webhook sums up effects that the preview lists anyway.
  const rest = [...new Set(texts).difference(new Set(effectWarnings(prediction, undefined)))];
  const known = rest.length === 0 ? [] : [...issues, ...lintFindings(prediction.after)];
  const says = (text: string, why: Reason | undefined): boolean =>
    why !== undefined && text.includes(reasonText(why));
  const others = rest
    .filter((text) => !own.some(({ why }) => says(text, why)))
    .map((text) => {
      const isOwn = (one: { kind: string; name: string }): boolean => one.kind === kind && one.name === name;
      const found = known.find(
        (one) => (isOwn(one) || text.includes(`"${one.name}"`)) && says(text, one.why),
      );
      if (!found?.why) return text;
      return {
        path: isOwn(found) ? found.path : `${found.kind} ${found.name}: ${found.path}`,
        why: found.why,
      };
    });
  return [...own, ...others];
}
