/**
 * A login is a sealed cookie, so a copy of it works until it expires, unless every controller knows of the logout. The record
 * of logouts must fit into one object of the API server, but dropping an entry would revive a login. A full record therefore
 * replaces entries by one that ends more logins than they did.
 *
 * For example, a script logs in and out 500 times as "ann". Its entries become "all logins of ann until 10:15", and nobody else
 * notices. Only if 500 different users log out within a day, the oldest two become "all logins until 08:02".
 */
import * as v from "valibot";
import { parseJson } from "#core/input/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** Every login ends after this long. */
export const loginLifetimeMs = 24 * 3_600_000;
/** A controller whose clock is ahead must not drop an entry that another one still needs. */
const clockSkewMs = 3_600_000;
/** An entry takes about 90 bytes. */
export const logoutsMax = 500;

/** Ends one login. Without `id` it ends all logins of the user until `createdAt`, and without `user` those of all users. */
export interface Logout {
  /** A digest of the user's name. */
  readonly user?: string;
  readonly id?: string;
  /** When the login began. */
  readonly createdAt: WallMs;
}

const stored = v.array(
  v.object({ user: v.exactOptional(v.string()), id: v.exactOptional(v.string()), createdAt: v.number() }),
);

/** Reads the JSON of {@link Logouts.entries}. Returns undefined if the text is damaged. */
export function parseLogouts(text: string): Logout[] | undefined {
  try {
    return v.parse(stored, parseJson(text));
  } catch {
    return undefined;
  }
}

export class Logouts {
  #entries: readonly Logout[] = [];

  get entries(): readonly Logout[] {
    return this.#entries;
  }

  covers(login: Logout): boolean {
    return this.#entries.some((entry) => covers(entry, login));
  }

  /** Adds own logouts, or those of another controller. The order does not matter. */
  add(logouts: readonly Logout[], now: WallMs): void {
    const isNeeded = ({ createdAt }: Logout): boolean => now - createdAt <= loginLifetimeMs + clockSkewMs;
    this.#entries = this.#entries.filter(isNeeded);
    for (const logout of logouts.filter(isNeeded)) {
      if (!this.covers(logout)) this.#insert(logout);
      if (this.#entries.length > logoutsMax) this.#insert(summaryOf(this.#entries));
    }
  }

  #insert(logout: Logout): void {
    this.#entries = [...this.#entries.filter((entry) => !covers(logout, entry)), logout];
  }
}

function covers(entry: Logout, other: Logout): boolean {
  if (entry.id !== undefined) return entry.id === other.id;
  return (entry.user === undefined || entry.user === other.user) && other.createdAt <= entry.createdAt;
}

/** An entry that covers at least two others. */
function summaryOf(entries: readonly Logout[]): Logout {
  const timesOf = (some: readonly Logout[]): WallMs[] => some.map(({ createdAt }) => createdAt);
  const byUser = [...Map.groupBy(entries, ({ user }) => user)];
  const [user, own] = byUser.reduce((most, next) => (next[1].length > most[1].length ? next : most));
  if (own.length > 1) return { user, createdAt: Math.max(...timesOf(own)) };
  const [, secondOldest = 0] = timesOf(entries).sort((a, b) => a - b);
  return { createdAt: secondOldest };
}
