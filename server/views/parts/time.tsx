/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import { now, t, words } from "../reader.ts";

/** Time since then; the page's script keeps it current. */
export function Age({ at }: { at: Instant | undefined }) {
  if (at === undefined) return <>–</>;
  const iso = new Date(at).toISOString();
  return (
    <time datetime={iso} title={iso} data-age={String(at)}>
      {words.duration(now() - at)}
    </time>
  );
}

/** The same where no label says what it is. */
export function Ago(props: { at: Instant | undefined }) {
  const [before, after] = t("timeline.ago", { duration: "\n" }).split("\n");
  return (
    <span>
      {before}
      <Age {...props} />
      {after}
    </span>
  );
}

/** Time of day in UTC, for rows of a log; the page's script shows it in the browser's time zone. */
export function Clock({ at }: { at: Instant }) {
  const iso = new Date(at).toISOString();
  return (
    <time datetime={iso} title={iso} data-clock={String(at)}>
      {iso.slice(11, 19)} UTC
    </time>
  );
}
