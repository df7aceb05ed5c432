/**
 * The reason for a decision as data: a code and the values for its message. Events, logs and `explain` use the English
 * text of {@link reasonText}; the console translates the code to the user's language.
 *
 * ```ts
 * reasonText({ code: "pool.exhausted", params: { pool: "first-pool" } });
 * ```
 */
export { causeIn, withCause } from "./cause.ts";
export { reasonTextIn } from "./other_services.ts";
export { hiddenValue, type ParameterKind, parameterKind } from "./parameters.ts";
export { formatRate } from "./rate.ts";
export type { Reason, ReasonParams } from "./reason.ts";
export { isReasonCode, reason, reasonText } from "./reason.ts";
export { fillTemplate } from "./template.ts";
export { type ReasonCode, reasonTexts } from "./texts/mod.ts";
