/** The speaker's HTTP server. Separate from the console, which would use 15 MB more memory on every node. */
export { type Probes, startWithProbes } from "../health.ts";
export { registryMetrics } from "../metrics/mod.ts";
export { serve } from "../serve.ts";
export type { SpeakerAuth } from "./speaker_access.ts";
export { createSpeakerServer, type ProbeAnswer, type SpeakerServerOptions } from "./speaker_server.ts";
export { baseHeader, idleWaitSeconds, type ReceivedState, receiveState } from "./state_changes.ts";
