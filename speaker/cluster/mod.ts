/**
 * Connects the speaker to the Kubernetes API. Changes of objects become events for its core, and it writes Kubernetes
 * Events.
 */
export { SpeakerConfiguration } from "./configuration.ts";
export { sendClusterEvents } from "./events.ts";
export { ServiceEvents } from "./service_events.ts";
export { suggestsUninstall, whyNoSuccessor } from "./successor.ts";
export { UninstallWatch } from "./uninstall.ts";
