/** What the controller always serves and reads. Separate from the console, which is loaded when somebody opens it. */
export { type Probes, startWithProbes } from "../health.ts";
export { ComponentMetrics, registryMetrics } from "../metrics/mod.ts";
export { type ConsoleTls, serveConsole } from "../serve_console.ts";
export { parseSpeakerState } from "../speaker_state.ts";
export { createControllerServer } from "./controller_server.ts";
