/**
 * The decisions of one speaker, without any I/O: events go in, and actions come out. The speaker consists of parts, one
 * for each feature. part.ts explains what a part is, and parts.ts lists them.
 *
 * ```ts
 * const speaker = new Speaker(settings, kernel, now, sendTick);
 * for (const action of speaker.apply({ type: "service", service: "shop/web", view }, now)) carryOut(action);
 * speaker.nextDeadline(now); // when to apply { type: "tick" }
 * ```
 */

export * from "./data_plane.ts";
export type { ProxyCheck, ProxyCheckResult } from "./delivery/proxy_waits.ts";
export type {
  BfdState,
  FoundAreas,
  KernelArea,
  KernelOrder,
  KernelResult,
  ServiceRoute,
  SpeakerAction,
  SpeakerEvent,
} from "./events.ts";
export type { GossipMember, Members, SpeakerPod } from "./members/members.ts";
export type { PartDefinition } from "./part.ts";
export { hasNetAdmin } from "./part.ts";
export { feedbackLoops, parts } from "./parts.ts";
export type { KernelTables, SpeakerSettings } from "./settings.ts";
export { Speaker } from "./speaker.ts";
