import * as v from "valibot";
import type { ServiceView } from "#core/ipam/mod.ts";
import type { KubeObject } from "../types.ts";

/** The field managers of this controller and of MetalLB's, which has the name of its program. */
const controllers: ReadonlySet<string> = new Set(["metallb-controller", "controller"]);

const entrySchema = v.object({ manager: v.string(), time: v.optional(v.string()), fieldsV1: v.unknown() });
const ingressSchema = v.object({
  "f:status": v.object({ "f:loadBalancer": v.object({ "f:ingress": v.object({}) }) }),
});

/**
 * Who wrote `status.loadBalancer.ingress` of a Service; undefined without `managedFields`, which only a list delivers.
 * A controller that adopts another program's addresses does not become their manager, but it writes later.
 */
export function statusWriterOf({ metadata: { managedFields } }: KubeObject): ServiceView["statusWriter"] {
  if (!Array.isArray(managedFields)) return undefined;
  const entries = managedFields.filter((entry) => v.is(entrySchema, entry));
  const owners = entries.filter(({ fieldsV1 }) => v.is(ingressSchema, fieldsV1));
  if (owners.length === 0) return undefined;
  const isConfirmed = entries.some(
    (entry) =>
      controllers.has(entry.manager) &&
      (owners.includes(entry) || owners.every(({ time = "" }) => time < (entry.time ?? ""))),
  );
  return isConfirmed ? "controller" : "other";
}
