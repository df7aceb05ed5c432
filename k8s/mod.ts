/**
 * The cluster's API: a small client, informers, events and the parsers of objects.
 *
 * ```ts
 * const { client } = await connectKubernetes({ userAgent: "metallb/0.1.0" });
 * const services = createInformer(client, { resource: resources.services, project: serviceView, log, signal });
 * services.subscribe({ changed: (after) => console.log(after.name), removed: () => {} });
 * await services.whenSynced();
 * ```
 *
 * Limits: JSON only; lists page by page (500); no resync: the watch is the truth.
 */

export { backoffMs, type Clock, sleep, systemClock } from "#clock/mod.ts";
export { type Caller, isAccountOf, mayListServices, PathAccess, TokenReviewer } from "./access_review.ts";
export { ApiRoute } from "./api_route.ts";
export {
  byConfigKind,
  type ConfigKind,
  type ControllerCaches,
  configKinds,
  configObjects,
  configResources,
  configurationResult,
  onAnyChange,
  type SpeakerCaches,
  watchForController,
  watchForSpeaker,
  whenAllocatable,
  whenAnswered,
} from "./cluster.ts";
export { ConfigurationStateWriter, safeModeCondition } from "./configuration_state.ts";
export { type Connection, type ConnectOptions, connectKubernetes } from "./connect.ts";
export { ApiContact } from "./contact/mod.ts";
export type { Credentials } from "./credentials.ts";
export { readText, remembered } from "./credentials.ts";
export { EndpointIndex } from "./endpoint_index.ts";
export { EventRecorder, type EventSubject } from "./events.ts";
export { guardedInformer } from "./guarded_informer.ts";
export { ConnectionPool } from "./http.ts";
export { createInformer, type Informer, type SeenWrite } from "./informer.ts";
export { isDefined } from "./is_defined.ts";
export * from "./lease/mod.ts";
export type { Logger } from "./logger.ts";
export { isFields, type JsonValue, mergePatch, patched } from "./merge_patch.ts";
export { labelValue } from "./names.ts";
export {
  ObjectReconciler,
  type StoredObject,
  type WantedObject,
} from "./object_reconciler.ts";
export { ownPod, type PodReference } from "./own_pod.ts";
export { listSlices } from "./own_slices.ts";
export { proxyConfigGenerator, readProxyConfigMap } from "./proxy_config_map.ts";
export * from "./types.ts";
export * from "./views/mod.ts";
export { knownKey, sharedValue } from "./views/shared.ts";
