import { sleep } from "#clock/mod.ts";
import { KubeError, type KubeObject, resources, speakerSelector } from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";

/** An uninstall deletes the speakers' Pods one after the other. */
const deletionMs = 1_000;
/** The Pod has 5 s to stop. */
const answerLimitMs = 3_000;
/** A busy API server needs seconds for all Pods. */
const lookAgainMs = 500;

/**
 * Whether all speakers are being deleted, and the controller too: a restart of a cluster's only speaker leaves that. It
 * is the Pod with their image. The caches have stopped by now.
 */
export async function isUninstalled({ options, client, namespace, clock }: Connection): Promise<boolean> {
  await sleep(clock, deletionMs, new AbortController().signal);
  const imageOf = (pod?: KubeObject): unknown => Object(pod?.spec).containers?.[0]?.image;
  const signal = AbortSignal.timeout(answerLimitMs);
  const list = async (labelSelector?: string): Promise<KubeObject[]> =>
    (await Array.fromAsync(client.pages(resources.pods, { namespace, labelSelector, signal }))).flatMap(
      ({ items }) => items,
    );
  try {
    for (; !signal.aborted; await sleep(clock, lookAgainMs, signal)) {
      const [speakers, all] = await Promise.all([list(options.memberlistLabels || speakerSelector), list()]);
      const own = imageOf(all.find(({ metadata }) => metadata.name === options.podName));
      const names = new Set(speakers.map(({ metadata }) => metadata.name));
      const controllers = all.filter((pod) => imageOf(pod) === own && !names.has(pod.metadata.name));
      if (!controllers.every(isDeleted)) return false;
      if (speakers.every(isDeleted)) return true;
      // In an update the controller has another image, and only this speaker goes.
      if (all.filter(isDeleted).length < 2) return false;
    }
    return false;
  } catch (error) {
    // An uninstall also deletes the speakers' account and rights.
    return error instanceof KubeError && (error.code === 401 || error.code === 403);
  }
}

function isDeleted({ metadata }: KubeObject): boolean {
  return Boolean(metadata.deletionTimestamp);
}
