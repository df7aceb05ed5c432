/** @jsxImportSource hono/jsx */
import type { Words } from "../../i18n/mod.ts";
import { regionLink } from "../hx.ts";

interface PagerProps {
  total: number;
  page: number;
  pageSize: number;
  regionId: string;
  urlOf(page: number): string;
  words: Words;
}

/** `51–100 of 10,000`, and links to nearby pages. */
export function Pager({ total, page, pageSize, regionId, urlOf, words }: PagerProps) {
  const pages = Math.max(1, Math.ceil(total / pageSize));
  const first = total === 0 ? 0 : (page - 1) * pageSize + 1;
  const last = Math.min(total, page * pageSize);
  const step = (to: number, rel: "prev" | "next", word: string) =>
    to < 1 || to > pages ? (
      <span class="button" aria-disabled="true">
        {word}
      </span>
    ) : (
      <a class="button" rel={rel} {...regionLink(urlOf(to), regionId)}>
        {word}
      </a>
    );
  return (
    <nav class="pager" aria-label={words.t("pager.label")}>
      <span class="number">{words.t("pager.range", { first, last, total })}</span>
      {pages > 1 ? (
        <span class="pager-links">
          {step(page - 1, "prev", words.t("pager.previous"))}
          <span class="number">{words.t("pager.page", { page, pages })}</span>
          {step(page + 1, "next", words.t("pager.next"))}
        </span>
      ) : null}
    </nav>
  );
}
