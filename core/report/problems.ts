/*
 * One problem for each cause. `attention.ts` finds every sign of a fault; one wrong AS number gives a sign for each session
 * and each Service. Here a sign that can explain others names its causes, such as `peer tor`, and the Services with one of
 * these causes become its effect. Services that nothing explains are a problem of their own.
 */
import { routerAsIn } from "#core/bgp/fsm/mod.ts";
import { type BgpSessionRow, type ClusterState, compareNames, isEqual } from "#core/cluster/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { whyUnannounced } from "./announcements.ts";
import { bySeverity, itemOf, type Sign, signs } from "./attention.ts";
import { remedyFor } from "./remedies.ts";
import type { Problem } from "./shapes/overview.ts";
import { sessionRows } from "./speakers.ts";
import { type Trouble, troubles } from "./troubles.ts";

interface Cause {
  readonly sign: Omit<Sign, "kind"> & Pick<Problem, "kind" | "nodes">;
  readonly troubles: Trouble[];
}

/** More problems than this of one kind and reason become one, with a count. */
const foldAbove = 3;
const namedMax = 3;
/** These signs are found again here, by their cause. */
const regrouped: ReadonlySet<Sign["kind"]> = new Set(["session-down", "no-announcer", "service-pending"]);

/** Most harmful first. */
export function problems(state: ClusterState): Problem[] {
  const causes: Cause[] = [];
  const byName = new Map<string, Cause>();
  for (const sign of [...signs(state).filter(({ kind }) => !regrouped.has(kind)), ...peersDown(state)]) {
    const [own, ...others] = namesOf(state, sign);
    if (own !== undefined && byName.has(own)) continue;
    const cause = { sign, troubles: [] };
    causes.push(cause);
    for (const name of [own, ...others]) if (name && !byName.has(name)) byName.set(name, cause);
  }
  const unexplained = troubles(state).filter((trouble) => {
    const cause = byName.get(causeOf(trouble));
    cause?.troubles.push(trouble);
    return !cause;
  });
  const alike = Map.groupBy(causes, ({ sign }) => `${sign.severity} ${sign.kind} ${sign.why?.code}`);
  const ofServices = Map.groupBy(unexplained, ({ state: kind, why }) => `${kind} ${why?.code}`);
  return [
    ...[...alike.values()].flatMap((group) => (group.length > foldAbove ? joined(group) : group)),
    ...[...ofServices.values()].flatMap((group) => serviceCauses(state, group)),
  ]
    .map((cause) => problemOf(state, cause))
    .sort((a, b) => bySeverity(a, b) || harmOf(b) - harmOf(a));
}

/** What the sign can explain. A second sign with the same first name adds nothing. */
function namesOf({ config }: ClusterState, { kind, subject, why }: Cause["sign"]): (string | undefined)[] {
  const [objectKind, name = ""] = subject.split(" ");
  switch (kind) {
    case "speaker-silent":
    case "node-not-delivering":
      return [`node ${subject}`];
    case "session-down":
      return [`peer ${subject}`];
    case "address-conflict":
      return [`address ${subject}`];
    case "service-unanswered":
      return [undefined, `unanswered ${why?.params.address}`];
    case "pool-unadvertised":
    case "pool-full":
      return [`${kind} ${subject}`];
    case "pools-vanished":
      return ["no IPAddressPool"];
    case "config-rejected":
      return [subject, `no ${objectKind}`];
    case "config-lint": {
      const code = why?.code;
      if (code === "lint.nodes-excluded" || code === "lint.interface-missing")
        return [undefined, `pool ${name}`];
      if (code !== "lint.no-node" && code !== "lint.peer-missing") return [undefined, `${code} ${name}`];
      if (objectKind === "BGPPeer") return [undefined, "no BGPPeer"];
      const all = objectKind === "L2Advertisement" ? config.l2Advertisements : config.bgpAdvertisements;
      const pools = all.find((advertisement) => advertisement.name === name)?.pools ?? [];
      return [undefined, ...Array.from(pools, (pool) => `pool ${pool}`)];
    }
    default:
      return [];
  }
}

function causeOf({ state, why, pool, culprit }: Trouble): string {
  if (state === "pending" && pool !== undefined) return `pool-full ${pool}`;
  switch (why?.code) {
    case "bgp.session-down":
    case "bgp.session-failing":
      return `peer ${culprit}`;
    case "conflict.probe":
    case "conflict.owned":
      return `address ${culprit}`;
    case "delivery.unanswered":
    case "delivery.address-blocked":
      return `unanswered ${culprit}`;
    case "announce.speaker-absent":
      return `node ${culprit}`;
    case "announce.no-advertisement":
      return `pool-unadvertised ${pool}`;
    case "pool.unknown":
    case "pool.held":
      return `IPAddressPool ${culprit}`;
    case "pool.none":
    case "pool.all-vanished":
      return "no IPAddressPool";
    case "state.no-peer":
      return "no BGPPeer";
    case "announce.no-candidate":
    case "announce.node-excluded":
    case "announce.node-not-selected":
    case "state.no-such-interface":
      return `pool ${pool}`;
    default:
      return `${why?.code} ${pool}`;
  }
}

