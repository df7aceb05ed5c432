/**
 * HTTP/1.1 to the API server and the speakers, on Bun's sockets and its llhttp. Unlike `fetch` it needs no second thread, and a watch
 * that nobody reads wakes nobody (docs/decisions/014-requests-on-the-main-thread.md).
 *
 * ```ts
 * const pool = new ConnectionPool();
 * const answer = await pool.fetch(`${server}/version`, { method: "GET", headers: {}, tls: { ca }, signal });
 * console.log(answer.status, await answer.text());
 * ```
 *
 * Limits: no redirects, no upgrades, one request at a time on a connection.
 */

export { ConnectionPool } from "./pool.ts";
export type { Fetch, HttpAnswer, HttpRequest, TlsOptions } from "./types.ts";
