import type { Schema } from "#core/schema/mod.ts";
import { wireFields } from "#sandbox/api_server/protobuf/field_numbers.ts";
import type { Choices } from "../choices.ts";
import { edgeNumbers, edgeTexts } from "../damage.ts";

export type Part = [number: number, value: number | string | Part[] | Uint8Array];

/** A simple encoder for messages, which the tests decode again. */
export function message(parts: readonly Part[]): number[] {
  return parts.flatMap(([number, value]) => {
    if (typeof value === "number") return [...varint(number << 3), ...varint(value)];
    const bytes =
      typeof value === "string"
        ? [...new TextEncoder().encode(value)]
        : isParts(value)
          ? message(value)
          : [...value];
    return [...varint((number << 3) | 2), ...varint(bytes.length), ...bytes];
  });
}

function isParts(value: Part[] | Uint8Array): value is Part[] {
  return Array.isArray(value);
}

function varint(value: number): number[] {
  let rest = BigInt.asUintN(64, BigInt(value));
  const bytes: number[] = [];
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

export function body(apiVersion: string, kind: string, parts: Part[]): Uint8Array<ArrayBuffer> {
  const unknown: Part[] = [
    [
      1,
      [
        [1, apiVersion],
        [2, kind],
      ],
    ],
    [2, parts],
    [3, ""],
    [4, ""],
  ];
  return new Uint8Array([0x6b, 0x38, 0x73, 0, ...message(unknown)]);
}

/** Some fields of the schema's message type. */
export function partsOfSchema(choose: Choices, schema: Schema): Part[] {
  return [...(wireFields.get(schema.typeName ?? "") ?? [])]
    .filter(() => choose.oneIn(2))
    .map(([number, { name }]) => [number, fieldValue(choose, schema.properties?.[name] ?? {})]);
}

function fieldValue(choose: Choices, schema: Schema): Part[1] {
  const { type, format, items, additionalProperties: entry } = schema;
  const number = Math.trunc(choose.pick(edgeNumbers));
  const text = choose.pick(edgeTexts);
  const numbered = (...values: Part[1][]): Part[] => values.map((value, index) => [index + 1, value]);
  if (format === "quantity") return numbered(text);
  if (format === "date-time") return numbered(number, choose.below(2e9));
  if (schema["x-kubernetes-int-or-string"]) return numbered(choose.below(2), number, text);
  if (items) return fieldValue(choose, items);
  if (typeof entry === "object") return numbered(text, fieldValue(choose, entry));
  if (type === "object") return partsOfSchema(choose, schema);
  return type === "string" ? text : number;
}
