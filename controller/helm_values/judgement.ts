import type { Clock } from "#clock/mod.ts";
import { type ClusterState, type ValidatedConfiguration, validateConfiguration } from "#core/cluster/mod.ts";
import {
  type Config,
  helmMark,
  isSentTo,
  matchesAnySelector,
  type Resource,
  resourcesAfter,
  validateChange,
} from "#core/config/mod.ts";
import { Prediction } from "#core/report/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import { type Difference, objectAfter, storedObjectOf, titleOf } from "./values.ts";

/** The rest of the controller waits for the prediction. What it has not compared by then is judged by the configuration alone. */
const predictionMaxMs = 200;
const shownMax = 10;

export interface Judgement {
  /** Why the change must not be made. */
  readonly refusal?: string;
  /** The predicted effects on Services. There is no prediction for an invalid change. */
  readonly prediction?: Prediction;
}

/** Judges the writes and deletions as one change. */
export function judge(
  { state, clock }: { readonly state: ClusterState; readonly clock: Pick<Clock, "steady"> },
  before: ValidatedConfiguration,
  { changed, removed, taken }: Omit<Difference, "edited">,
  mayLose: boolean,
): Judgement {
  if (changed.length + removed.length + taken.length === 0) return {};
  const written = changed.flatMap((entry): Resource | never[] => {
    const object = objectAfter(entry, storedObjectOf(entry, before.resources));
    return validateObject(object)?.resource ?? [];
  });
  const faults = [
    ...taken.map(
      (entry) =>
        `${titleOf(entry)} exists, and the chart did not create it. Choose another name, or hand it over with the annotation ${helmMark}=${entry.metadata.name}`,
    ),
    ...validateChange({ written, removed }, before.resources, before.config).map(
      ({ kind, name, message }) => `${kind} ${name}: ${message}`,
    ),
  ];
  if (faults.length > 0) return { refusal: listed(faults) };

  const resources = resourcesAfter(before.resources, { written, removed });
  const configuration = validateConfiguration(resources, [...state.nodes.values()], before.config);
  const prediction = new Prediction(state, state.after({ type: "configuration", configuration }));
  for (const endsAt = clock.steady() + predictionMaxMs; clock.steady() < endsAt && prediction.step(); );
  const losses = mayLose ? [] : lossesOf(prediction);
  return { prediction, refusal: losses.length > 0 ? listed(losses) : undefined };
}

/** One sentence for each Service that would lose an address or its announcement. */
function lossesOf(prediction: Prediction): string[] {
  const { before, after } = prediction;
  const { addresses, announcers } = prediction.effects(Number.POSITIVE_INFINITY);
  const lost = new Map(
    addresses.map((each) => [each.service, each.before.filter((one) => !each.after.includes(one))]),
  );
  const unannounced = new Set(announcers.flatMap((each) => (each.after.length === 0 ? each.service : [])));
  return [...before.ownServices.keys()].flatMap((service) => {
    const leaving = lost.get(service) ?? [];
    if (leaving.length > 0) return `Service ${service} would lose ${leaving.join(", ")}`;
    // Nodes are predicted only as far as their speakers have reported.
    const isUnannounced =
      unannounced.has(service) || (hasAdvertisement(before, service) && !hasAdvertisement(after, service));
    return isUnannounced ? `Service ${service} would no longer be announced` : [];
  });
}

function hasAdvertisement({ allocations, config }: ClusterState, service: string): boolean {
  const pool = allocations.announced(service)?.pool ?? "";
  const labels = allocations.view(service)?.labels ?? {};
  return usableAdvertisements(config).some(
    ({ pools, serviceSelectors }) => pools.has(pool) && matchesAnySelector(serviceSelectors, labels),
  );
}

function usableAdvertisements({ l2Advertisements, bgpAdvertisements, peers }: Config) {
  const withPeer = bgpAdvertisements.filter((ad) => peers.some(({ name }) => isSentTo([ad], name)));
  return [...l2Advertisements, ...withPeer];
}

function listed(sentences: readonly string[]): string {
  const more = sentences.length > shownMax ? [`and ${sentences.length - shownMax} more`] : [];
  return [...sentences.slice(0, shownMax), ...more].join("; ");
}

/** The refusal of a change of the values, with the way to insist on it if there is one. */
export function refusalOfValues({ refusal, prediction }: Judgement): string | undefined {
  return refusal && prediction ? `${refusal}. If you mean it, set configuration.removeInUse=true` : refusal;
}
