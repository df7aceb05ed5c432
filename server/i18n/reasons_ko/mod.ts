import { problemMessages } from "#core/problem/mod.ts";
import type { ReasonCode } from "#core/reason/mod.ts";
import { acceptedRoutesKo } from "./accepted_routes.ts";
import { actionsKo } from "./actions.ts";
import { addressesKo } from "./addresses.ts";
import { announcementsKo } from "./announcements.ts";
import { ignoredSettingsKo } from "./ignored_settings.ts";
import { overloadsKo } from "./overloads.ts";
import { predictionsKo } from "./predictions.ts";
import { returnPathsKo } from "./return_paths.ts";
import { rightsKo } from "./rights.ts";
import { routeProgressKo } from "./route_progress.ts";
import { rulesKo } from "./rules.ts";
import { schemaKo } from "./schema.ts";
import { sessionFailuresKo } from "./session_failures.ts";
import { statesKo } from "./states.ts";
import { steeringKo } from "./steering.ts";

/**
 * The sentences of `#core/reason` in Korean, with the same placeholders. A particle never follows a placeholder
 * directly but a noun after it (`{node} 노드는`), so that it fits any value.
 */
export const reasonsKo: Readonly<Record<ReasonCode, string>> = {
  ...problemMessages("ko"),
  ...addressesKo,
  ...announcementsKo,
  ...ignoredSettingsKo,
  ...overloadsKo,
  ...predictionsKo,
  ...actionsKo,
  ...returnPathsKo,
  ...rightsKo,
  ...steeringKo,
  ...acceptedRoutesKo,
  ...routeProgressKo,
  ...sessionFailuresKo,
  ...rulesKo,
  ...statesKo,
  ...schemaKo,
};
