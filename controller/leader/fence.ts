import { addressCount } from "#core/config/mod.ts";
import { poolAnnotation, takenOverAnnotation } from "#core/ipam/mod.ts";
import { backoffMs, hasCode, isOlderVersion, resources, sleep, type VersionedService } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { writersMax } from "./status_writer.ts";

const checkAgainMs = 20;

/**
 * Fences off a former leader that did not release its Lease. It annotates every Service that waits for an address. That changes
 * the Service's resourceVersion, so a write of the former leader that is still under way is refused. Resolves when each such
 * Service is annotated or has an address, and the informer's cache shows it. Only then is it safe to allocate.
 */
export async function fence(context: Context, loadBalancerClass: string, term: string): Promise<void> {
  const { log, clock, signal } = context;
  const { services } = context.caches;
  const waiting = [...services.values()].filter((view) => isWaiting(view, loadBalancerClass));
  if (waiting.length === 0) return;
  const keys = waiting.map(({ namespace, name }) => `${namespace}/${name}`);
  /**
   * The resourceVersion of each Service after it was annotated. Removing the annotation creates a newer one, which works as well.
   */
  const annotated = new Map<string, string>();
  const isDone = (key: string) => {
    const view = services.get(key);
    if (view === undefined || !isWaiting(view, loadBalancerClass)) return true;
    const version = annotated.get(key);
    return version !== undefined && !isOlderVersion(view.resourceVersion, version);
  };
  const queue = [...keys];
  const annotate = async () => {
    for (let key = queue.shift(); key !== undefined; key = queue.shift()) {
      const version = await annotateOne(context, key, term, isDone);
      if (version !== undefined) annotated.set(key, version);
    }
  };
  await Promise.all(Array.from({ length: writersMax }, annotate));
  while (!signal.aborted && !keys.every(isDone)) await sleep(clock, checkAgainMs, signal);
  log.info("the former leader's last writes can no longer take effect", { waiting: keys.length });
}

/** Returns the resourceVersion after the annotation, or undefined if the Service no longer needs one. */
async function annotateOne(
  { client, caches: { services }, log, clock, signal }: Context,
  key: string,
  term: string,
  isDone: (key: string) => boolean,
): Promise<string | undefined> {
  for (let failures = 0; !signal.aborted && !isDone(key); ) {
    const { namespace = "", name = "", resourceVersion } = services.get(key) ?? {};
    const body = { metadata: { resourceVersion, annotations: { [takenOverAnnotation]: term } } };
    const target = { namespace, name, subresource: "status" } as const;
    try {
      const options = { fieldManager: "metallb-controller" };
      const { metadata } = await client.patch(resources.services, target, "merge", body, options);
      return metadata.resourceVersion;
    } catch (error) {
      if (signal.aborted || hasCode(error, 404)) return undefined;
      const isConflict = hasCode(error, 409);
      if (!isConflict) log.warn("cannot mark a Service that waits", { service: key, error: String(error) });
      // After a conflict, the retry waits until the watch shows the other change.
      const pauseMs = isConflict ? checkAgainMs : backoffMs(++failures, clock.random());
      await sleep(clock, pauseMs, signal);
    }
  }
  return undefined;
}

/** The Service lacks some of its addresses. The former leader can only have been writing to such Services. */
function isWaiting(view: VersionedService, loadBalancerClass: string): boolean {
  const count = addressCount(view.annotations);
  return (
    view.type === "LoadBalancer" &&
    (view.loadBalancerClass ?? "") === loadBalancerClass &&
    (view.ingress.length < Math.max(1, view.clusterIPs.length) * (typeof count === "number" ? count : 1) ||
      view.annotations[poolAnnotation] === undefined)
  );
}
