import type { BgpSessionRow, Instant, Move } from "#core/cluster/mod.ts";
import type { ConfigFinding, ConfigIssue } from "#core/config/mod.ts";
import type {
  AcceptedRoutes,
  Availability,
  ClusterTraffic,
  Contact,
  Forecast,
  HistoryPage,
  HistoryQuery,
  IncidentPage,
  IncidentQuery,
  Layer2Row,
  MembershipSummary,
  NetworkMap,
  Overview,
  Page,
  PastQuery,
  PeerRoutes,
  PoolDetail,
  PoolSummary,
  ServiceDetail,
  ServicePage,
  ServiceQuery,
  SpeakerDetail,
  SpeakerRow,
  Topic,
} from "#core/report/mod.ts";

/** Read side of the console. Every method answers at once, from memory. */
export interface ConsolePort {
  now(): Instant;
  contact(): Contact;
  isSafeMode(): boolean;
  overview(): Overview;
  /** Without it, the first overview after a pause may lack why one of our Pods is missing. */
  loadOwnPods?(): Promise<void>;
  map?(): NetworkMap;
  traffic?(): ClusterTraffic;
  pools(): PoolSummary[];
  pool(name: string): PoolDetail | undefined;
  services(query: ServiceQuery): ServicePage;
  /** Until this has resolved, {@link service} may lack the Service's events. */
  loadEvents?(namespace: string, name: string): Promise<void>;
  /** `namespaces`: the only ones that the user may see. */
  service(namespace: string, name: string, namespaces?: readonly string[]): ServiceDetail | undefined;
  layer2(query: { search: string; page: number; pageSize: number }): Page<Layer2Row>;
  moves(limit: number): Move[];
  sessions(): BgpSessionRow[];
  /** The routes for a BGPPeer's router and their state. */
  peerRoutes?(peer: string): PeerRoutes;
  acceptedRoutes?(peer: string): AcceptedRoutes | undefined;
  speakers(): SpeakerRow[];
  speaker?(node: string): SpeakerDetail | undefined;
  membership?(): MembershipSummary;
  issues(): ConfigIssue[];
  findings?(): ConfigFinding[];
  /** The history, newest first. */
  history(query: HistoryQuery): HistoryPage;
  forecast(namespaces?: readonly string[]): Forecast;
  incidents(query: IncidentQuery): IncidentPage;
  availability(query: PastQuery): Availability;
  /** A user is about to write an object: the history adds the username when the change arrives. */
  recordWriter?(kind: string, name: string, username: string): void;
  /** Called when the first page opens and when the last one closes. */
  watched?(isWatched: boolean): void;
  /** Calls back after each change, which the caller may combine; returns a function that unsubscribes. */
  subscribe(listener: (topic: Topic) => void): () => void;
}
