/** Problems of pools and of the other objects. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { byService } from "#core/cluster/mod.ts";
import type { ConfigFinding } from "#core/config/mod.ts";
import type { ProblemCode, SubjectKind } from "#core/problem/mod.ts";
import { findingsOf, issuesOf } from "../findings.ts";
import { fullPools } from "../pool_refusals.ts";
import { poolRows } from "../pools.ts";
import { percentTaken } from "../shapes/pools.ts";
import { type Detected, type Detector, grouped, problemOf } from "./detected.ts";

export const configurationDetectors: readonly Detector[] = [
  withoutRoom,
  rejected,
  unappliedValues,
  failingNotifications,
  (state) => findingsOf(state).map(ofFinding),
];

const nearlyFullPercent = 90;

const fullPoolsOf = byService(({ allocations }, { key, status }) =>
  status === "pending" ? fullPools(allocations.decision(key)?.trace ?? []) : undefined,
);

function withoutRoom(state: ClusterState): Detected[] {
  const awaited = new Set([...fullPoolsOf(state).values()].flat());
  return poolRows(state).flatMap(({ name: pool, ipv4, ipv6 }) => {
    const subject = { kind: "IPAddressPool", name: pool } as const;
    // A single address is meant for one Service.
    const percent = Math.max(0, ...[ipv4, ipv6].filter(({ total }) => total !== "1").map(percentTaken));
    if (awaited.has(pool) || percent >= 100) return problemOf("pool.full", subject, { pool });
    const used = Math.floor(percent);
    return percent >= nearlyFullPercent ? problemOf("pool.nearly-full", subject, { pool, used }) : [];
  });
}

function rejected(state: ClusterState): Detected[] {
  return grouped(issuesOf(state), ({ kind, name }) => `${kind} ${name}`).map((all) => {
    const [{ kind, name }] = all;
    const text = all.map(({ message }) => message).join("; ");
    return { code: "config.rejected", subject: { kind: kind as SubjectKind, name }, text };
  });
}

function failingNotifications(state: ClusterState): Detected[] {
  const { failure: text } = state.latest("notifications") ?? {};
  const problem = problemOf("notifications.failing", { kind: "Cluster", name: "notifications" });
  return text === undefined ? [] : [{ ...problem, text }];
}

function unappliedValues(state: ClusterState): Detected[] {
  const { refusal, keptEdits = [] } = state.latest("helmValues") ?? {};
  const refused = problemOf("chart.not-applied", { kind: "Cluster", name: "Helm values" });
  return [
    ...(refusal === undefined ? [] : [{ ...refused, text: refusal }]),
    ...keptEdits.map(({ kind, name, text }) => ({
      ...problemOf("chart.edit-kept", { kind: kind as SubjectKind, name }),
      text,
    })),
  ];
}

export function ofFinding({ kind, name, why }: ConfigFinding): Detected {
  const causes = why.code === "lint.no-peer" ? [{ kind: "BGPPeer", name: "" } as const] : undefined;
  return { code: why.code as ProblemCode, subject: { kind: kind as SubjectKind, name }, why, causes };
}
