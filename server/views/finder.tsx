/** @jsxImportSource hono/jsx */

import type { Found } from "../find.ts";
import { Heading } from "./parts/blocks.tsx";
import { t } from "./reader.ts";

/** The search field on every page, with results while one types. Without script it leads to the search page. */
export function Finder() {
  const label = t("find.label");
  return (
    <search class="finder">
      <form action="/search" method="get">
        <input
          id="find"
          type="search"
          role="combobox"
          name="q"
          placeholder={label}
          aria-label={label}
          aria-controls="found"
          aria-expanded="false"
          aria-keyshortcuts="Control+K /"
          maxlength={200}
          autocomplete="off"
          hx-get="/search"
          hx-trigger="input changed delay:120ms"
          hx-target="#found"
          hx-swap="outerMorph"
          hx-sync="this:replace"
        />
        <div id="found" class="found" />
      </form>
    </search>
  );
}

interface FoundProps {
  found: readonly Found[];
  text: string;
}

/** The results, below the field or on the search page. */
export function FoundList({ found, text }: FoundProps) {
  return (
    <div id="found" class="found" data-count={String(found.length)}>
      <NothingFound found={found} text={text} />
      {text === "" ? null : (
        <ul>
          {found.map(({ kind, name, more, href }) => (
            <li>
              <a href={href}>
                <span class="muted">{t(`find.${kind}`)}</span>
                <bdi>{name}</bdi>
                {more === undefined ? null : <bdi class="muted address">{more}</bdi>}
              </a>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

export function SearchPage({ found, text }: FoundProps) {
  return (
    <div class="search-page">
      <Heading title={t("find.title", { text })} />
      <NothingFound found={found} text={text} />
      <ul class="calm lines">
        {found.map(({ kind, name, more, href }) => (
          <li>
            <span class="muted">{t(`find.${kind}`)}</span>
            <a href={href}>
              <bdi>{name}</bdi>
            </a>
            <bdi class="muted address">{more}</bdi>
          </li>
        ))}
      </ul>
    </div>
  );
}

/** The link to the history is always there. */
function NothingFound({ found, text }: FoundProps) {
  if (text === "" || found.some(({ kind }) => kind !== "history")) return null;
  return <p class="muted">{t("find.none")}</p>;
}
