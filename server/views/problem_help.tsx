/** @jsxImportSource hono/jsx */

import { problemCodes } from "#core/problem/mod.ts";
import { problemEntry } from "../problem_text.ts";
import { Heading } from "./layout.tsx";
import { RemedyText } from "./problems.tsx";
import { t, words } from "./reader.ts";

/** docs/problems.md as a page, so that a card can link to it in a cluster without internet. */
export function ProblemHelpPage() {
  return (
    <>
      <Heading title={t("help.title")} />
      <div class="stack">
        <p class="muted">{t("help.intro")}</p>
        {problemCodes.map((code) => {
          const { title, message, remedy, facts } = problemEntry(code, words);
          return (
            <section id={code} class="help">
              <h2>
                {title} <small class="tag">{code}</small>
              </h2>
              <p>{message}</p>
              <RemedyText text={remedy} />
              <p class="muted">{facts.join(" ")}</p>
            </section>
          );
        })}
      </div>
    </>
  );
}
