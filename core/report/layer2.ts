import { byService, type ClusterState, computed } from "#core/cluster/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { compareAddress, parseAddress } from "#core/net/mod.ts";
import { addressPhase } from "./announcements.ts";
import { electionOf, isAdvertised } from "./expected.ts";
import { pageOf } from "./pages.ts";
import type { Page } from "./shapes/common.ts";
import type { Layer2Leader, Layer2Row } from "./shapes/layer2.ts";
import { unreadAtLayer2 } from "./unread_speakers.ts";

const advertised = byService((state, { key }) =>
  isAdvertised(state, key, "l2Advertisements") ? state.groups.addressesOf(key) : undefined,
);

/** The addresses that are or should be announced on layer 2, in order. */
const layer2Addresses = computed((state): readonly string[] => {
  const texts = new Set(state.speakers.announcers.layer2Addresses());
  for (const addresses of advertised(state).values()) for (const address of addresses) texts.add(address);
  return [...texts]
    .flatMap((text) => {
      const address = parseAddress(text);
      return address ? { text, address } : [];
    })
    .sort((a, b) => compareAddress(a.address, b.address))
    .map(({ text }) => text);
});

export function layer2Page(
  state: ClusterState,
  query: { search: string; page: number; pageSize: number },
): Page<Layer2Row> {
  const text = query.search.trim().toLowerCase();
  const matches = (address: string): boolean =>
    address.includes(text) ||
    [...state.groups.holdersOf(address)].some((service) => service.includes(text)) ||
    state.speakers.announcers.layer2Of(address).some(([node]) => node.includes(text));
  const all = layer2Addresses(state);
  return pageOf(text === "" ? all : all.filter(matches), query, (address) => layer2Row(state, address));
}

function layer2Row(state: ClusterState, address: string): Layer2Row {
  const { announcers } = state.speakers;
  const election = electionOf(state, address);
  const conflicts = announcers.conflictsOf(address);
  return {
    address,
    services: Array.from(state.groups.holdersOf(address), splitServiceKey),
    leaders: announcers.layer2Of(address).map(([node, announcement]): Layer2Leader => {
      const { interfaces, since, gratuitousAt, requests, responses, gratuitous, phase, yieldingTo } =
        announcement;
      const macs = interfaces.map(({ mac }) => mac);
      const names = interfaces.map(({ name }) => name);
      const counters = { requests, responses, gratuitous };
      return {
        node,
        interfaces: names,
        mac: macs[0] ?? "",
        macs,
        since,
        counters,
        gratuitousAt,
        phase,
        yieldingTo,
      };
    }),
    isAnnouncerUnknown:
      (announcers.layer2Of(address).length === 0 && unreadAtLayer2(state, address) !== undefined) ||
      undefined,
    phase: addressPhase(state, address),
    candidates: [...(election?.ranking ?? [])],
    conflicts: conflicts.length > 0 ? [...conflicts] : undefined,
    // The note needs the winner, and finding it hashes every node again.
    note: election?.electorate.whyExtrasAreOff(election.group) && election.note,
  };
}
