import { readFileSync } from "node:fs";
import * as v from "valibot";
import { Document, parse, visit } from "yaml";
import type { Scenario } from "./scenario.ts";

const change = v.looseObject({ set: v.string(), name: v.string() });
const fault = v.looseObject({ fault: v.string(), forMs: v.number() });
const schema = v.strictObject({
  ...{ seed: v.number(), nodes: v.number(), controllers: v.number(), restMs: v.number() },
  strangerHas: v.optional(v.array(v.string())),
  clusterIps: v.optional(v.picklist(["served", "dropped"])),
  hasNetAdmin: v.optional(v.boolean()),
  hasFlows: v.optional(v.boolean()),
  hasNodeAddresses: v.optional(v.boolean()),
  takeoverDelayMs: v.optional(v.number()),
  marksPods: v.optional(v.boolean()),
  drainsOnCordon: v.optional(v.literal(true)),
  isSteady: v.optional(v.boolean()),
  checksHistory: v.optional(v.boolean()),
  isPreviewed: v.optional(v.boolean()),
  annotatings: v.optional(v.array(v.object({ kind: v.string(), annotation: v.string(), value: v.string() }))),
  setup: v.array(change),
  episodes: v.array(v.array(v.intersect([v.object({ atMs: v.number() }), v.union([change, fault])]))),
});

export function readScenario(file: string): Scenario {
  const scenario: unknown = parse(readFileSync(file, "utf8"));
  const { issues } = v.safeParse(schema, scenario);
  if (issues) throw new Error(`Cannot replay ${file}, which is no scenario:\n${v.summarize(issues)}`);
  return scenario as Scenario;
}

/** YAML with one line for each action. */
export function formatScenario(scenario: Scenario): string {
  const document = new Document(scenario, { aliasDuplicateObjects: false });
  visit(document, {
    Map(_, map) {
      map.flow = map !== document.contents;
    },
  });
  return document.toString({ lineWidth: 0 });
}
