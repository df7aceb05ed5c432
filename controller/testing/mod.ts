import { TestCluster } from "#core/cluster/testing/mod.ts";
import { type EventRecorder, watchForController } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi, settle } from "#k8s/testing/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { watchObjects } from "../watch_objects.ts";

/** A loop on a manual clock, which watches an API server in memory. `events` has what was recorded. */
export async function testContext() {
  const [client, clock, ended] = [new MemoryApi(), new ManualClock(), new AbortController()];
  const api = { client, clock, log: keptLog(), signal: ended.signal, namespace: "metallb-system" };
  const context = {
    ...api,
    spawn: (task: Promise<unknown>) => void task,
    caches: watchForController(api),
    loop: new EventLoop(api, { loadBalancerClass: "" }),
  };
  watchObjects(context);
  await settle();
  const events: string[] = [];
  const recorder: Pick<EventRecorder, "record"> = {
    record: ({ kind, name }, type, reason, message) =>
      void events.push(`${type} ${reason} ${kind}/${name} ${message}`),
  };
  return { ...context, context, ended, events, recorder, cluster: new TestCluster(context.loop) };
}
