/** @jsxImportSource hono/jsx */

import type { Reason } from "#core/reason/mod.ts";
import type { PoolRefusal } from "#core/report/mod.ts";
import { partsOf } from "../../explanation.ts";
import { poolPath } from "../paths.ts";
import { t, words } from "../reader.ts";

interface ReasonListProps {
  why: Reason;
  /** The answer of each pool, if `why` sums up several. */
  refusals: readonly PoolRefusal[] | undefined;
  /** The caller shows the details and the remedy. */
  isHeadlineOnly?: boolean;
}

const shownMax = 4;

/** The reason as a sentence, or one for each pool without a free address. */
export function ReasonList({ why, refusals, isHeadlineOnly }: ReasonListProps) {
  const parts = partsOf(why, refusals);
  const hidden = parts.length - shownMax;
  return (
    <>
      {parts.slice(0, shownMax).map((part) => (
        <div>
          <ReasonText why={part} sentence={isHeadlineOnly ? words.headline(part) : words.reason(part)} />
        </div>
      ))}
      {hidden > 0 ? <div>{t("pools.refuseMore", { count: hidden })}</div> : null}
    </>
  );
}

/** The reason as a sentence; the name of a pool links to its page. */
function ReasonText({ why, sentence }: { why: Reason; sentence: string }) {
  const { pool } = why.params;
  // A pool that does not exist has no page.
  if (typeof pool !== "string" || why.code === "pool.unknown") return <>{sentence}</>;
  const name = `"${pool}"`;
  const at = sentence.indexOf(name);
  if (at < 0) return <>{sentence}</>;
  return (
    <>
      {sentence.slice(0, at)}
      <a href={poolPath(pool)}>{name}</a>
      {sentence.slice(at + name.length)}
    </>
  );
}
