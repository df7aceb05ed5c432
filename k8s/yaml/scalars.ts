import type { ScalarTag } from "yaml";

/**
 * An unquoted scalar as kubectl reads it (sigs.k8s.io/yaml, resolve.go): YAML 1.1's words for booleans, numbers with
 * `_`, octal numbers with a leading 0. Times and `1:20` stay strings, which YAML 1.1's own schema would turn into
 * numbers.
 */
export function readScalar(text: string): string | number | boolean | null {
  if (/^(~|null|Null|NULL)?$/.test(text)) return null;
  if (/^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true;
  if (/^(n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false;
  return readNumber(text) ?? text;
}

function readNumber(text: string): number | undefined {
  if (!/^[-+]?\.?[0-9]/.test(text)) return undefined;
  const plain = text.replaceAll("_", "");
  const [, sign, prefix = "", digits = ""] = /^([-+]?)(0[xX]|0[bB]|0[oO]?)?([0-9a-fA-F]+)$/.exec(plain) ?? [];
  const base = { "0x": 16, "0b": 2, "0o": 8, "0": 8 }[prefix.toLowerCase()] ?? 10;
  if (isWholeIn(base, digits)) {
    const value = Number.parseInt(digits, base);
    return sign === "-" && value !== 0 ? -value : value;
  }
  return /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/.test(plain) ? Number(plain) : undefined;
}

function isWholeIn(base: number, digits: string): boolean {
  return digits !== "" && [...digits].every((digit) => Number.parseInt(digit, 16) < base);
}

const tag = (name: string, test: RegExp, accepts: (value: unknown) => boolean): ScalarTag => ({
  tag: `tag:yaml.org,2002:${name}`,
  default: true,
  identify: accepts,
  test,
  resolve: (text) => readScalar(text),
});

/** For the option `customTags` of `yaml`, with the schema "failsafe". */
export const kubernetesTags: ScalarTag[] = [
  tag("null", /^(~|null|Null|NULL)?$/, (value) => value === null),
  tag(
    "bool",
    /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON|n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/,
    (value) => typeof value === "boolean",
  ),
  tag("float", /^[-+]?\.?[0-9]/, (value) => typeof value === "number"),
];

/** `!!binary` is a string in base64. */
export const binaryTag: ScalarTag = {
  tag: "tag:yaml.org,2002:binary",
  resolve: (text) => Buffer.from(text, "base64").toString(),
};
