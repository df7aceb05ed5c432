import type { ConfigFinding, ConfigIssue } from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { BgpSessionRow, PeerRoutes } from "./bgp.ts";
import type { Instant, Page, Topic } from "./common.ts";
import type { HistoryPage, HistoryQuery } from "./history.ts";
import type { Layer2Row, Move } from "./layer2.ts";
import type { LeadershipView } from "./leadership.ts";
import type { PoolDetail, PoolSummary } from "./pools.ts";
import type { PoolRefusal, ServiceDetail, ServicePage, ServiceQuery } from "./services.ts";
import type { MembershipSummary, SpeakerDetail, SpeakerRow } from "./speakers.ts";

export interface AttentionItem {
  /** Most harmful first. */
  severity: "critical" | "warning" | "info";
  kind:
    | "speaker-silent"
    | "address-conflict"
    | "no-announcer"
    | "session-down"
    | "service-pending"
    | "pool-full"
    | "pool-nearly-full"
    | "pool-unadvertised"
    | "config-rejected"
    | "config-lint"
    | "ring-blocked"
    | "forbidden"
    | "pools-vanished"
    | "api-away";
  /** The object: a Service, pool, node, session or configuration object. */
  subject: string;
  why?: Reason;
  /** A text from outside, such as a BGP error or a configuration issue. */
  text?: string;
  /** Path of the console's page about it. */
  href: string;
  since?: Instant;
  /** How many similar items this line combines. */
  count: number;
  /** The answer of each pool, if `why` sums up several. */
  refusals?: PoolRefusal[];
  /** For a pool: how many Services wait for one of its addresses. */
  waiting?: number;
}

/** Whether the data shown is live. */
export interface Contact {
  api: { connected: boolean; since: Instant };
  /** The API server has been away since then, and the data is from before; absent while it is reachable. */
  cachedSince?: Instant;
}

export interface Overview extends Contact {
  attention: AttentionItem[];
  pools: PoolSummary[];
  sessions: BgpSessionRow[];
  speakers: SpeakerRow[];
  leaders: { node: string; addresses: number }[];
  moves: Move[];
  services: { total: number; assigned: number; pending: number };
  issues: ConfigIssue[];
  /** Objects that are in force but deserve a look. */
  findings?: ConfigFinding[];
  /** Which controller replica is the leader. */
  leadership?: LeadershipView;
}

/** Read side of the console. Every method answers at once, from memory. */
export interface ConsolePort {
  now(): Instant;
  contact(): Contact;
  overview(): Overview;
  pools(): PoolSummary[];
  pool(name: string): PoolDetail | undefined;
  services(query: ServiceQuery): ServicePage;
  /** Until this has resolved, {@link service} may lack the Service's events. */
  loadEvents?(namespace: string, name: string): Promise<void>;
  service(namespace: string, name: string): ServiceDetail | undefined;
  layer2(query: { search: string; page: number; pageSize: number }): Page<Layer2Row>;
  moves(limit: number): Move[];
  sessions(): BgpSessionRow[];
  /** The routes for a BGPPeer's router and their state. */
  peerRoutes?(peer: string): PeerRoutes;
  speakers(): SpeakerRow[];
  speaker?(node: string): SpeakerDetail | undefined;
  membership?(): MembershipSummary;
  issues(): ConfigIssue[];
  findings?(): ConfigFinding[];
  /** The history, newest first. */
  history?(query: HistoryQuery): HistoryPage;
  /** A user is about to write an object: the history adds the username when the change arrives. */
  recordWriter?(kind: string, name: string, username: string): void;
  /** Called when the first page opens and when the last one closes. */
  watched?(isWatched: boolean): void;
  /** Calls back after each change, which the caller may combine; returns a function that unsubscribes. */
  subscribe(listener: (topic: Topic) => void): () => void;
}
