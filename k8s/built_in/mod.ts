/**
 * What an API server knows about Kubernetes' own kinds: their schemas, and the defaults and validation of names and
 * Services. `metallb check` and the sandbox's API server both use it.
 *
 * ```ts
 * for (const error of validateNewService(manifest)) console.error(fieldErrorText(error));
 * ```
 */
export * from "./field_error.ts";
export * from "./names.ts";
export { builtInRoots } from "./roots.ts";
export { builtInSchema } from "./schemas.ts";
export * from "./service.ts";
export { validateNewService, validateServiceSpec } from "./validate_service.ts";
