/** What a speaker with NET_ADMIN measures: its counters, a drained node's connections, and proxies that bypass its rules. */
export { Counters } from "./counters.ts";
