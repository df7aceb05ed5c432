/**
 * What the console and `/api/v1` show, as schemas. Each gives the type, the API's answer and its description in
 * OpenAPI. The columns of a list's download stand beside its schema.
 */
export * from "./common.ts";
export * from "./forecast.ts";
export * from "./history.ts";
export * from "./incidents.ts";
export * from "./layer2.ts";
export * from "./leadership.ts";
export * from "./map.ts";
export * from "./overview.ts";
export * from "./pools.ts";
export * from "./routes.ts";
export * from "./safe_mode.ts";
export * from "./services.ts";
export * from "./shadow.ts";
export * from "./speakers.ts";
export * from "./traffic.ts";
