/**
 * Validates objects of metallb.io like the API server, by the definitions in `k8s/crds`.
 *
 * ```ts
 * const { resource, issues } = validateObject(object, { namespace: "metallb-system" }) ?? {};
 * for (const { path, message } of issues ?? []) console.error(message);
 * ```
 */
export { validateBySchema, validateObject } from "./validate_object.ts";
