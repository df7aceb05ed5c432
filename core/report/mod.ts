/** What users are shown about the cluster, in the console, the API and the CLI. */

export type { Page, Topic } from "./shapes/common.ts";
export {
  type HistoryGroup,
  type HistoryKind,
  type HistoryPage,
  type HistoryQuery,
  type HistoryRow,
  type HistorySubject,
  historyKinds,
  kindsIn,
} from "./shapes/history.ts";
export type { Layer2Leader, Layer2Row } from "./shapes/layer2.ts";
export type { LeadershipView } from "./shapes/leadership.ts";
export type { AttentionItem, Contact, Overview } from "./shapes/overview.ts";
export type {
  AddressHolder,
  MapCell,
  PoolAllocation,
  PoolCounts,
  PoolDetail,
  PoolPolicies,
  PoolSummary,
} from "./shapes/pools.ts";
export type {
  AddressMove,
  Effect,
  Effects,
  NodeFailure,
  ServiceTrial,
  TrialRoute,
} from "./shapes/prediction.ts";
export type { PeerRoute, PeerRoutes, SessionPast, SessionPeriod } from "./shapes/routes.ts";
export type {
  MissingAnnouncement,
  PoolRefusal,
  ServiceCounts,
  ServiceDetail,
  ServiceExplanation,
  ServicePage,
  ServiceQuery,
  ServiceRow,
  ServiceSort,
} from "./shapes/services.ts";
export type {
  ShadowChange,
  ShadowChangeKind,
  ShadowChoice,
  ShadowElection,
  ShadowReport,
} from "./shapes/shadow.ts";
export type { MembershipSummary, SpeakerDetail, SpeakerRow } from "./shapes/speakers.ts";
