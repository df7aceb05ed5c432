/** The warnings that the admission webhook returns with an accepted write, and that kubectl prints. */

import { poolAnnotations, poolAround, type Resource } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import { causeIn, type Reason, reasonText } from "#core/reason/mod.ts";
import { type Effects, grouped, type Prediction } from "#core/report/mod.ts";

/** How many names one warning lists; the others are counted. */
const namesMax = 5;

/** Warns of fields that have no effect, or a different one than expected. */
export function fieldWarnings({ kind, spec }: Resource, namespace: string): string[] {
  if (kind !== "BGPPeer" || typeof spec !== "object" || spec === null) return [];
  const { disableMP, passwordSecret } = spec as { disableMP?: unknown; passwordSecret?: unknown };
  const warnings: string[] = [];
  if (disableMP === true) {
    warnings.push(
      "spec.disableMP: it is deprecated and has no effect; IPv4 and IPv6 routes are sent as the session's families allow",
    );
  }
  const elsewhere = (passwordSecret as { namespace?: unknown } | null | undefined)?.namespace;
  if (typeof elsewhere === "string" && elsewhere !== "" && elsewhere !== namespace) {
    warnings.push(
      `spec.passwordSecret.namespace: it has no effect; the Secret is looked up in namespace "${namespace}"`,
    );
  }
  return warnings;
}

/** Warns of what the write takes away: addresses, announcements and BGP sessions. `pool` is set if the write is to a pool. */
export function effectWarnings(prediction: Prediction, pool: string | undefined): string[] {
  const effects = prediction.effects(Number.POSITIVE_INFINITY);
  const { addresses, announcers, unreachable, sessions, isPartial } = effects;
  const lost = announcers.filter(({ after }) => after.length === 0);
  const named = new Set(
    [...lost, ...addresses.filter(({ after }) => after.length === 0)].map(({ service }) => service),
  );
  const unreached = unreachable.filter(({ service }) => !named.has(service));
  return [
    ...(pool === undefined ? [] : addressWarnings(prediction, pool, effects)),
    ...byReason("no node will announce", lost, { isPartial }),
    ...byReason("clients will not reach", unreached, { isPartial }),
    ...sessions.flatMap(({ peer, nodes, before, after, why: cause }) =>
      before === "up" && cause
        ? `BGP sessions with ${peer} that ${after === "down" ? "end" : "may end"} (${nodes.length}): ${listed(nodes)}; ${reasonText(cause)}`
        : [],
    ),
  ];
}

/**
 * Whether a warning of {@link effectWarnings} only sums up a prediction's effects. It goes by the first words, because the webhook
 * predicts at another moment than its caller and may stop early, so that the names and counts can differ.
 */
export function isEffectSummary(warning: string): boolean {
  return /^(Services that |BGP sessions with |The result may differ: )/.test(warning);
}

interface Affected {
  readonly service: string;
  /** The addresses that the Service loses. */
  readonly leaving?: readonly string[];
  readonly why?: Reason;
}

/** One warning for each kind of reason. If its values differ between the Services, the warning says whose reason it quotes. */
function byReason(
  fate: string,
  all: readonly Affected[],
  { isPartial }: { isPartial?: boolean } = {},
): string[] {
  const kindOf = ({ why }: Affected): string => `${why?.code} ${why && causeIn(why)?.code}`;
  return grouped(all, kindOf).map((alike) => {
    const [{ service, why }] = alike;
    const names = alike.map(({ service, leaving }) =>
      leaving ? `${service} (${leaving.join(", ")})` : service,
    );
    const head = `Services that ${fate} (${isPartial ? "at least " : ""}${alike.length}): ${listed(names)}`;
    if (!why) return head;
    const isCommon = alike.every((other) => isEqual(other.why, why));
    return `${head}; ${isCommon ? "" : `for ${service}, `}${reasonText(why)}`;
  });
}

function addressWarnings(prediction: Prediction, pool: string, { addresses, unknown }: Effects): string[] {
  const losing = addresses
    .map((each) => ({ ...each, leaving: each.before.filter((address) => !each.after.includes(address)) }))
    .filter(({ leaving }) => leaving.length > 0);
  const {
    waiting = [],
    reduced = [],
    moved = [],
  } = Object.groupBy(losing, ({ before, after }) => {
    if (after.length === 0) return "waiting";
    return after.length < before.length ? "reduced" : "moved";
  });
  const doubts = unknown.filter(({ code }) => code === "predict.from-network");
  return [
    ...byReason("will be left without an address", waiting),
    ...byReason("will have fewer addresses", reduced),
    ...byReason("will get another address", moved),
    ...(losing.length > 0 ? doubts.map((why) => `The result may differ: ${reasonText(why)}`) : []),
    ...keepingAdvice(prediction, pool, losing),
    ...keptAddresses(prediction, pool),
  ];
}

const keep = `${poolAnnotations.onRemoval.name}: keep`;

/** The annotation keeps only addresses that are then in no pool, and a DHCP pool cannot have it. */
function keepingAdvice({ before, after }: Prediction, pool: string, losing: readonly Affected[]): string[] {
  const isRemoved = (address: string): boolean =>
    poolAround(before.config.pools, address)?.name === pool && !poolAround(after.config.pools, address);
  const isLeased = [before, after].some(({ allocations }) => allocations.allocator.pool(pool)?.dhcp);
  const wouldHelp = !isLeased && losing.some(({ leaving }) => leaving?.some(isRemoved));
  return wouldHelp ? [`With ${keep} on the pool, Services would keep the addresses that leave it`] : [];
}

function keptAddresses({ before, after }: Prediction, pool: string): string[] {
  const wasKept = new Set(
    before.allocations.allocator
      .heldIn(pool)
      .flatMap(({ address, kept }) => (kept ? formatAddress(address) : [])),
  );
  const keeping = after.allocations.allocator.heldIn(pool).flatMap(({ address, services, kept }) => {
    const text = formatAddress(address);
    return kept === "outside" && !wasKept.has(text) ? services.map((service) => `${service} (${text})`) : [];
  });
  return keeping.length > 0
    ? [
        `Services whose address leaves the pool (${keeping.length}): ${listed(keeping)}; they keep it, by ${keep}`,
      ]
    : [];
}

function listed(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : "";
  return `${names.toSorted().slice(0, namesMax).join(", ")}${more}`;
}
