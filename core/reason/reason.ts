import { fillTemplate } from "./template.ts";
import { type ReasonCode, reasonTexts } from "./texts/mod.ts";

export type ReasonParams = Readonly<Record<string, string | number>>;

/** The reason for a decision: its code, and the values for the message. */
export interface Reason {
  readonly code: ReasonCode;
  readonly params: ReasonParams;
}

export function reason(code: ReasonCode, params: ReasonParams = {}): Reason {
  return { code, params };
}

export function isReasonCode(code: string): code is ReasonCode {
  return Object.hasOwn(reasonTexts, code);
}

/** The English message, without a full stop; `{name}` in the template is replaced by the parameter. */
export function reasonText({ code, params }: Reason): string {
  return fillTemplate(reasonTexts[code], params);
}
