/** What the webhooks say about the Secret with the values, and about edits of the objects that come from it. */
import type { Clock } from "#clock/mod.ts";
import type { ClusterState } from "#core/cluster/mod.ts";
import { helmFieldManager, helmValuesOf, isOfHelmValues } from "#core/config/mod.ts";
import type { AdmissionRequest, ValuesReview } from "#server/ports.ts";
import { effectWarnings } from "../webhooks/admission_warnings.ts";
import { judge, refusalOfValues } from "./judgement.ts";
import { appliedFields, differenceOf, editedFields, readValues } from "./values.ts";

/** Judges the `data` that is about to be written to the Secret. Returns undefined until the configuration has been read. */
export function reviewValues(
  state: ClusterState,
  clock: Pick<Clock, "steady">,
  data: unknown,
): ValuesReview | undefined {
  const { configuration } = state;
  if (!configuration) return undefined;
  const values = readValues(data);
  if (typeof values === "string") return { refusal: values, warnings: [] };
  const difference = differenceOf(values.entries, configuration.resources);
  const judgement = judge({ state, clock }, configuration, difference, values.removeInUse);
  const { prediction, refusal } = judgement;
  return {
    refusal: refusalOfValues(judgement),
    warnings: prediction && !refusal ? effectWarnings(prediction, undefined) : [],
  };
}

/** Tells the user that the controller will undo this write. */
export function editWarnings({ object, oldObject, fieldManager }: AdmissionRequest): string[] {
  if (!oldObject || !isOfHelmValues(oldObject) || fieldManager === helmFieldManager) return [];
  const value = helmValuesOf(oldObject).join(" or ");
  if (!object) return [`The controller creates this object again as long as the Helm value ${value} has it`];
  const fields = appliedFields(oldObject) ?? {};
  const known = editedFields(fields, oldObject);
  return editedFields(fields, object)
    .filter((path) => !known.includes(path))
    .map(
      (path) =>
        `${path}: the Helm value ${value} sets this field. The controller reverts this edit unless a Service would lose something, so change that value`,
    );
}
