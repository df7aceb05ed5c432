import type * as v from "valibot";
import { reasonSchema } from "#core/cluster/shapes/mod.ts";
import { type Reason, reasonText } from "#core/reason/mod.ts";

type Part = v.GenericSchema & {
  entries?: Record<string, Part>;
  item?: Part;
  wrapped?: Part;
};

/**
 * Only the fields of the schema, so that a new internal field does not appear in the API by accident. A reason gets its
 * sentence. Nothing is validated, because both sides are typed.
 */
export function shaped(schema: v.GenericSchema, value: unknown): unknown {
  const { entries, item, wrapped } = schema as Part;
  if (value === undefined || value === null) return value;
  if (schema === reasonSchema) return withText(value as Reason);
  if (wrapped) return shaped(wrapped, value);
  if (item) return (value as readonly unknown[]).map((one) => shaped(item, one));
  if (!entries) return value;
  const shape: Record<string, unknown> = {};
  for (const [name, part] of Object.entries(entries)) {
    const found = (value as Record<string, unknown>)[name];
    if (found !== undefined) shape[name] = shaped(part, found);
  }
  return shape;
}

function withText({ code, params }: Reason): Reason & { text: string } {
  return { code, params, text: reasonText({ code, params }) };
}
