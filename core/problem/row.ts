/** Groups of problems with one title. `/api/v1` had these before it had codes. */
export const problemKinds = [
  "speaker-silent",
  "address-conflict",
  "no-announcer",
  "session-down",
  "service-pending",
  "address-lost",
  "service-partial",
  "pool-full",
  "pool-nearly-full",
  "pool-unadvertised",
  "config-rejected",
  "config-lint",
  "ring-blocked",
  "forbidden",
  "pools-vanished",
  "api-away",
  "nftables",
  "path-blocked",
  "node-not-delivering",
  "service-unanswered",
  "service-not-delivered",
  "no-graceful-restart",
  "rollout-paused",
  "routes-not-installed",
  "routes-not-used",
  "dead-pods",
  "dead-backends",
  "shared-mac",
  "port-unserved",
  "stuck-in-deletion",
  "egress",
  "own-pod",
  "own-memory",
  "feature-stopped",
  "feature-slow",
  "service-skipped",
  "size-limit",
  "reply-path",
  "memberlist-secret",
  "node-not-off",
  "restart-needed",
  "network-fault",
  "link-full",
  "safe-mode",
  "safe-mode-incomplete",
  "safe-mode-unavailable",
  "speaker-unread",
  "no-bfd",
  "values-not-applied",
  "notifications-failing",
] as const;
export type ProblemKind = (typeof problemKinds)[number];

/** What a problem does to the Services that it concerns. */
export type ProblemEffect =
  | "none"
  /** The affected Services get no address. */
  | "waiting"
  /** No node announces them. If the problem is silenced, another program is taken to do that. */
  | "unannounced"
  /** The affected Services are announced, but requests do not get through. */
  | "unreachable"
  /** A node or a peer is missing, and others serve. */
  | "partial"
  /** A share of their requests fails. They count as reachable. */
  | "some-requests"
  /** Some requests may be lost. We know neither where the clients are nor what they ask for, so they count as reachable. */
  | "some-clients";

/** With these effects, a Service is reachable but does not count as answering. */
export const partialEffects: readonly ProblemEffect[] = ["some-requests", "some-clients"];

export interface ProblemRow {
  readonly kind: ProblemKind;
  /** "info" needs no attention. One that may be intended is critical while Services are down or wait because of it. */
  readonly severity: "critical" | "warning" | "info";
  readonly effect: ProblemEffect;
  /** `metallb.io/ignore-findings` silences it, and it makes `status` end with 1 only if Services suffer. */
  readonly mayBeIntended: boolean;
  /** Only the speakers' reports show it. */
  readonly needsSpeakers: boolean;
  /** The next object of the same `kubectl apply` may end it. */
  readonly awaitsObject: boolean;
  /** A problem with one of these reasons is a part of this one, if this one's subject is among its causes. */
  readonly explains: readonly string[];
  /** The button on its card. */
  readonly action?: `remedy.${string}`;
  /** The fault. `{name}` stands for a parameter; in Korean a particle follows a noun after it, so that it fits any value. */
  readonly text: Readonly<Record<"en" | "ko", string>>;
  /** What an admin does. It can have the parameters of the text, unless the problem is also reported with other reasons. */
  readonly remedy: Readonly<Record<"en" | "ko", string>>;
  /** The problem reports something that is over, so it does not make `status` end with 1. */
  readonly isPast?: true;
  /** The problem reports a state that is no fault. It cannot be silenced, and does not make `status` end with 1. */
  readonly isNotice?: true;
  /** Explanations and lists repeat it for each Service or node, so its message lacks the remedy. */
  readonly isRepeated?: true;
}
