/** Regroups the effects of a change, which are listed by their kind, into one entry for each Service. */
import { compareNames } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Effects, Layer2Move } from "./shapes/prediction.ts";

/** What a change can do to a Service, worst first. */
const fates = [
  "unreachable",
  "refused",
  "unaddressed",
  "unannounced",
  "avoided",
  "staying",
  "readdressed",
  "moved",
  "rerouted",
  "reshared",
  "addressed",
  "announced",
] as const;
export type Fate = (typeof fates)[number];

export interface ServiceEffect {
  /** `namespace/name` */
  service: string;
  /** The worst of what happens to the Service. */
  fate: Fate;
  /** The reason for the worst effect that has one. */
  why?: Reason;
  addresses?: Effects["addresses"][number];
  announcers?: Effects["announcers"][number];
  shares?: NonNullable<Effects["shares"]>[number];
  moves: Layer2Move[];
}

type Finding = Omit<ServiceEffect, "moves"> & { move?: Layer2Move };

/** The Services with the worst fate come first. `moves` are those of safe mode, which `effects` leaves out. */
export function serviceEffects(effects: Effects, moves: readonly Layer2Move[] = []): ServiceEffect[] {
  const byService = new Map<string, ServiceEffect>();
  const rank = ({ fate }: Pick<Finding, "fate">): number => fates.indexOf(fate);
  for (const { move, fate, why, ...found } of findings(effects, moves).sort((a, b) => rank(a) - rank(b))) {
    const entry = byService.getOrInsert(found.service, { service: found.service, fate, moves: [] });
    Object.assign(entry, found, { why: entry.why ?? why });
    if (move) entry.moves.push(move);
  }
  return [...byService.values()].sort((a, b) => rank(a) - rank(b) || compareNames(a.service, b.service));
}

function findings(effects: Effects, moves: readonly Layer2Move[]): Finding[] {
  const noted = (["unreachable", "refused", "staying"] as const).flatMap((fate) =>
    effects[fate].map((note): Finding => ({ ...note, fate })),
  );
  return [
    ...noted,
    ...effects.addresses.map((addresses): Finding => {
      const { service, why } = addresses;
      return { service, why, addresses, fate: addressFate(addresses) };
    }),
    ...effects.announcers.map((announcers): Finding => {
      const { service, why } = announcers;
      return { service, why, announcers, fate: announcerFate(announcers) };
    }),
    ...(effects.shares ?? []).map(
      (shares): Finding => ({ service: shares.service, shares, fate: "reshared" }),
    ),
    ...moves.map((move): Finding => {
      const { service, whyAvoided: why } = move;
      return { service, why, move, fate: why ? "avoided" : "moved" };
    }),
  ];
}

function addressFate({ before, after }: Effects["addresses"][number]): Fate {
  if (after.length < before.length) return "unaddressed";
  return before.every((address) => after.includes(address)) ? "addressed" : "readdressed";
}

function announcerFate({ before, after }: Effects["announcers"][number]): Fate {
  if (after.length === 0) return "unannounced";
  if (before.length === 0) return "announced";
  const [from, to] = [before, after].map((all) =>
    all.flatMap(({ protocol, node }) => (protocol === "layer2" ? node : [])).join(),
  );
  return from && to && from !== to ? "moved" : "rerouted";
}
