/**
 * The record of the console's logouts, which all controllers share.
 *
 * ```ts
 * const logouts = new Logouts();
 * logouts.add([{ user: "ann", id: "1", createdAt: 1_000 }], 2_000);
 * logouts.covers({ user: "ann", id: "1", createdAt: 1_000 }); // true
 * ```
 */
export { type Logout, Logouts, loginLifetimeMs, logoutsMax, parseLogouts } from "./logouts.ts";
