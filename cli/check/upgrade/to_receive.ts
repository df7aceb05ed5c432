/** Translates `toReceive` of frr-k8s to the annotation `metallb.io/accept-routes`. */

import * as v from "valibot";
import { peerAnnotations, textsOf } from "#core/config/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { shell } from "#core/shell/mod.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding } from "./finding.ts";

const text = v.optional(v.string());
const length = v.optional(v.number());
const prefixes = v.optional(v.array(v.object({ prefix: v.string(), ge: length, le: length })));
const neighbourSchema = v.object({
  address: text,
  interface: text,
  toReceive: v.optional(v.object({ allowed: v.optional(v.object({ mode: text, prefixes })) })),
});
const configurationSchema = v.object({
  spec: v.object({
    bgp: v.object({ routers: v.array(v.object({ neighbors: v.optional(v.array(neighbourSchema), []) })) }),
  }),
});

/** One finding for each neighbour that receives routes. frr-k8s merges the lists of all objects, and so does this. */
export function checkToReceive({
  frrConfigurations = [],
  configuration,
  namespace,
}: UpgradeFacts): Finding[] {
  const neighbours = frrConfigurations.flatMap((object) => {
    const read = v.safeParse(configurationSchema, object);
    return read.success ? read.output.spec.bgp.routers.flatMap(({ neighbors }) => neighbors) : [];
  });
  const byNeighbour = Map.groupBy(neighbours, (each) => nameOf(each.address, each.interface));
  return [...byNeighbour].flatMap(([neighbour, all]) => {
    const filter = [...new Set(all.flatMap(entriesOf))].join(", ");
    if (filter === "") return [];
    const annotation = `${peerAnnotations.acceptRoutes.name}="${filter}"`;
    const peers = configuration.peers.filter(({ spec }) => {
      const { peerAddress, interface: device } = textsOf(spec);
      return nameOf(peerAddress, device) === neighbour;
    });
    if (peers.length === 0) return finding("frr.to-receive-no-peer", { neighbour, annotation });
    const names = peers
      .filter(({ metadata }) => !peerAnnotations.acceptRoutes.text(metadata))
      .map(({ metadata }) => metadata.name);
    const command = shell`kubectl -n ${namespace} annotate bgppeer.metallb.io ${names} ${peerAnnotations.acceptRoutes.name}=${filter}`;
    return names.length === 0 ? [] : finding("frr.to-receive", { neighbour, command });
  });
}

function nameOf(address = "", device = ""): string {
  const parsed = parseAddress(address);
  return parsed ? formatAddress(parsed) : device || address;
}

function entriesOf({ toReceive }: v.InferOutput<typeof neighbourSchema>): string[] {
  const { mode, prefixes = [] } = toReceive?.allowed ?? {};
  if (mode === "all") return ["0.0.0.0/0 le 32", "::/0 le 128"];
  return prefixes.map(({ prefix, ge, le }) =>
    [prefix, ge && `ge ${ge}`, le && `le ${le}`].filter(Boolean).join(" "),
  );
}
