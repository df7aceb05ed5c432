/**
 * The console, its JSON API and live events. `controller/`, `speaker/` and `webhooks/` here have the other servers. None
 * depends on Kubernetes; the controller and the speaker implement their ports.
 *
 * ```ts
 * const app = createConsole({ port, auth, version: "0.1.0" });
 * const served = await serve(app, { hostname: "::", port: 7472 });
 * ```
 */

export { type ConsoleOptions, createConsole } from "./console.ts";
export { briefSummaryOf, egressText, explanationOf } from "./explanation.ts";
export { forecastText } from "./forecast_text.ts";
export { utcText, type Words, words } from "./i18n/mod.ts";
export {
  availabilityText,
  firstNames,
  incidentSummary,
  inHeadlineMax,
  periodText,
  preventions,
} from "./incident_text.ts";
export { InTurn } from "./load/in_turn.ts";
export type * from "./ports.ts";
export { effectTexts, problemDetails, problemTitle, serviceRemedy } from "./problem_text.ts";
export { serve } from "./serve.ts";
