import * as v from "valibot";
import { servicePhases } from "#core/cluster/mod.ts";
import {
  about,
  announcementSchema,
  conflictSchema,
  count,
  flag,
  frameCountsSchema,
  reasonSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import { type Column, pageOf, serviceName } from "./common.ts";

const { since, gratuitousAt, phase, yieldingTo } = announcementSchema.entries;

/** A node that announces an address or is about to, as its speaker reports. */
const leaderSchema = v.object({
  node: text,
  interfaces: texts,
  mac: about("Of the first interface", text),
  macs: v.optional(about("Of each interface, in the order of `interfaces`", texts)),
  since,
  gratuitousAt,
  counters: v.optional(frameCountsSchema),
  phase,
  yieldingTo,
});
export type Layer2Leader = v.InferOutput<typeof leaderSchema>;

const candidateSchema = v.object({
  node: text,
  rank: about("1 announces, 2 is the backup; 0 is no candidate", count),
  why: reasonSchema,
});

export const layer2Schema = v.object({
  address: text,
  services: v.array(v.object(serviceName)),
  leaders: about("The reported announcers. Two are a conflict.", v.array(leaderSchema)),
  isAnnouncerUnknown: v.optional(
    about("No announcer is reported, but the controller cannot read a speaker that may be one", flag),
  ),
  phase: v.optional(about("Of its Services", v.picklist(servicePhases))),
  candidates: v.array(candidateSchema),
  conflicts: v.optional(
    about(
      "Other hosts that use the address, and the node that detected them",
      v.array(v.object({ ...conflictSchema.entries, node: text })),
    ),
  ),
  /** A setting that has no effect. */
  note: v.optional(reasonSchema),
});
export type Layer2Row = v.InferOutput<typeof layer2Schema>;

export const layer2Columns: readonly Column<Layer2Row>[] = [
  "address",
  ["services", (row) => row.services.map(({ namespace, name }) => `${namespace}/${name}`)],
  ["announcedBy", (row) => row.leaders.map(({ node }) => node)],
  ["macs", (row) => row.leaders.map(({ mac }) => mac)],
];

export const layer2PageSchema = v.object(pageOf(layer2Schema));
