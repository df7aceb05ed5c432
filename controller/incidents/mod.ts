/** Runs the observer of `core/incidents`, and keeps its record in the API server. */
export { IncidentKeeper } from "./keeper.ts";
export { readIncidents } from "./read.ts";
export { closeStoredRecord, recordName } from "./stored.ts";
