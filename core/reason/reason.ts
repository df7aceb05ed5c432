import { formerNames } from "./former_names.ts";
import { fillTemplate } from "./template.ts";
import { type ReasonCode, reasonTexts } from "./texts/mod.ts";

export type ReasonParams = Readonly<Record<string, string | number>>;

/** The reason for a decision: its code, and the values for the message. */
export interface Reason {
  readonly code: ReasonCode;
  readonly params: ReasonParams;
}

/** A parameter that was renamed can be given under either name, and the result has both. */
export function reason(code: ReasonCode, params: ReasonParams = {}): Reason {
  const renamed = formerNames[code];
  if (!renamed) return { code, params };
  const all = { ...params };
  for (const [name, former] of Object.entries(renamed)) {
    const value = params[name] ?? params[former];
    if (value !== undefined) all[name] = all[former] = value;
  }
  return { code, params: all };
}

export function isReasonCode(code: string): code is ReasonCode {
  return Object.hasOwn(reasonTexts, code);
}

/** The English message, without a full stop; `{name}` in the template is replaced by the parameter. */
export function reasonText(why: Reason): string {
  const { code, params } = reason(why.code, why.params);
  return fillTemplate(reasonTexts[code], params);
}
