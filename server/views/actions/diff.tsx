/** @jsxImportSource hono/jsx */

import type { Preview } from "../../ports.ts";
import { t } from "../reader.ts";

const signs = { same: " ", added: "+", removed: "−" } as const;
/** Unchanged lines shown around a change. */
const context = 3;
const shownLinesMax = 500;

/** The lines that a change adds to an object's YAML, and those that it removes. */
export function Diff({ lines, isOpen }: { lines: Preview["lines"]; isOpen: boolean }) {
  const near = [...lines.entries()].filter(([index]) =>
    lines.slice(Math.max(0, index - context), index + context + 1).some(({ is }) => is !== "same"),
  );
  const leftOut = near.slice(shownLinesMax).map(([, { is }]) => is);
  const count = (wanted: string): number => leftOut.filter((is) => is === wanted).length;
  return (
    <details open={isOpen}>
      <summary>{t("preview.diff")}</summary>
      <pre class="diff">
        {near.slice(0, shownLinesMax).map(([index, line], place) => (
          <>
            <DiffLine {...line} />
            {(near[place + 1]?.[0] ?? lines.length) > index + 1 ? <code class="muted">…</code> : null}
          </>
        ))}
      </pre>
      {leftOut.length === 0 ? null : (
        <p>{t("preview.moreLines", { added: count("added"), removed: count("removed") })}</p>
      )}
    </details>
  );
}

function DiffLine({ text, is }: Preview["lines"][number]) {
  return (
    <code data-is={is}>
      <span aria-hidden="true">{signs[is]} </span>
      {is === "same" ? null : (
        <span class="visually-hidden">{t(is === "added" ? "preview.added" : "preview.removed")} </span>
      )}
      {text}
    </code>
  );
}
