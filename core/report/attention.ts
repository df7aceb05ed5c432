import {
  type ClusterState,
  type ComponentName,
  cachedByRevision,
  compareNames,
  effectOfMissingRight,
  graceMs,
  type MissingRight,
} from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { whyUnannounced } from "./announcements.ts";
import { whyRulesFail } from "./connections.ts";
import { failingNodes, podNetworkFault, servicesFailingAlone, unansweredServices } from "./delivery.ts";
import { whyConflict } from "./expected.ts";
import { findingsOf, issuesOf } from "./findings.ts";
import { fullPools, poolRefusals } from "./pool_refusals.ts";
import { poolRows } from "./pools.ts";
import { importProblems } from "./routing.ts";
import type { AttentionItem, Problem } from "./shapes/overview.ts";
import type { PoolCounts, PoolSummary } from "./shapes/pools.ts";
import {
  deadNodes,
  membership,
  namedNodes,
  nodesWithReadyPod,
  sessionRows,
  silentSpeakers,
} from "./speakers.ts";
import { troubles } from "./troubles.ts";

/** One sign of a fault. `href` is left out where the subject is a Service. With `count`, its source has folded it already. */
export type Sign = Omit<AttentionItem, "count" | "href"> & { href?: string; count?: number };

/** More lines than this of one kind and reason become one line with a count. */
const foldAbove = 5;
const nearlyFullPercent = 90;
const ranks: Record<AttentionItem["severity"], number> = { critical: 0, warning: 1, info: 2 };

export const signs: (state: ClusterState) => readonly Sign[] = cachedByRevision((state) =>
  sources.flatMap((source) => source(state)),
);

/** Every sign of a fault, most harmful first. Many similar lines become one. `problems.ts` groups them by cause. */
export function attention(state: ClusterState): AttentionItem[] {
  const groups = [...Map.groupBy(signs(state), ({ kind }) => kind).values()]
    .flatMap((all) => [...Map.groupBy(all, ({ why }) => why?.code).values()])
    .flatMap((all) => [...Map.groupBy(all, ({ severity }) => severity).values()]);
  return groups
    .flatMap((group) =>
      group.length <= foldAbove
        ? group.map((problem) => itemOf(state, problem, problem.count ?? 1))
        : group.slice(0, 1).map((first) => itemOf(state, first, group.length)),
    )
    .sort(bySeverity);
}

export function bySeverity(a: Pick<Sign, "severity">, b: Pick<Sign, "severity">): number {
  return ranks[a.severity] - ranks[b.severity];
}

/** Only for lines that are shown: ten thousand Services may be waiting. */
export function itemOf<One extends Omit<Sign, "kind"> & Pick<Problem, "kind">>(
  { book }: ClusterState,
  problem: One,
  count: number,
): One & Pick<AttentionItem, "count" | "href"> {
  const {
    kind,
    subject,
    why,
    href = `/services/${subject.split("/").map(encodeURIComponent).join("/")}`,
  } = problem;
  const refusals =
    why?.code === "pool.all-failed" ? poolRefusals(book.decision(subject)?.trace ?? []) : undefined;
  return { ...problem, count, refusals, href: count > 1 ? (foldedHref[kind] ?? href) : href };
}

const foldedHref: Partial<Record<Problem["kind"], string>> = {
  "service-partial": "/services?state=partial",
  "session-down": "/bgp",
  "service-pending": "/services?state=pending",
  "no-announcer": "/services?state=unannounced",
  "address-conflict": "/layer2",
  "ring-blocked": "/speakers",
  nftables: "/speakers",
  "node-not-delivering": "/speakers",
  "pool-full": "/pools",
  "pool-nearly-full": "/pools",
  "pool-unadvertised": "/pools",
  "config-lint": "/configuration",
};

/** Problems of one severity stay in this order. */
const sources: readonly ((state: ClusterState) => Sign[])[] = [
  controllerProblems,
  missingRights,
  speakerProblems,
  deliveryProblems,
  conflicts,
  unannounced,
  sessionsDown,
  failingRules,
  withoutGracefulRestart,
  routesNotInstalled,
  poolProblems,
  waitingServices,
  configurationProblems,
];

function controllerProblems({ contact: { cachedSince: since, problem: text }, book }: ClusterState): Sign[] {
  const found: Sign[] = [];
  const severity = "critical";
  if (since !== undefined)
    found.push({ severity, kind: "api-away", subject: "Kubernetes API", href: "/", since, text });
  if (book.isHolding) {
    const why = reason("pool.all-vanished");
    found.push({ severity, kind: "pools-vanished", subject: "IPAddressPool", href: "/pools", why });
  }
  return found;
}

