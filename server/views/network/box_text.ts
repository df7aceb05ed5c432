/** The words and the link of a box on the map. */

import { splitServiceKey } from "#core/ipam/mod.ts";
import type { MapBox, NetworkMap, ServiceQuery } from "#core/report/mod.ts";
import type { Tone } from "../parts/inline.tsx";
import { listPath, peerPath, servicePath, servicesPath, speakerPath } from "../paths.ts";
import { t, words } from "../reader.ts";

export interface BoxText {
  name: string;
  /** Its state unless that is good, then its figures. */
  details: string[];
  tone: Tone;
  href: string;
}

const tones: Record<MapBox["state"], Tone> = {
  down: "critical",
  silent: "critical",
  failing: "critical",
  waiting: "warning",
  losing: "warning",
  "may-lose": "warning",
  partial: "warning",
  drained: "info",
  starting: "info",
  paused: "info",
  unchecked: "idle",
  good: "good",
};

export function boxText(box: MapBox, map: NetworkMap): BoxText {
  const { name, details, href } = texts[box.kind](box, map);
  const rate = box.bitsPerSecond === undefined ? undefined : words.rate(box.bitsPerSecond);
  return {
    name,
    href,
    tone: tones[box.state],
    details: [...details, rate].filter((one) => typeof one === "string"),
  };
}

type Texts = (
  box: MapBox,
  map: NetworkMap,
) => { name: string; details: (string | false | undefined)[]; href: string };

const faults = [
  "down",
  "waiting",
  "losing",
  "may-lose",
  "partial",
  "unchecked",
  "starting",
  "paused",
] as const;

/** The filter of the list of Services that has those with this fault. */
function filterOf(fault: (typeof faults)[number] | undefined): ServiceQuery["state"] | undefined {
  if (fault === "waiting") return "pending";
  return fault === "may-lose" ? "losing" : fault;
}

const texts: Record<MapBox["kind"], Texts> = {
  router: ({ is, name, count, state, address, amount = 0, amountDown = 0 }) => ({
    name: is === "one" ? t("network.router", { name }) : t("network.routers", { count }),
    details:
      amountDown > 0
        ? [t("network.sessionsDown", { down: amountDown, count: amount })]
        : [address, t("network.sessions", { count: amount }), state === "unchecked" && t("state.unknown")],
    href: is === "one" ? peerPath(name) : "/bgp",
  }),
  lan: ({ is, name, count }) => ({
    name: is === "one" ? "LAN" : t("network.lans", { count }),
    details: [name || t("nav.layer2")],
    href: "/layer2",
  }),
  node: (box) => {
    const { amount, percent, isAnnouncer } = box;
    const trouble = nodeTrouble(box);
    const announces =
      amount !== undefined && (amount > 0 || !trouble) && t("network.announces", { count: amount });
    return nodeTexts(box, [
      trouble,
      announces,
      isAnnouncer === true && t("network.announcer"),
      percent !== undefined && t("network.serves", { percent }),
    ]);
  },
  pods: (box) =>
    box.podNames === undefined
      ? nodeTexts(box, [t("network.pods", { count: box.amount ?? 0 })])
      : { name: box.podNames.join(", "), details: [box.name], href: speakerPath(box.name) },
  service: ({ id, is, name, count, state, address, movedFrom }, map) => {
    const fault = faults.find((one) => one === state);
    if (is === "one") {
      const { namespace, name: own } = splitServiceKey(name);
      const moved = movedFrom !== undefined && t("network.movedFrom", { node: movedFrom });
      const details = [fault && t(`network.service.${fault}`), ...announcersOf(id, map), moved];
      return { name: address ? `${address} ${name}` : name, details, href: servicePath(namespace, own) };
    }
    const services = t("network.services", { count });
    const pool = is === "group" ? t("network.pool", { name }) : t("network.otherPools");
    return {
      name: fault === "waiting" ? t("network.noAddress") : pool,
      details: [fault ? t(`problems.${fault}`, { count }) : services],
      href: servicesPath({ search: name && `pool:${name}`, state: filterOf(fault) }),
    };
  },
};

const nodesNamedMax = 3;

/** Names the nodes from which lines lead to the box, so that nobody has to follow those lines. */
function announcersOf(id: string, { nodes, lines }: NetworkMap): string[] {
  return (["layer2", "bgp"] as const).flatMap((kind) => {
    const from = lines.filter((line) => line.to === id && line.kind === kind).map((line) => line.from);
    const boxes = nodes.filter((node) => from.includes(node.id));
    if (boxes.length === 0) return [];
    // A box that stands for several nodes does not say which of them announce.
    if (boxes.some(({ is }) => is !== "one") || boxes.length > nodesNamedMax)
      return t(`network.line.${kind}`);
    return t(`network.by.${kind}`, { nodes: boxes.map(({ name }) => name).join(", ") });
  });
}

function nodeTrouble({ state, hasNetworkFault }: MapBox): string | false {
  if (hasNetworkFault && state !== "down") return t("network.node.networkFault");
  if (state === "unchecked") return t("network.node.unread");
  const isTroubled = state === "down" || state === "silent" || state === "failing" || state === "drained";
  return isTroubled && t(`network.node.${state}`);
}

function nodeTexts({ is, name, count }: MapBox, details: (string | false)[]): ReturnType<Texts> {
  if (is === "one") return { name, details, href: speakerPath(name) };
  const nodes = t("nodes.count", { count });
  return {
    name: is === "group" ? `${name} · ${nodes}` : nodes,
    details,
    href: listPath("/speakers", { search: name }),
  };
}
