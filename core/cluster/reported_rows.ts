/*
 * Indexes one speaker's report by address and by Service, and finds which of them each new report changes. A "proof" is the API's
 * name for a result of the delivery check, which tests whether traffic for an address reaches a Pod.
 */

import { isEqual } from "#core/equal/mod.ts";
import { type Reason, type ReasonCode, reason, withCause } from "#core/reason/mod.ts";
import type { AddressRecord } from "./shapes/address_record.ts";
import type { AddressProof } from "./shapes/proofs.ts";
import type { SpeakerState } from "./shapes/speaker_state.ts";
import { significantFieldsOfCheck } from "./significant_fields.ts";

type Announcement = SpeakerState["announcements"][number];
type Session = SpeakerState["sessions"][number];
type Route = SpeakerState["routes"][number];

/** A node that should announce a Service but does not, or not to this peer. */
export interface Missing {
  node: string;
  protocol: "layer2" | "bgp";
  peer?: string;
  why: Reason;
}

/** The addresses and Services that a report has changed. */
export interface ReportedChanges {
  readonly addresses: Set<string>;
  readonly services: Set<string>;
}

const none: readonly never[] = [];

/** The rows of one speaker's current report. Storing a new report takes time only for the rows that differ. */
export class ReportedRows {
  readonly layer2 = new Map<string, Announcement>();
  /** For each Service, the number of its routes that were sent to a router. */
  readonly routed = new Map<string, number>();
  missing: ReadonlyMap<string, readonly Missing[]> = new Map();
  /** The check results in which a router drops the traffic for the address. */
  readonly dropped = new Set<AddressProof>();
  /** The check results by Service. Most Services have one, which needs no list. */
  readonly #proofs = new Map<string, AddressProof | AddressProof[]>();
  #report: SpeakerState | undefined;
  #down: readonly Missing[] = none;

  get isRecordOnly(): boolean {
    return this.#report?.recordOnly === true;
  }

  /** The Service's check results, or undefined if the speaker reports none at all. */
  proofsOf(service: string): readonly AddressProof[] | undefined {
    return this.#report?.proofs && this.#listed(service);
  }

  set(after: SpeakerState | undefined): ReportedChanges {
    const before = this.#report;
    const changes: ReportedChanges = { addresses: new Set(), services: new Set() };
    this.#report = after;
    this.#setAnnouncements(difference(before?.announcements, after?.announcements), changes);
    this.#setProofs(difference(before?.proofs, after?.proofs), changes);
    this.#setRoutes(before, after, changes);
    return changes;
  }

  #setAnnouncements({ gone, added }: Difference<Announcement>, { addresses }: ReportedChanges): void {
    const byAddress = (rows: readonly Announcement[]) => new Map(rows.map((row) => [row.address, row]));
    addChangedKeys(addresses, byAddress(gone), byAddress(added), isSameAnnouncement);
    for (const { address } of gone) this.layer2.delete(address);
    for (const row of added) this.layer2.set(row.address, row);
  }

  #setProofs({ gone, added }: Difference<AddressProof>, { services }: ReportedChanges): void {
    const before = Map.groupBy(gone, ({ service }) => service);
    const after = Map.groupBy(added, ({ service }) => service);
    addChangedKeys(services, before, after, (a, b) =>
      isEqual(a.map(significantFieldsOfCheck), b.map(significantFieldsOfCheck)),
    );
    for (const service of new Set(before.keys()).union(after)) {
      const kept = this.#listed(service).filter((proof) => !before.get(service)?.includes(proof));
      const [first, ...others] = [...kept, ...(after.get(service) ?? none)];
      if (first) this.#proofs.set(service, others.length > 0 ? [first, ...others] : first);
      else this.#proofs.delete(service);
    }
    for (const proof of gone) this.dropped.delete(proof);
    for (const proof of added)
      if (proof.routers?.some(({ result }) => result === "drops")) this.dropped.add(proof);
  }

  #listed(service: string): readonly AddressProof[] {
    const found = this.#proofs.get(service) ?? [];
    return Array.isArray(found) ? found : [found];
  }

  /** In a report that is built from status objects, a route also lists the peers whose session is down. */
  #setRoutes(
    before: SpeakerState | undefined,
    after: SpeakerState | undefined,
    { services }: ReportedChanges,
  ): void {
    const wasDown = this.#down;
    const down = after ? sessionsDown(after) : none;
    this.#down = down;
    const { gone, added } = isEqual(wasDown, down)
      ? difference(before?.routes, after?.routes)
      : { gone: before?.routes ?? none, added: after?.routes ?? none };
    const count = (route: Route, sessions: readonly Missing[], step: number): void => {
      if (route.peers.length > 0 && lackedBy(route, sessions).length >= route.peers.length) return;
      for (const service of route.services) {
        const routes = (this.routed.get(service) ?? 0) + step;
        if (routes > 0) this.routed.set(service, routes);
        else this.routed.delete(service);
        if (routes === 0 || routes === step) services.add(service);
      }
    };
    for (const route of added) count(route, down, 1);
    for (const route of gone) count(route, wasDown, -1);
    const records = difference(before?.addresses, after?.addresses);
    const isMissingChanged =
      (wasDown.length + down.length > 0 && gone.length + added.length > 0) ||
      [...records.gone, ...records.added].some((record) => missingOfRecord("", record).length > 0);
    if (!isMissingChanged) return;
    const missing = after ? missingIn(after, down) : new Map();
    addChangedKeys(services, this.missing, missing, isEqual);
    this.missing = missing;
  }
}

