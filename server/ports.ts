/**
 * Data for the console, the JSON API and the scraper. `server/` does not depend on Kubernetes:
 * `controller/` and `speaker/` implement these ports. All values are plain data that fits into JSON.
 */
export type * from "./ports/access.ts";
export * from "./ports/actions.ts";
export type * from "./ports/admission.ts";
export type * from "./ports/console.ts";
export type * from "./ports/diagnostics.ts";
export type * from "./ports/setup.ts";
