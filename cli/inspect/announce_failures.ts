/**
 * Status objects show only that an elected node does not announce. The cause, such as a missing interface, is in its
 * speaker's `announceFailed` event.
 */
import type { Reason } from "#core/reason/mod.ts";
import { type EventView, eventView, type KubeClient, resources } from "#k8s/mod.ts";

/** By `namespace/name` of the Service. */
export type AnnounceFailures = ReadonlyMap<string, readonly EventView[]>;

/** Events that may not be listed count as none. */
export async function readAnnounceFailures(client: Pick<KubeClient, "list">): Promise<AnnounceFailures> {
  const { items } = await client
    .list(resources.events, { fieldSelector: "involvedObject.kind=Service,reason=announceFailed" })
    .catch(() => ({ items: [] }));
  return Map.groupBy(items.map(eventView), ({ about }) => about);
}

/** The text of a Service's newest failure, unless `why` already explains why it is not announced. */
export function lastFailureOf(events: readonly EventView[], why: Reason | undefined): string | undefined {
  if (why?.code !== "announce.not-yet") return undefined;
  const [newest] = events.toSorted((a, b) => b.at - a.at);
  return newest?.message.replace(/^not announced: /, "");
}
