/*
 * Converts the delivery check's targets (core/delivery/target.ts) into what the speaker reports to the controller: one check
 * result for each announced address, which the API calls a proof, and the lists of addresses with a problem.
 */
import type { AddressProof, SpeakerState } from "#core/cluster/mod.ts";
import {
  type CheckRow,
  inTurns,
  isAsked,
  isIpv6,
  isPassing,
  namespaceOf,
  unknownsMax,
} from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Moment } from "#core/time/mod.ts";

/** Controllers accept no longer lists. */
const listedMax = 1_024;

/** What a reported result depends on besides the targets. */
export interface ProofContext {
  /** The result that was last reported for the address. */
  readonly before: AddressProof | undefined;
  /** The address is in one of this node's subnets. */
  readonly isOnLink: boolean;
  /** The value of the Service's annotation `metallb.io/probe`. */
  readonly request: string | undefined;
  readonly now: Moment;
}

/**
 * Combines all targets of an address that this node announces into one result. While they are in doubt, the last result
 * stays.
 */
export function proofOf(
  rows: readonly CheckRow[],
  { before, isOnLink, request, now }: ProofContext,
): AddressProof | undefined {
  const own = rows.find(({ path }) => path === "node");
  if (!own || isInDoubt(own) || (!before && isAsked(own))) return before;
  const { service, address, last } = own;
  const link = rows.find(({ path }) => path === "link");
  const isResolved = (link && isPassing(link)) || undefined;
  const result =
    link && !isResolved && link.state !== "new" && link.state !== "unproven" ? "no-arp" : resultOf(own);
  const others = rows.filter(({ path }) => path === "router");
  const isWaiting =
    result === "answers" && others.some((row) => isInDoubt(row) || row.last?.why === "no-endpoint");
  if (isWaiting && !others.some(isPassing) && (before || !isOnLink)) return before;
  const all = others.flatMap((row) =>
    row.peer === undefined || row.last?.why === "no-sender"
      ? []
      : { peer: row.peer, result: routerResultOf(row) },
  );
  const routers = all.length > 0 ? all : undefined;
  const isServed =
    request !== undefined && request !== before?.probe?.request && !isWaiting && !rows.some(isAsked);
  const isSame = before?.result === result && isEqual(before.routers, routers);
  return {
    ...{
      service,
      address,
      result,
      port: last?.port,
      by:
        (own.state !== "answers" && result === before?.result && before.by) || last?.by || last?.failure?.by,
      isOnLink,
      isResolved,
      routers,
    },
    since: isSame ? before.since : now.wallMs,
    after: isSame ? before.after : before?.at,
    at: Math.round(now.wallMs - (now.steadyMs - own.triedAt)),
    probe: isServed ? { request, at: now.wallMs } : request === undefined ? undefined : before?.probe,
  };
}

function isInDoubt({ state, path, unknowns }: CheckRow): boolean {
  return (
    unknowns < unknownsMax && (unknowns > 0 || state === "new" || (state === "stopping" && path !== "node"))
  );
}

function resultOf(row: CheckRow): AddressProof["result"] {
  if (row.unknowns >= unknownsMax) return "no-sender";
  // An eBPF proxy does not translate a node's own SYNs.
  if (row.last?.isOwn && row.state === "unproven" && !row.last.refusal) return "no-sender";
  if (!isPassing(row)) return row.last?.why ?? row.last?.refusal ?? "silent";
  if (row.lostPercent !== undefined) return "partly";
  if (row.last?.isOwn) return "own";
  return row.last?.usesNodePort ? "node-port" : "answers";
}

function routerResultOf(row: CheckRow): "forwards" | "drops" | "unknown" {
  if (isPassing(row) && row.unknowns < unknownsMax) return "forwards";
  return row.state === "down" ? "drops" : "unknown";
}

type Lists = Required<
  Omit<NonNullable<SpeakerState["delivery"]>, "failure" | "failingNodes" | "failedServices">
>;

/**
 * Lists the addresses that do not answer, lose some SYNs or have never answered, and the routers that forward nothing for a
 * pool.
 */
export function listsOf(rows: readonly CheckRow[], poolOf: (service: string) => string | undefined): Lists {
  const leading = rows.filter(
    ({ role, path, state }) => role === "leading" && path !== "router" && state !== "answers",
  );
  const listed = (isListed: (row: CheckRow) => boolean): CheckRow[] =>
    inTurns(leading.filter(isListed), ({ service }) => namespaceOf(service)).slice(0, listedMax);
  const named = ({ service, address, last }: CheckRow) => ({ service, address, port: last?.port ?? 0 });
  const routed = rows.filter((row) => row.path === "router" && routerResultOf(row) !== "unknown");
  const pools = Map.groupBy(
    routed.every(isPassing) ? [] : routed,
    (row) => `${row.peer} ${poolOf(row.service)} ${isIpv6(row)}`,
  );
  return {
    unanswered: listed(({ state }) => state === "down" || state === "stuck").map((row) => ({
      ...named(row),
      nodePort: row.last?.nodePort,
      cause: causeOf(row),
    })),
    partly: listed(({ lostPercent }) => lostPercent !== undefined).map((row) => ({
      ...named(row),
      percent: row.lostPercent ?? 0,
      apart: row.last?.loss?.apart[0],
    })),
    unchecked: listed(
      ({ state, last }) => state === "unproven" && last?.port !== undefined && !last.isOwn,
    ).map(named),
    notForwarded: [...pools.values()]
      .flatMap((same) => (same.some(isPassing) ? [] : same.slice(0, 1)))
      .map(({ peer = "", service, address }) => ({ peer, service, address })),
  };
}

function causeOf({ path, state, last }: CheckRow): Lists["unanswered"][number]["cause"] {
  if (path === "link") return "no-arp";
  if (state === "stuck") return "cannot-move";
  return last?.refusal === "closed" ? "refused" : undefined;
}
