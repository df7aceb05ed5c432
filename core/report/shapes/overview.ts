import type { BgpSessionRow, Instant, Move } from "#core/cluster/mod.ts";
import type { ConfigFinding, ConfigIssue } from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { LeadershipView } from "./leadership.ts";
import type { PoolSummary } from "./pools.ts";
import type { PoolRefusal } from "./services.ts";
import type { SpeakerRow } from "./speakers.ts";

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
