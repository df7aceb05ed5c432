import { sleep } from "#clock/mod.ts";
import type { Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import { announcedAddresses, KubeError, type KubeObject, resources, speakerSelector } from "#k8s/mod.ts";
import type { Connection } from "./options.ts";
import { TrafficTables } from "./traffic/mod.ts";

/** An uninstall deletes the speakers' Pods one after the other. */
const deletionMs = 1_000;
/** The Pod has 5 s to stop. */
const answerLimitMs = 2_000;

/** Undefined without `--net-admin`. */
export function openTraffic(
  { options: { keepConnectionsMs }, cluster, version, log, clock }: Connection,
  speaker: Speaker,
  send: (event: SpeakerEvent) => void,
): TrafficTables | undefined {
  if (keepConnectionsMs === undefined) return undefined;
  cluster.l2Statuses.subscribe({
    changed(status, previous) {
      const known = previous && announcedAddresses(previous);
      const addresses = announcedAddresses(status)?.filter((address) => !known?.includes(address)) ?? [];
      if (addresses.length > 0) send({ type: "announced-by", node: status.node, addresses });
    },
    removed() {},
  });
  return new TrafficTables({
    keepConnectionsMs,
    send,
    drainedAddresses: () => speaker.traffic.drainedAddresses(clock.steady()),
    changed: (what) => (what === "state" ? version.bump() : version.refresh(0)),
    log,
    clock,
  });
}

/** Whether all speakers are being deleted, and not one after the other as in an update. The caches have stopped by now. */
export async function isUninstalled({ options, client, namespace, clock }: Connection): Promise<boolean> {
  await sleep(clock, deletionMs, new AbortController().signal);
  const labelSelector = options.memberlistLabels || speakerSelector;
  const signal = AbortSignal.timeout(answerLimitMs);
  try {
    for await (const { items } of client.pages(resources.pods, { namespace, labelSelector, signal }))
      if (items.some(({ metadata }) => !metadata.deletionTimestamp)) return false;
    return true;
  } catch (error) {
    // An uninstall also deletes the speakers' account and rights.
    return error instanceof KubeError && (error.code === 401 || error.code === 403);
  }
}

/**
 * Stricter than {@link isUninstalled}: all speakers are also deleted at once by a restart of a cluster's only one. Then
 * the controller stays, which is the Pod with their image.
 */
export async function isGoneForGood(connection: Connection): Promise<boolean> {
  if (!(await isUninstalled(connection))) return false;
  const { options, client, namespace } = connection;
  const imageOf = (pod?: KubeObject): unknown => Object(pod?.spec).containers?.[0]?.image;
  try {
    const signal = AbortSignal.timeout(answerLimitMs / 2);
    const pods = (await Array.fromAsync(client.pages(resources.pods, { namespace, signal }))).flatMap(
      ({ items }) => items,
    );
    const own = imageOf(pods.find(({ metadata }) => metadata.name === options.podName));
    return !pods.some((pod) => !pod.metadata.deletionTimestamp && imageOf(pod) === own);
  } catch {
    return true;
  }
}
