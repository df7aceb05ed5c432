import * as v from "valibot";
import { convertObject } from "#core/config/conversion/mod.ts";
import { inputLimits } from "#core/input/mod.ts";
import { readReview } from "./review.ts";

/** The fields of a ConversionReview (apiextensions.k8s.io/v1) that are used. */
const schema = v.object({
  apiVersion: v.literal("apiextensions.k8s.io/v1"),
  kind: v.literal("ConversionReview"),
  request: v.object({
    uid: v.pipe(v.string(), v.nonEmpty()),
    desiredAPIVersion: v.string(),
    objects: v.pipe(v.array(v.unknown()), v.maxLength(inputLimits.documents)),
  }),
});

/** All objects in the desired version, in the same order. The API requires that one failure fails the whole review. */
export function answerConversion(body: string): object {
  const { apiVersion, kind, request } = readReview("a ConversionReview", schema, body);
  const { uid, desiredAPIVersion, objects } = request;
  const answers = objects.map((object) => convertObject(object, desiredAPIVersion));
  const failed = answers.flatMap((answer) => ("failed" in answer ? [answer.failed] : []));
  if (failed.length > 0) {
    const result = {
      status: "Failure",
      reason: "BadRequest",
      code: 400,
      message: failed.slice(0, 5).join("; "),
    };
    return { apiVersion, kind, response: { uid, result, convertedObjects: [] } };
  }
  const convertedObjects = answers.flatMap((answer) => ("converted" in answer ? [answer.converted] : []));
  return { apiVersion, kind, response: { uid, result: { status: "Success" }, convertedObjects } };
}
