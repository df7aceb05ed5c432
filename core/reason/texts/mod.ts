import { problemMessages } from "#core/problem/mod.ts";
import { actionsTexts } from "./actions.ts";
import { addressesTexts } from "./addresses.ts";
import { announcementsTexts } from "./announcements.ts";
import { predictionsTexts } from "./predictions.ts";
import { returnPathsTexts } from "./return_paths.ts";
import { rightsTexts } from "./rights.ts";
import { routingTexts } from "./routing.ts";
import { ruleTexts } from "./rules.ts";
import { schemaTexts } from "./schema.ts";
import { statesTexts } from "./states.ts";

/**
 * All reasons of this product, in English. Codes are `subject.claim`; a message has the fault and the allowed values.
 */
export const reasonTexts = {
  ...problemMessages("en"),
  ...addressesTexts,
  ...announcementsTexts,
  ...predictionsTexts,
  ...actionsTexts,
  ...returnPathsTexts,
  ...rightsTexts,
  ...routingTexts,
  ...ruleTexts,
  ...statesTexts,
  ...schemaTexts,
} as const satisfies Record<string, string>;

export type ReasonCode = keyof typeof reasonTexts;
