/*
 * Collects the problems that memberlist, the gossip protocol among the speakers, has with its peers, such as a wrong key or
 * a blocked port. They are logged, and the API lists them under `memberlist.complaints`.
 */
import type { Endpoint, FaultCode, MemberlistAction, WireFault } from "#core/membership/memberlist/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import type { Moment, SteadyMs, WallMs } from "#core/time/mod.ts";

/** The kind of problem that keeps a peer, or this node, out of memberlist. */
export type ComplaintCode =
  | FaultCode
  | "refused"
  | "conflict"
  | "incompatible"
  | "tcp-only"
  | "unreachable"
  | "cannot-listen";

/** One kind of problem with one peer. */
export interface Complaint {
  readonly peer: string;
  readonly code: ComplaintCode;
  /** A message for users, with what to check. */
  readonly text: string;
  /** The time of the last occurrence. */
  readonly at: WallMs;
  readonly count: number;
}

type PeerProblem = Extract<
  MemberlistAction,
  { type: "fault" | "conflict" | "incompatible" | "refused" | "tcp-only" }
>;

const complaintsMax = 64;
const logEveryMs = 60_000;
/** A problem that was not seen for this time is considered solved. */
const forgetAfterMs = 180_000;

/** The codec's fault codes as text for admins. */
const meanings: Partial<Record<FaultCode, string>> = {
  "cannot-decrypt":
    "its messages cannot be decrypted: its secret key is another one than this node's (Secret memberlist, key secretkey)",
  "not-encrypted":
    "it speaks in the clear while this node has a secret key: give it the Secret memberlist too (--ml-secret-key-path)",
  "unexpected-encryption":
    "it encrypts while this node has no secret key: give this node the Secret memberlist too (--ml-secret-key-path)",
  "wrong-label": "it belongs to a ring with another label",
  "bad-checksum": "its datagrams are damaged on the way: their checksum is wrong",
};

const keyFaults: readonly FaultCode[] = ["cannot-decrypt", "not-encrypted", "unexpected-encryption"];

/** A bounded list of current problems, each logged once a minute. */
export class Complaints {
  readonly #byKey = new Map<string, Complaint & { seenAt: SteadyMs; loggedAt: SteadyMs | undefined }>();
  /** Limits the log lines. With more senders than the list holds, each complaint would look new. */
  readonly #lines = new RateLimit({ capacity: complaintsMax, refillMs: logEveryMs / complaintsMax });

  constructor(
    private readonly log: (complaint: Complaint) => void,
    private readonly otherKey?: (address: string) => void,
  ) {}

  fault({ code, detail }: WireFault, { address }: Endpoint, now: Moment): void {
    this.add(address, code, meanings[code] ?? `it sends what is no message of memberlist: ${detail}`, now);
    if (keyFaults.includes(code)) this.otherKey?.(address);
  }

  /** Records a problem that the memberlist logic found with a peer. */
  about(action: PeerProblem, now: Moment): void {
    if (action.type === "fault") this.fault(action.fault, action.from, now);
    else if (action.type === "conflict") {
      const { node, held, claimed } = action;
      const text = `it calls itself "${node}", which is the name of ${held.address}:${held.port}; the first one counts until it leaves or is forgotten`;
      this.add(`${claimed.address}:${claimed.port}`, "conflict", text, now);
    } else if (action.type === "incompatible")
      this.add(action.node, "incompatible", `it speaks ${action.reason}`, now);
    else if (action.type === "refused")
      this.add(action.by.address, "refused", `it refuses this node: ${action.error}`, now);
    else
      this.add(
        action.node,
        "tcp-only",
        "it answers over TCP and not over UDP, which is blocked on the way",
        now,
      );
  }

  add(peer: string, code: ComplaintCode, text: string, now: Moment): void {
    const key = `${peer} ${code}`;
    const at = now.steadyMs;
    const before = this.#byKey.get(key);
    const complaint = { peer, code, text, at: now.wallMs, count: (before?.count ?? 0) + 1 };
    // A member that is not up yet is no problem until the next attempt fails too.
    const isWorthLogging = code !== "unreachable" || complaint.count > 1;
    const isDue =
      isWorthLogging &&
      at - (before?.loggedAt ?? Number.NEGATIVE_INFINITY) >= logEveryMs &&
      this.#lines.admit(at);
    // Inserted again at the end, so that the first entry of the map is the oldest.
    this.#byKey.delete(key);
    this.#byKey.set(key, { ...complaint, seenAt: at, loggedAt: isDue ? at : before?.loggedAt });
    const [oldest] = this.#byKey.keys();
    if (this.#byKey.size > complaintsMax && oldest !== undefined) this.#byKey.delete(oldest);
    if (isDue) this.log(complaint);
  }

  /** The peer has joined, so its problems are solved. */
  settled(peer: string): void {
    for (const [key, complaint] of this.#byKey) if (complaint.peer === peer) this.#byKey.delete(key);
  }

  list(now: SteadyMs): Complaint[] {
    return [...this.#byKey.values()]
      .filter(({ seenAt }) => now - seenAt < forgetAfterMs)
      .map(({ seenAt: _, loggedAt: __, ...complaint }) => complaint);
  }
}
