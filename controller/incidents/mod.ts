/** Runs the observer of `core/incidents`, and keeps its record in the API server. */

export { readIncidents } from "./read.ts";
export { IncidentRecorder } from "./recorder.ts";
export { closeStoredRecord, incidentsFormat } from "./stored.ts";
