/** What an edit of a BGPPeer does to its session. The speaker, the preview and the history of sessions all read this table. */
import { isEqual } from "#core/equal/mod.ts";
import type { BgpPeer } from "./types.ts";

/**
 * The fields that can change while the session stays up. The router never learns of an "unseen" one, but may refuse the next
 * connection because of a "seen" one. A change of any other field needs a new session.
 */
const liveFields: Readonly<Partial<Record<keyof BgpPeer, "unseen" | "seen">>> = {
  nodeSelectors: "unseen",
  connectTimeMs: "unseen",
  gracefulShutdownMs: "unseen",
  routeImport: "unseen",
  bfdProfile: "seen",
  connection: "seen",
  ebgpMultiHop: "seen",
  password: "seen",
  passwordSecret: "seen",
};

/** Whether an established session stays up when its settings change from `a` to `b`. */
export function keepsSession<Settings extends object>(a: Settings, b: Settings): boolean {
  return areEqualBesides(a, b, (field) => field in liveFields);
}

/** Whether a router that has accepted a connection with the settings `a` also accepts one with `b`. */
export function looksSameToRouter(a: BgpPeer, b: BgpPeer): boolean {
  return areEqualBesides(a, b, (field) => liveFields[field as keyof BgpPeer] === "unseen");
}

function areEqualBesides(a: object, b: object, isIgnored: (field: string) => boolean): boolean {
  const compared = (settings: object): object =>
    Object.fromEntries(Object.entries(settings).filter(([field]) => !isIgnored(field)));
  return isEqual(compared(a), compared(b));
}
