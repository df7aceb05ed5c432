import { expect, test } from "bun:test";
import { annotationsOfKind } from "#core/config/mod.ts";
import { previewScenarioOf } from "./system/scenario.ts";
import { annotatings } from "./system/world/annotations.ts";

test.each(annotatings)(
  "the simulator has a valid value for $annotation of a $kind",
  ({ kind, annotation, value }) => {
    const row = annotationsOfKind.get(kind).find(({ name }) => name === annotation);
    expect(row.faults({ annotations: { [annotation]: value } })).toEqual([]);
  },
);

test("the twelve seeds of previews_test.ts draw every annotation", () => {
  const drawn = Array.from({ length: 12 }, (_, index) => previewScenarioOf(index + 1).annotatings).flat();
  expect(new Set(drawn)).toEqual(new Set(annotatings));
});
