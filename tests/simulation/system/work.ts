import type { Edit } from "./os/loader.ts";

const traced = (file: string, find: RegExp, what: string): Edit => ({
  file,
  find,
  replace: `$& globalThis.traceWork("${what}");`,
});

/** With `--work` the trace has a line for each of these. Wake-ups, requests and transactions are traced by `os`. */
export const workEdits: readonly Edit[] = [
  traced("core/speaker/running_part.ts", / {2}decide\(\).*/, "decisions"),
  traced("core/speaker/announcements.ts", / {2}decide\(now.*/, "elections"),
  traced("controller/event_loop.ts", / {2}send\(event.*/, "events"),
];