/** One line for each right, also if many speakers lack it. */
function missingRights({ contact, speakers }: ClusterState): Sign[] {
  const line = (part: ComponentName, who: string, { verb, resource, since }: MissingRight): Sign => {
    const { why: code, severity } = effectOfMissingRight(part, verb, resource);
    const why = reason(code, { part: who, verb, resource });
    const href = part === "controller" ? "/" : "/speakers";
    return { severity, kind: "forbidden", subject: `${verb} ${resource}`, why, href, since };
  };
  const reported = speakers.announcers
    .states()
    .flatMap(({ node, denials = [] }) => denials.map((denial) => ({ ...denial, node })))
    .sort((a, b) => a.since - b.since);
  return [
    ...contact.denials.map((denial) => line("controller", "controller", denial)),
    ...[...Map.groupBy(reported, ({ verb, resource }) => `${verb} ${resource}`).values()].flatMap((all) =>
      all
        .slice(0, 1)
        .map((first) => line("speaker", `speaker ${namedNodes(all.map(({ node }) => node))}`, first)),
    ),
  ];
}

function speakerProblems(state: ClusterState): Sign[] {
  const dead = deadNodes(state);
  const ready = nodesWithReadyPod(state);
  return [
    ...silentSpeakers(state).map(({ node: subject, problem: text, at: since }): Sign => {
      const hint = ready.has(subject) ? reason("speaker.ready-but-silent") : undefined;
      const why = dead.has(subject) ? reason("node.down", { node: subject }) : hint;
      return { severity: "critical", kind: "speaker-silent", subject, why, text, href: "/speakers", since };
    }),
    ...membership(state).ringBlocked.map(({ node, port }): Sign => {
      const [why, href] = [reason("ring.blocked", { node, port }), `/speakers/${encodeURIComponent(node)}`];
      return { severity: "warning", kind: "ring-blocked", subject: node, why, href };
    }),
  ];
}

function deliveryProblems(state: ClusterState): Sign[] {
  const podNetwork = podNetworkFault(state);
  const kind = "service-not-delivered";
  const alone = servicesFailingAlone(state)
    .filter(({ service }) => !podNetwork?.services.has(service))
    .map(({ service: subject, why }): Sign => ({ severity: "warning", kind, subject, why }));
  if (podNetwork)
    alone.unshift({
      severity: "critical",
      kind,
      subject: "Pod network",
      why: podNetwork.why,
      href: "/speakers",
    });
  return [
    ...failingNodes(state).map(({ node: subject, why, since }): Sign => {
      const href = `/speakers/${encodeURIComponent(subject)}`;
      return { severity: "critical", kind: "node-not-delivering", subject, why, href, since };
    }),
    ...unansweredServices(state).map(({ service: subject, why }): Sign => {
      return { severity: "warning", kind: "service-unanswered", subject, why };
    }),
    ...alone,
  ];
}

/** Addresses that several nodes answer for, and those that another host uses. */
function conflicts(state: ClusterState): Sign[] {
  const { announcers } = state.speakers;
  const line = (address: string, why: Reason, since: number): Sign => {
    const href = `/layer2?search=${encodeURIComponent(address)}`;
    return { severity: "critical", kind: "address-conflict", subject: address, why, href, since };
  };
  return [
    ...[...state.contested]
      .filter(([, since]) => state.hasLasted(since, graceMs.twoAnnouncers))
      .map(([address, since]) => {
        const nodes = announcers.answeringFor(address).sort(compareNames).join(", ");
        return line(address, reason("conflict.two-nodes", { nodes }), since);
      }),
    ...announcers
      .conflicts()
      .map((conflict) => line(conflict.address, whyConflict(conflict), conflict.since)),
  ];
}

/** Ten thousand Services may have the same cause, so only those that are shown become problems. */
function unannounced(state: ClusterState): Sign[] {
  const all = troubles(state).filter((trouble) => trouble.state === "unannounced");
  const byCause = Map.groupBy(all, ({ why }) => why?.code);
  return [...byCause].flatMap(([code, found]) => {
    const total = found.reduce((sum, { services }) => sum + services.length, 0);
    const first = found.flatMap(({ services }) => services.slice(0, foldAbove));
    // Without endpoints there is nothing to deliver to: a problem of the workload, not of the network.
    const severity = code === "announce.no-endpoints" ? "warning" : "critical";
    const [shown, count] = total > foldAbove ? [first.slice(0, 1), total] : [first, 1];
    return shown.map(({ key: subject, since }) => {
      return { severity, kind: "no-announcer", subject, why: whyUnannounced(state, subject), since, count };
    });
  });
}

