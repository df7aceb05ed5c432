import { problemCodes, rowOf } from "#core/problem/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { nearestName } from "#core/schema/mod.ts";
import { commonAnnotations } from "./table.ts";

const { ignoreFindings } = commonAnnotations;

type Annotations = Readonly<Record<string, string>> | undefined;

/** Ignoring this code on a Service allows it to have no Pods. Pods that exist and fail are still a problem. */
export const pausingCode = "announce.no-endpoints";

/** Ignoring this code on a Node allows it to be switched off. A speaker that fails on a running node is still a problem. */
export const switchedOffCode = "speaker.silent";

/** Ignoring one of these codes on a BGPPeer allows its router to be on standby. The loss of all routers is still a problem. */
export const standbyCodes = ["bgp.session-down", "bgp.session-lost"] as const;

const findingCodes: readonly string[] = problemCodes.filter(
  (code) => [pausingCode, switchedOffCode, ...standbyCodes].includes(code) || isFinding({ code }),
);

function ignoredCodes(annotations: Annotations): string[] {
  return ignoreFindings.read({ annotations }) ?? [];
}

export function isIgnored({ code }: Pick<Reason, "code">, annotations: Annotations): boolean {
  return ignoredCodes(annotations).includes(code);
}

/** Whether it is a problem that may be intended. */
export function isFinding(why: { readonly code: string }): boolean {
  return rowOf(why)?.mayBeIntended === true;
}

/** The first entry of the annotation that is no code of a finding. */
export function wrongCode(annotations: Annotations): { name: string; why: Reason }[] {
  const text = ignoredCodes(annotations).find((code) => !findingCodes.includes(code));
  if (text === undefined) return [];
  const example =
    findingCodes.find((code) => code.endsWith(`.${text}`)) ??
    nearestName(text, findingCodes) ??
    "lint.outside-subnets";
  const why = reason("annotation.finding-code", { text: text.slice(0, 80), example });
  return [{ name: ignoreFindings.name, why }];
}
