import { problemMessages } from "#core/problem/mod.ts";
import { acceptedRoutesTexts } from "./accepted_routes.ts";
import { actionsTexts } from "./actions.ts";
import { addressesTexts } from "./addresses.ts";
import { announcementsTexts } from "./announcements.ts";
import { ignoredSettingsTexts } from "./ignored_settings.ts";
import { overloadsTexts } from "./overloads.ts";
import { predictionsTexts } from "./predictions.ts";
import { returnPathsTexts } from "./return_paths.ts";
import { rightsTexts } from "./rights.ts";
import { routeProgressTexts } from "./route_progress.ts";
import { ruleTexts } from "./rules.ts";
import { schemaTexts } from "./schema.ts";
import { sessionFailureTexts } from "./session_failures.ts";
import { statesTexts } from "./states.ts";
import { steeringTexts } from "./steering.ts";

/**
 * All reasons of this product, in English. Codes are `subject.claim`; a message has the fault and the allowed values.
 */
export const reasonTexts = {
  ...problemMessages("en"),
  ...addressesTexts,
  ...announcementsTexts,
  ...ignoredSettingsTexts,
  ...overloadsTexts,
  ...predictionsTexts,
  ...actionsTexts,
  ...returnPathsTexts,
  ...rightsTexts,
  ...steeringTexts,
  ...acceptedRoutesTexts,
  ...routeProgressTexts,
  ...sessionFailureTexts,
  ...ruleTexts,
  ...statesTexts,
  ...schemaTexts,
} as const satisfies Record<string, string>;

export type ReasonCode = keyof typeof reasonTexts;