function sessionsDown(state: ClusterState): Sign[] {
  return sessionRows(state)
    .filter((session) => session.state !== "Established")
    .map((session) => ({
      severity: "critical",
      kind: "session-down",
      subject: `${session.node} – ${session.peer}`,
      text: session.lastError ? `${session.state}: ${session.lastError.text}` : session.state,
      href: "/bgp",
      since: session.downSince ?? session.since,
    }));
}

function failingRules({ speakers }: ClusterState): Sign[] {
  return speakers.announcers.states().flatMap((report): Sign[] => {
    const [why, href] = [whyRulesFail(report), `/speakers/${encodeURIComponent(report.node)}`];
    return why ? [{ severity: "warning", kind: "nftables", subject: report.node, why, href }] : [];
  });
}

/** One line for each BGPPeer. */
function withoutGracefulRestart({ speakers }: ClusterState): Sign[] {
  const lacking = speakers.announcers
    .states()
    .flatMap(({ node, sessions }) =>
      sessions.flatMap(({ peer, lacksGracefulRestart }) => (lacksGracefulRestart ? { node, peer } : [])),
    );
  return Array.from(
    Map.groupBy(lacking, ({ peer }) => peer),
    ([peer, all]) => {
      const why = reason("bgp.no-graceful-restart", { peer, nodes: namedNodes(all.map(({ node }) => node)) });
      return { severity: "warning", kind: "no-graceful-restart", subject: peer, why, href: "/bgp" };
    },
  );
}

function routesNotInstalled(state: ClusterState): Sign[] {
  return importProblems(state).map(({ peer, why, nodes }) => {
    const [subject, href] = [`${peer} (${namedNodes(nodes)})`, `/bgp/${encodeURIComponent(peer)}`];
    return { severity: "warning", kind: "routes-not-installed", subject, why, href };
  });
}

/** The oldest first; `since` is the time of its creation. */
export function waitingServices({ byStatus, book }: ClusterState): (Sign & { since: number })[] {
  return [...byStatus.pending]
    .map(({ key: subject }) => {
      const [why, since] = [book.decision(subject)?.pending, book.view(subject)?.creationTimestampMs ?? 0];
      return { severity: "warning", kind: "service-pending", subject, why, since } as const;
    })
    .sort((a, b) => a.since - b.since);
}

function poolProblems(state: ClusterState): Sign[] {
  const waiting = new Map<string, number>();
  for (const { key } of state.byStatus.pending)
    for (const pool of fullPools(state.book.decision(key)?.trace ?? []))
      waiting.set(pool, (waiting.get(pool) ?? 0) + 1);
  return poolRows(state).flatMap((pool) => problemsOfPool(pool, waiting.get(pool.name)));
}

function problemsOfPool(pool: PoolSummary, waiting: number | undefined): Sign[] {
  const about = { subject: pool.name, href: `/pools/${encodeURIComponent(pool.name)}` };
  const found: Sign[] = [];
  if (pool.l2Advertisements.length + pool.bgpAdvertisements.length === 0)
    found.push({
      ...about,
      severity: pool.serviceCount > 0 ? "critical" : "warning",
      kind: "pool-unadvertised",
    });
  const percent = Math.max(takenPercent(pool.ipv4), takenPercent(pool.ipv6));
  if (waiting || percent >= 100)
    found.push({ ...about, severity: waiting ? "critical" : "warning", kind: "pool-full", waiting });
  else if (percent >= nearlyFullPercent)
    found.push({ ...about, severity: "warning", kind: "pool-nearly-full", text: `${Math.floor(percent)} %` });
  return found;
}

/** Addresses that no new Service can get: held, reserved or cooling down. */
function takenPercent({ total, used, reserved = 0, cooling = 0 }: PoolCounts): number {
  return total === "0" ? 0 : ((used + reserved + cooling) / Number(total)) * 100;
}

function configurationProblems(state: ClusterState): Sign[] {
  const href = "/configuration";
  const rejected = issuesOf(state).map(({ kind, name, message: text }): Sign => {
    return { severity: "warning", kind: "config-rejected", subject: `${kind} ${name}`, text, href };
  });
  // A pool without an advertisement has its own line.
  const found = findingsOf(state)
    .filter(({ why }) => why.code !== "lint.pool-unadvertised")
    .map(({ severity, kind, name, why }): Sign => {
      const about = kind === "Service" ? { subject: name } : { subject: `${kind} ${name}`, href };
      return { ...about, severity, kind: "config-lint", why };
    });
  return [...rejected, ...found];
}
