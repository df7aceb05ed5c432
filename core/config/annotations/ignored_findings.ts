import { type Reason, reason, reasonTexts } from "#core/reason/mod.ts";
import { nearestName } from "#core/schema/mod.ts";
import { commonAnnotations } from "./table.ts";

const { ignoreFindings } = commonAnnotations;

export const ignoreFindingsAnnotation = ignoreFindings.name;

type Annotations = Readonly<Record<string, string>> | undefined;

const findingCodes: readonly string[] = Object.keys(reasonTexts).filter((code) =>
  /^(lint|annotation)\.|^service\.\w+-writer$/.test(code),
);

function ignoredCodes(annotations: Annotations): string[] {
  return ignoreFindings.read({ annotations }) ?? [];
}

export function isIgnored({ code }: Reason, annotations: Annotations): boolean {
  return ignoredCodes(annotations).includes(code);
}

export function isFinding({ code }: { readonly code: string }): boolean {
  return findingCodes.includes(code);
}

/** The first entry of the annotation that is no code of a finding. */
export function wrongCode(annotations: Annotations): { name: string; why: Reason }[] {
  const text = ignoredCodes(annotations).find((code) => !isFinding({ code }));
  if (text === undefined) return [];
  const example =
    findingCodes.find((code) => code.endsWith(`.${text}`)) ??
    nearestName(text, findingCodes) ??
    "lint.outside-subnets";
  const why = reason("annotation.finding-code", { text: text.slice(0, 80), example });
  return [{ name: ignoreFindingsAnnotation, why }];
}
