/** Removes passwords and tokens from the objects and logs in a support bundle. */
import type { KubeObject } from "#k8s/mod.ts";

/** The text that replaces a secret. */
export const hidden = "(hidden)";
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
/** Names of fields and variables whose values are secret. */
const secretName = /password|passwd|secret(?!Name|KeyRef|Ref|Namespace)|token|credential/i;

/** `password: x`, `"password":"x"` and `--password=x`, also inside another quoted text. */
const assigned =
  /((?:password|passwd|secret-?key|token|credentials?)(?:\\*["'])?\s*[:=]\s*)(?:(\\*["']).*?\2|[^\s"'\\,;}&][^\n]*)/gi;
/** `neighbor 192.0.2.1 password x` in a router's configuration. */
const spoken = /((?:password|passwd|secret-?key|token)[ \t]+)(?!\(hidden\)|[:=])\S.*/gi;
/** The password in `https://user:x@proxy`. */
const inUrl = /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g;

/** Program messages that contain the word password or token, but no secret after it. */
const isProse = /^(message|note|reason|description)$/;

/**
 * The object without passwords and other secrets, without managedFields, and without kubectl's last-applied annotation,
 * which repeats the secrets. References to Secrets by name stay.
 */
export function redact(object: KubeObject): KubeObject {
  const { managedFields: _fields, annotations, ...metadata } = object.metadata;
  const { [lastApplied]: _applied, ...kept } = annotations ?? {};
  const known = { ...metadata, ...(annotations && { annotations: kept }) };
  return {
    ...(clean({ ...object, metadata: {} }) as KubeObject),
    metadata: clean(known) as KubeObject["metadata"],
  };
}

/** Redacts a log or another text that is not configuration. */
export function redactText(text: string): string {
  return text
    .replaceAll(assigned, `$1${hidden}`)
    .replaceAll(inUrl, `$1${hidden}`)
    .replaceAll(/(\bneighbor \S+ password )\S.*/g, `$1${hidden}`);
}

function clean(value: unknown, name = ""): unknown {
  if (Array.isArray(value)) return value.map((part) => clean(part, name));
  if (typeof value === "string") {
    return isProse.test(name) ? redactText(value) : redactText(value).replaceAll(spoken, `$1${hidden}`);
  }
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, part]) => [
    key,
    typeof part === "string" && part !== "" && isSecret(key, value) ? hidden : clean(part, key),
  ]);
  return Object.fromEntries(entries);
}

/** Whether a field is secret by its name. For an environment variable, its `name` field decides. */
function isSecret(key: string, around: object): boolean {
  if (key === "value" && "name" in around) return secretName.test(String(around.name));
  return secretName.test(key) && !/name$/i.test(key);
}