/** One sign for each BGPPeer. The sessions of a speaker that does not answer are down for that reason. */
function peersDown(state: ClusterState): Cause["sign"][] {
  const down = sessionRows(state).filter(
    ({ node, state: phase }) => phase !== "Established" && state.speakers.announcers.stateOf(node),
  );
  return Array.from(
    Map.groupBy(down, ({ peer }) => peer),
    ([peer, sessions]) => {
      const telling =
        sessions.find(({ lastError }) => routerAsIn(lastError?.text) !== undefined) ??
        sessions.find(({ lastError }) => lastError) ??
        (sessions[0] as BgpSessionRow);
      const { address, lastError, peerASN: asked } = telling;
      const actual = routerAsIn(lastError?.text);
      const why = actual && asked ? reason("bgp.other-as", { address, actual, peer, asked }) : undefined;
      return {
        ...{ severity: "critical", kind: "session-down", subject: peer, why },
        text: why ? undefined : (lastError?.text ?? telling.state),
        href: `/bgp/${encodeURIComponent(peer)}`,
        since: Math.min(...sessions.map(({ downSince, since }) => downSince ?? since)),
        nodes: sessions.map(({ node }) => node),
      };
    },
  );
}

function joined(group: readonly Cause[]): Cause[] {
  const all = group.flatMap((cause) => cause.troubles);
  return group.slice(0, 1).map(({ sign }) => ({ sign: { ...sign, count: group.length }, troubles: all }));
}

const serviceKinds = {
  unannounced: "no-announcer",
  unreachable: "service-unanswered",
  partial: "service-partial",
  pending: "service-pending",
} as const;

/** Services with the same kind of reason. A few are one problem only if the whole reason is the same. */
function serviceCauses(state: ClusterState, group: readonly Trouble[]): Cause[] {
  const whole = group.map((trouble) => causeIn(state, trouble));
  if (countOf(group) > foldAbove) return joined(whole).map((cause) => counted(cause));
  const single = group.flatMap((trouble) =>
    trouble.services.map((record) => causeIn(state, { ...trouble, services: [record] })),
  );
  const isOneCause = single.every(({ sign }) => isEqual(sign.why, single[0]?.sign.why));
  return isOneCause ? joined(single) : single;
}

function causeIn(state: ClusterState, trouble: Trouble): Cause {
  const { key: subject = "", since } = trouble.services[0] ?? {};
  const { book } = state;
  const isWaiting = trouble.state === "pending";
  const unannounced = trouble.state === "unannounced" ? whyUnannounced(state, subject) : undefined;
  const why = isWaiting ? book.decision(subject)?.pending : (unannounced ?? trouble.why);
  // Without endpoints there is nothing to deliver to: a problem of the workload, not of the network.
  const isCritical = unannounced !== undefined && unannounced.code !== "announce.no-endpoints";
  return {
    sign: {
      ...{ severity: isCritical ? "critical" : "warning", kind: serviceKinds[trouble.state], subject, why },
      since: isWaiting ? book.view(subject)?.creationTimestampMs : since,
    },
    troubles: [trouble],
  };
}

function counted(cause: Cause): Cause {
  return { ...cause, sign: { ...cause.sign, count: countOf(cause.troubles) } };
}

function countOf(all: readonly Trouble[], ...states: Trouble["state"][]): number {
  return all
    .filter(({ state }) => states.length === 0 || states.includes(state))
    .reduce((sum, { services }) => sum + services.length, 0);
}

function problemOf(state: ClusterState, { sign, troubles: all }: Cause): Problem {
  const item = itemOf(state, sign, sign.count ?? 1);
  const effect = {
    down: countOf(all, "unannounced", "unreachable"),
    partial: countOf(all, "partial"),
    waiting: countOf(all, "pending"),
    services: all
      .slice(0, namedMax)
      .flatMap(({ services }) => services.slice(0, namedMax).map(({ key }) => key))
      .slice(0, namedMax)
      .sort(compareNames),
  };
  const isOutage = sign.kind === "config-lint" && effect.down > 0;
  return {
    ...item,
    severity: isOutage ? "critical" : item.severity,
    effect: all.length > 0 ? effect : undefined,
    remedy: item.count === 1 ? remedyFor(state, item) : undefined,
  };
}

function harmOf({ effect }: Problem): number {
  return effect ? effect.down + effect.waiting : 0;
}