type Difference<Row> = Readonly<Record<"gone" | "added", readonly Row[]>>;

/** A report lists its changed rows first. The remaining rows are the same objects as in the previous report, in the same order. */
function difference<Row>(before: readonly Row[] = none, after: readonly Row[] = none): Difference<Row> {
  if (before === after) return { gone: none, added: none };
  const gone: Row[] = [];
  let end = after.length;
  for (let at = before.length - 1; at >= 0; at--) {
    if (before[at] === after[end - 1]) end--;
    else gone.push(before[at] as Row);
  }
  return { gone: gone.reverse(), added: after.slice(0, end) };
}

/** The sessions are sorted by peer, because a Service's problem names the first one and must not depend on the report's order. */
function sessionsDown({ node, sessions }: SpeakerState): Missing[] {
  return sessions
    .filter(({ state }) => state !== "Established")
    .sort((a, b) => (a.peer < b.peer ? -1 : 1))
    .map((session) => ({ node, protocol: "bgp", peer: session.peer, why: whyDown(session) }));
}

function lackedBy({ peers }: Route, down: readonly Missing[]): Missing[] {
  return down.filter(({ peer = "" }) => peers.includes(peer));
}

function missingIn(
  { node, addresses = [], routes }: SpeakerState,
  down: readonly Missing[],
): Map<string, Missing[]> {
  const missing = new Map<string, Missing[]>();
  const add = (services: readonly string[], found: readonly Missing[]): void => {
    for (const service of found.length > 0 ? services : none) missing.getOrInsert(service, []).push(...found);
  };
  for (const record of addresses) add(record.services, missingOfRecord(node, record));
  for (const route of down.length > 0 ? routes : none) add(route.services, lackedBy(route, down));
  return missing;
}

function missingOfRecord(
  node: string,
  { protocol, state, why, missingPeers }: AddressRecord,
): readonly Missing[] {
  if (state === "withdrawn") return none;
  if (state === "probing") return why.code === "state.node-answers" ? [{ node, protocol, why }] : none;
  if (missingPeers?.length) return missingPeers.map((missing) => ({ node, protocol, ...missing }));
  return state === "pending" || state === "blocked" ? [{ node, protocol, why }] : none;
}

type LastError = Pick<NonNullable<Session["lastError"]>, "text" | "why">;

/** The reason to show for a BGP session that is not established. */
export function whyDown({ peer, lastError }: { peer: string; lastError?: LastError }): Reason {
  return lastError
    ? withLastError("bgp.session-failing", { peer }, lastError)
    : reason("bgp.session-down", { peer });
}

/** A reason that quotes a session's last error as `{error}`, with its cause for other languages. */
export function withLastError(code: ReasonCode, params: Reason["params"], { text, why }: LastError): Reason {
  return why ? withCause(code, { ...params, error: text }, why) : reason(code, { ...params, error: text });
}

/** Compares two announcements without their counters. */
function isSameAnnouncement(a: Announcement, b: Announcement): boolean {
  const isSameOutput = a.interfaces.length > 0 === b.interfaces.length > 0;
  return (
    isSameOutput &&
    a.since === b.since &&
    a.phase === b.phase &&
    a.yieldingTo === b.yieldingTo &&
    a.standsInFor === b.standsInFor
  );
}

/** Adds to `changed` each key that only one of the maps has, or whose values differ. */
export function addChangedKeys<Value>(
  changed: Set<string>,
  before: ReadonlyMap<string, Value>,
  after: ReadonlyMap<string, Value>,
  isSame: (a: Value, b: Value) => boolean,
): void {
  for (const key of before.keys()) if (!after.has(key)) changed.add(key);
  for (const [key, value] of after)
    if (!before.has(key) || !isSame(before.get(key) as Value, value)) changed.add(key);
}
