/**
 * A reason that quotes another one as its `{details}`. Parameters are flat, so the quoted reason is stored beside its English
 * text: its code as `cause`, and each parameter as `cause.name`. The console can then translate it.
 */
import { isReasonCode, type Reason, type ReasonParams, reason, reasonText } from "./reason.ts";
import type { ReasonCode } from "./texts/mod.ts";

const prefix = "cause.";

export function withCause(code: ReasonCode, params: ReasonParams, cause: Reason): Reason {
  const quoted = Object.entries(cause.params).map(([name, value]) => [prefix + name, value]);
  return reason(code, {
    ...params,
    ...Object.fromEntries(quoted),
    cause: cause.code,
    details: reasonText(cause),
  });
}

/** The reason that {@link withCause} has stored, if any. */
export function causeIn({ params }: Reason): Reason | undefined {
  const code = String(params.cause);
  if (!isReasonCode(code)) return undefined;
  const quoted = Object.entries(params)
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, value]) => [name.slice(prefix.length), value]);
  return reason(code, Object.fromEntries(quoted));
}
