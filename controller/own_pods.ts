/** Watches the controller's own Pods, so that problems can say why a controller or a speaker does not run. */
import { Deadline } from "#clock/mod.ts";
import { createInformer, type Logger, onAnyChange, ownPodView, podRefusalView, resources } from "#k8s/mod.ts";
import type { Context, Spawning } from "./context.ts";
import { notSpeakerSelector } from "./reading/installation.ts";

const quiet: Logger = { debug() {}, info() {}, warn() {}, error() {} };
const loadMaxMs = 1_500;
const unusedMs = 300_000;

/**
 * Returns a function for the console to call. Each call keeps {@link watchOwnPods} going for a while, so an idle controller has
 * no such watch.
 */
export function ownPodsOnDemand(context: Context & Spawning): () => Promise<void> {
  let ended = new AbortController();
  let loaded: Promise<void> | undefined;
  const unused = new Deadline(context.clock, context.signal, () => {
    ended.abort();
    ended = new AbortController();
    loaded = undefined;
    context.loop.send({ type: "ownPods", controllers: [], refusals: [] });
  });
  return () => {
    unused.set(context.clock.steady() + unusedMs);
    if (loaded) return loaded;
    const loading = watchOwnPods(
      { ...context, signal: AbortSignal.any([context.signal, ended.signal]) },
      loadMaxMs,
    );
    context.spawn(loading);
    // The supervisor reports a failure, and the page is shown without these Pods.
    loaded = loading.catch(() => {});
    return loaded;
  };
}

/**
 * Watches the controllers' Pods, and the events about Pods that could not be created. What may not
 * be read is left out. Resolves when all are listed, or after `waitMaxMs`.
 */
export async function watchOwnPods(
  { client, namespace, loop, clock, signal }: Context,
  waitMaxMs: number,
): Promise<void> {
  const common = { namespace, log: quiet, clock, signal };
  const pods = createInformer(client, {
    ...common,
    resource: resources.pods,
    labelSelector: notSpeakerSelector,
    project(object) {
      const pod = ownPodView(object);
      return pod.container?.part === "controller" ? pod : undefined;
    },
  });
  const refusals = createInformer(client, {
    ...common,
    resource: resources.events,
    fieldSelector: "reason=FailedCreate",
    project: podRefusalView,
  });
  // Only the Pods show whether a refusal is over.
  const send = (): void => {
    if (!pods.synced) return;
    loop.send({
      type: "ownPods",
      controllers: [...pods.values()],
      refusals: [...refusals.values()],
    });
  };
  onAnyChange(pods, send);
  onAnyChange(refusals, send);
  await new Promise((resolve, reject) => {
    setTimeout(resolve, waitMaxMs).unref();
    Promise.all([pods.whenAnswered().then(send), refusals.whenAnswered()]).then(resolve, reject);
  });
}
