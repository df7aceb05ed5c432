/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { Words } from "../../i18n/mod.ts";

interface TimeProps {
  at: Instant | undefined;
  now: Instant;
  words: Words;
}

/** Time since then; the page's script keeps it current. */
export function Age({ at, now, words }: TimeProps) {
  if (at === undefined) return <>–</>;
  const iso = new Date(at).toISOString();
  return (
    <time datetime={iso} title={iso} data-age={String(at)}>
      {words.duration(now - at)}
    </time>
  );
}

/** The same where no label says what it is. */
export function Ago(props: TimeProps) {
  const [before, after] = props.words.t("timeline.ago", { duration: "\n" }).split("\n");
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
