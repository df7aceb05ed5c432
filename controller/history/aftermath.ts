/*
 * Links an edit with the outages that it has caused. A cause is proved or left out: when the edit arrives, the controller predicts its
 * effects as a preview does, and an outage counts only if that prediction has named its Service or its session.
 */
import { type ClusterState, configurationAfter } from "#core/cluster/mod.ts";
import type { Edit } from "#core/history/mod.ts";
import { type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import { type HistoryRow, Prediction } from "#core/report/mod.ts";
import { type Entry, namesOf } from "./entry.ts";

/** An outage can follow an edit within this time, which is longer than the usual BGP hold time of 90 s. */
export const followMs = 120_000;
/** The start of an outage is an estimate, and a speaker may act on a change before the controller has seen it. */
export const earlyMs = 5_000;
const subjectsMax = 4;

/** The terms in an entry's field `affects`. */
export const effect = {
  /** The Service loses an address or its announcement. */
  service: (service: string): string => `service ${service}`,
  /** The Service's selector or ports fit no Pod. */
  pods: (service: string): string => `pods ${service}`,
  session: (session: string): string => `peer ${session}`,
};

/** Call it before the state has the written object. It stops comparing Services when `hasTime` returns false. */
export function effectsOfConfiguration(
  state: ClusterState,
  written: Parameters<typeof configurationAfter>[2],
  hasTime: () => boolean,
): string[] {
  if (!state.configuration || !hasTime()) return [];
  const configuration = configurationAfter(state.configuration, [...state.nodes.values()], written);
  const prediction = new Prediction(state, state.after({ type: "configuration", configuration }));
  while (hasTime() && prediction.step());
  const { unreachable, addresses, announcers, sessions } = prediction.effects(Infinity);
  const losing = addresses.filter(({ before, after }) => before.some((address) => !after.includes(address)));
  const unannounced = announcers.filter(({ after }) => after.length === 0);
  return [
    ...new Set([...unreachable, ...losing, ...unannounced].map(({ service }) => effect.service(service))),
    ...sessions.flatMap(({ peer, nodes, before }) =>
      before === "up" ? nodes.map((node) => effect.session(`${node}/${peer}`)) : [],
    ),
  ];
}

/** Call it when the state has the edited Service. The allocator's decision is then what a preview would have predicted. */
export function effectsOfService(state: ClusterState, view: ServiceView, edit: Edit): string[] {
  const service = serviceKey(view);
  const { addresses = view.ingress } = state.allocations.decision(service) ?? {};
  const selectsOtherwise = edit.fields.some(({ path }) => path[1] === "selector" || path[1] === "ports");
  return [
    ...(view.ingress.every((address) => addresses.includes(address)) ? [] : [effect.service(service)]),
    ...(selectsOtherwise ? [effect.pods(service)] : []),
  ];
}

/** Summarises by kind those of the following entries that the edit's prediction has named. */
export function outagesAmong(following: readonly Entry[], affects: readonly string[]): HistoryRow["outages"] {
  const predicted = new Set(affects);
  const caused = following.flatMap((entry) =>
    effectsIn(entry).flatMap((term) =>
      predicted.has(term) ? { entry, name: term.slice(term.indexOf(" ") + 1) } : [],
    ),
  );
  const outages = Array.from(
    Map.groupBy(caused, ({ entry }) => entry.kind),
    ([kind, all]) => {
      const { at, why, text } = (all[0] as { entry: Entry }).entry;
      const names = [...new Set(all.map(({ name }) => name))];
      const is = kind === "session-down" ? ("peer" as const) : ("service" as const);
      return {
        kind,
        at,
        count: names.length,
        subjects: names.slice(0, subjectsMax).map((name) => ({ is, name })),
        why,
        text,
      };
    },
  );
  return outages.length > 0 ? outages : undefined;
}

function effectsIn(entry: Entry): readonly string[] {
  if (entry.kind === "session-down") return namesOf(entry, "peer").map(effect.session);
  if (entry.kind === "released") return namesOf(entry, "service").map(effect.service);
  return entry.affects ?? [];
}
