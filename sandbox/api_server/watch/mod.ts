/**
 * Watches: first the existing objects or the missed changes, then every selected change, bookmarks once a
 * minute, and an end at the timeout.
 *
 * ```ts
 * const hub = new WatchHub(systemScheduler, () => store.revision);
 * const queue = new WatchQueue();
 * const stop = hub.open(store.collection("pods"), request, queue);
 * for await (const notice of queue) console.log(notice.type);
 * ```
 */
export {
  type Scheduler,
  systemScheduler,
  WatchHub,
  type WatchNotice,
  WatchQueue,
  type WatchRequest,
  type WatchSink,
} from "./watch_hub.ts";
export { watchStream } from "./watch_stream.ts";
