/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { t } from "../reader.ts";
import { Sentence } from "./inline.tsx";

/** The details below a headline, each as a paragraph. They are folded, and nothing is shown if there are none. */
export function Folded({ details, title }: { details: readonly Child[]; title?: string }) {
  if (details.length === 0) return null;
  return (
    <details class="folded">
      <summary>{title ?? t("problems.details")}</summary>
      {details.map((each) => (
        <p>{typeof each === "string" ? <Sentence text={each} /> : each}</p>
      ))}
    </details>
  );
}
