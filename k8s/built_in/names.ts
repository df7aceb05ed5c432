import {
  annotationsBytesMax,
  isDns1035Label,
  isDnsLabel,
  isDnsSubdomain,
  isLabelValue,
  isQualifiedName,
} from "#core/schema/mod.ts";
import { type FieldError, invalid, required, tooLong } from "./field_error.ts";

/** The error in a name of the kind; undefined for a valid one. */
export type NameRule = (name: string) => string | undefined;

const qualified = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";

export const dnsSubdomain: NameRule = rule(
  isDnsSubdomain,
  253,
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
);

export const dnsLabel: NameRule = rule(
  isDnsLabel,
  63,
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')",
);

/** Service names are RFC 1035 labels and start with a letter. */
export const dns1035Label: NameRule = rule(
  isDns1035Label,
  63,
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')",
);

/** RBAC names can contain anything that fits a path segment, including colons. */
export const pathSegment: NameRule = (name) => {
  if (name === "." || name === "..") return `may not be '${name}'`;
  const found = ["/", "%"].find((character) => name.includes(character));
  return found && `may not contain '${found}'`;
};

function rule(isValid: (name: string) => boolean, charactersMax: number, otherwise: string): NameRule {
  return (name) => {
    if (name.length > charactersMax) return `must be no more than ${charactersMax} characters`;
    return isValid(name) ? undefined : otherwise;
  };
}

/** The errors in names, labels, annotations and finalizers under `path`. */
export function validateMetadata(
  metadata: { name?: unknown; [field: string]: unknown },
  nameRule: NameRule,
  path = "metadata",
): FieldError[] {
  const errors: FieldError[] = [];
  const { name } = metadata;
  if (typeof name === "string" && name !== "") errors.push(...invalidName(`${path}.name`, name, nameRule));
  else errors.push(required(`${path}.name`, "name or generateName is required"));
  errors.push(...validateLabels(metadata.labels, `${path}.labels`));
  let annotationBytes = 0;
  for (const [key, value] of entries(metadata.annotations)) {
    annotationBytes += key.length + Buffer.byteLength(value);
    const wrong = qualifiedNameProblem(key.toLowerCase());
    if (wrong !== undefined) errors.push(invalid(`${path}.annotations`, key, wrong));
  }
  if (annotationBytes > annotationsBytesMax) errors.push(tooLong(`${path}.annotations`, annotationsBytesMax));
  const finalizers = Array.isArray(metadata.finalizers) ? metadata.finalizers : [];
  for (const [index, finalizer] of finalizers.entries())
    errors.push(...invalidName(`${path}.finalizers[${index}]`, String(finalizer), qualifiedNameProblem));
  return errors;
}

export function validateLabels(labels: unknown, path: string): FieldError[] {
  return entries(labels).flatMap(([key, value]) => [
    ...invalidName(path, key, qualifiedNameProblem),
    ...invalidName(path, value, labelValueProblem),
  ]);
}

export function invalidName(path: string, name: string, nameRule: NameRule): FieldError[] {
  const wrong = nameRule(name);
  return wrong === undefined ? [] : [invalid(path, name, wrong)];
}

/** `name` or `example.com/name`, as label and annotation keys are. */
export function qualifiedNameProblem(key: string): string | undefined {
  const [name = "", prefix, ...rest] = key.split("/").reverse();
  if (rest.length > 0) {
    return "a qualified name must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]') with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
  }
  if (prefix === "") return "prefix part must be non-empty";
  const wrongPrefix = prefix === undefined ? undefined : dnsSubdomain(prefix);
  if (wrongPrefix !== undefined) return `prefix part ${wrongPrefix}`;
  if (name === "") return "name part must be non-empty";
  if (name.length > 63) return "name part must be no more than 63 characters";
  return isQualifiedName(name)
    ? undefined
    : `name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '${qualified}')`;
}

const labelValueProblem: NameRule = rule(
  isLabelValue,
  63,
  `a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(${qualified})?')`,
);

function entries(value: unknown): [string, string][] {
  return typeof value === "object" && value !== null ? Object.entries(value as Record<string, string>) : [];
}
