/**
 * What speakers report, as schemas. Each gives the type, the controller's parser, and where the API serves it, the answer
 * and its description in OpenAPI.
 *
 * A speaker only writes these shapes, so `../mod.ts` exports their types and does not load this module.
 */
export * from "./address_record.ts";
export * from "./failures.ts";
export * from "./fields.ts";
export * from "./moves.ts";
export * from "./proofs.ts";
export * from "./return_path.ts";
export * from "./safe_mode.ts";
export * from "./sessions.ts";
export * from "./speaker_state.ts";
export * from "./traffic.ts";
