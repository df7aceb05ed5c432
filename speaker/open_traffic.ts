import { sleep } from "#clock/mod.ts";
import type { Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import { announcedAddresses, KubeError, type KubeObject, resources, speakerSelector } from "#k8s/mod.ts";
import type { DataPlane } from "./data_plane/mod.ts";
import type { Connection } from "./options.ts";
import { TrafficTables } from "./traffic/mod.ts";

/** An uninstall deletes the speakers' Pods one after the other. */
const deletionMs = 1_000;
/** The Pod has 5 s to stop. */
const answerLimitMs = 2_000;

/** Undefined without `--net-admin`. */
export function openTraffic(
  { options: { keepConnectionsMs, answersPing = true }, cluster, version, log, clock }: Connection,
  speaker: Speaker,
  dataPlane: DataPlane | undefined,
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
    answersPing,
    send,
    setPassing: (passesOn) =>
      dataPlane?.send({ do: "set-facts", facts: { passesOn: passesOn || undefined } }),
    drainedAddresses: () => speaker.traffic.drainedAddresses(clock.steady()),
    changed: (what) => (what === "state" ? version.bump() : version.refresh(0)),
    log,
    clock,
  });
}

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
    const [speakers, all] = await Promise.all([list(options.memberlistLabels || speakerSelector), list()]);
    const own = imageOf(all.find(({ metadata }) => metadata.name === options.podName));
    return [...speakers, ...all.filter((pod) => imageOf(pod) === own)].every(
      ({ metadata }) => metadata.deletionTimestamp,
    );
  } catch (error) {
    // An uninstall also deletes the speakers' account and rights.
    return error instanceof KubeError && (error.code === 401 || error.code === 403);
  }
}
