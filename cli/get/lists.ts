/** The lists of `metallb get`. Their rows are those of the console and of `/api/v1`, and this file only chooses the columns. */
import type { AddressRates } from "#controller/mod.ts";
import type { BgpSessionRow, ClusterState } from "#core/cluster/mod.ts";
import { formatRate } from "#core/reason/mod.ts";
import {
  type PoolCounts,
  type PoolSummary,
  poolRows,
  type ServiceRow,
  type SpeakerRow,
  servicePage,
  sessionRows,
  speakerRows,
} from "#core/report/mod.ts";
import type { Words } from "#server/mod.ts";
import type { ListName } from "./command.ts";

export interface Source {
  readonly state: ClusterState;
  readonly words: Words;
  /** The traffic of each address. The field is absent if no speaker counts traffic. */
  readonly rates?: AddressRates;
}

type Cell = string | number | readonly string[] | undefined;
type Columns<Row> = Readonly<Record<string, (row: Row, source: Source) => Cell>>;

export interface List<Row> {
  rowsOf(source: Source, filter: string): Row[];
  /** What `-o name` prints. For a Service it is what `explain` accepts, and otherwise what kubectl accepts. */
  nameOf(row: Row): string;
  readonly columns: Columns<Row>;
  /** The columns that `-o wide` adds. */
  readonly wide: Columns<Row>;
}

type ServiceWithTraffic = ServiceRow & { readonly bitsPerSecond?: number };

const services: List<ServiceWithTraffic> = {
  rowsOf({ state, rates }, search) {
    const query = { search, sort: "name", descending: false, state: "all", page: 1 } as const;
    return servicePage(state, { ...query, pageSize: Number.MAX_SAFE_INTEGER }).rows.map((row) => {
      if (typeof rates !== "object") return row;
      return { ...row, bitsPerSecond: row.addresses.reduce((sum, each) => sum + (rates.get(each) ?? 0), 0) };
    });
  },
  nameOf: ({ namespace, name }) => `${namespace}/${name}`,
  columns: {
    NAMESPACE: ({ namespace }) => namespace,
    NAME: ({ name }) => name,
    ADDRESS: ({ addresses }) => addresses,
    POOL: ({ pool }) => pool,
    MODE: ({ announcers }) => [...new Set(announcers.map(({ protocol }) => protocol))],
    NODES: ({ announcers }) => [...new Set(announcers.map(({ node }) => node))],
    STATE: stateOf,
    TRAFFIC: ({ bitsPerSecond }, { rates = "not-counted" }) =>
      bitsPerSecond === undefined ? `<${rates}>` : formatRate(bitsPerSecond).replace(" ", ""),
  },
  wide: {
    PORTS: ({ ports }) => ports,
    POLICY: ({ externalTrafficPolicy }) => externalTrafficPolicy,
    ENDPOINTS: ({ endpointsReady }) => endpointsReady,
    REASON({ problem, pending, unchecked }, { words }) {
      const why = problem?.why ?? pending ?? unchecked;
      return why && words.headline(why);
    },
  },
};

function stateOf({ health, phase, isLosing }: ServiceRow): string {
  if (phase) return { starting: "Starting", paused: "Paused" }[phase];
  if (isLosing) return "LosingRequests";
  return health ? { answers: "Answering", announced: "NotChecked", down: "Down" }[health] : "Pending";
}

const pools: List<PoolSummary> = {
  rowsOf: ({ state }, filter) => poolRows(state).filter(({ name }) => name.includes(filter)),
  nameOf: ({ name }) => `ipaddresspool.metallb.io/${name}`,
  columns: {
    NAME: ({ name }) => name,
    ADDRESSES: ({ ranges }) => ranges,
    IPV4: ({ ipv4 }) => usageOf(ipv4),
    IPV6: ({ ipv6 }) => usageOf(ipv6),
    SERVICES: ({ serviceCount }) => serviceCount,
    MODE: ({ l2Advertisements, bgpAdvertisements }) => [
      ...(l2Advertisements.length > 0 ? ["layer2"] : []),
      ...(bgpAdvertisements.length > 0 ? ["bgp"] : []),
    ],
  },
  wide: {
    "AUTO-ASSIGN": ({ autoAssign }) => String(autoAssign),
    ADVERTISEMENTS: ({ l2Advertisements, bgpAdvertisements }) => [...l2Advertisements, ...bgpAdvertisements],
  },
};

function usageOf({ used, total }: PoolCounts): string | undefined {
  return total === "0" ? undefined : `${used}/${total}`;
}

/** The counts of a speaker that cannot be read are unknown, and not zero. */
function reported(countOf: (row: SpeakerRow) => Cell): (row: SpeakerRow) => Cell {
  return (row) => (row.condition === "unknown" ? "<unknown>" : countOf(row));
}

const conditions = {
  working: "Working",
  faulty: "Faulty",
  down: "Down",
  off: "Off",
  unknown: "Unknown",
} as const;

const nodes: List<SpeakerRow> = {
  rowsOf: ({ state }, filter) => speakerRows(state).filter(({ node }) => node.includes(filter)),
  nameOf: ({ node }) => `node/${node}`,
  columns: {
    NAME: ({ node }) => node,
    STATE: ({ condition, isDraining }) => [conditions[condition], ...(isDraining ? ["Drained"] : [])],
    LAYER2: reported(({ announcedLayer2 }) => announcedLayer2),
    ROUTES: reported(({ announcedBgp }) => announcedBgp),
    SESSIONS: reported(({ sessionsUp, sessionsTotal }) => `${sessionsUp}/${sessionsTotal}`),
  },
  wide: {
    POD: ({ pod }) => pod,
    ADDRESS: ({ address }) => address,
    VERSION: ({ version }) => version,
    REASON({ networkFault, stillReceives }, { words }) {
      const why = networkFault?.why ?? stillReceives;
      return why && words.headline(why);
    },
  },
};

/** The status object of a session has no counts, but those of the routes name their peers. */
function routesSent({ speakers }: ClusterState, { node, peer }: BgpSessionRow): number {
  const { routes = [] } = speakers.announcers.stateOf(node) ?? {};
  return routes.filter(({ peers }) => peers.includes(peer)).length;
}

const peers: List<BgpSessionRow> = {
  rowsOf: ({ state }, filter) =>
    sessionRows(state)
      .filter(({ peer, node, address }) => [peer, node, address].some((each) => each.includes(filter)))
      .map((row) => ({ ...row, prefixesSent: routesSent(state, row) })),
  nameOf: ({ peer }) => `bgppeer.metallb.io/${peer}`,
  columns: {
    NAME: ({ peer }) => peer,
    NODE: ({ node }) => node,
    ADDRESS: ({ address }) => address,
    STATE: ({ state, isUnknown }) => (isUnknown ? "Unknown" : state),
    BFD: ({ bfd }) => bfd,
    SENT: ({ prefixesSent }) => prefixesSent,
  },
  wide: {
    "LOCAL-ASN": ({ myASN }) => myASN,
    "PEER-ASN": ({ peerASN }) => peerASN,
    "LAST-ERROR": ({ lastError }, { words }) =>
      lastError?.why ? words.headline(lastError.why) : lastError?.text,
  },
};

export const lists: Readonly<Record<ListName, List<never>>> = { services, pools, nodes, peers } as never;

/** An empty cell is written as kubectl writes it, so that every row has the same number of fields. */
export function cellText(cell: Cell): string {
  return String((typeof cell === "object" ? cell.join(",") : cell) ?? "") || "<none>";
}
