import * as v from "valibot";
import { inputLimits, LimitError, parseJson } from "#core/input/mod.ts";

/** A conversion of 10,000 BGPPeers has about half as many values. */
const limits = { ...inputLimits, textEntries: 1_000_000 };

/** An invalid review, answered with HTTP 400 and the reason. */
export class MalformedReview extends Error {
  override readonly name = "MalformedReview";
}

/** The body parsed by its schema; throws with the problem and its path. */
export function readReview<Schema extends v.GenericSchema>(
  what: string,
  schema: Schema,
  body: string,
): v.InferOutput<Schema> {
  let json: unknown;
  try {
    json = parseJson(body, limits);
  } catch (error) {
    if (error instanceof LimitError) throw new MalformedReview(`the body is too large: ${error.message}`);
    throw new MalformedReview(`the body is not JSON: ${error instanceof Error ? error.message : error}`);
  }
  const result = v.safeParse(schema, json);
  if (result.success) return result.output;
  const details = result.issues.map((issue) => `${v.getDotPath(issue) ?? "body"}: ${issue.message}`);
  throw new MalformedReview(`the body is not ${what}: ${details.slice(0, 5).join("; ")}`);
}
