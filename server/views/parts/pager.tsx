/** @jsxImportSource hono/jsx */

import { regionLink } from "../hx.ts";
import { t } from "../reader.ts";

interface PagerProps {
  total: number;
  page: number;
  pageSize: number;
  regionId: string;
  urlOf(page: number): string;
}

/** `51–100 of 10,000`, and links to nearby pages. */
export function Pager({ total, page, pageSize, regionId, urlOf }: PagerProps) {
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
    <nav class="pager" aria-label={t("pager.label")}>
      <span class="number">{t("pager.range", { first, last, total })}</span>
      {pages > 1 ? (
        <span class="pager-links">
          {step(page - 1, "prev", t("pager.previous"))}
          <span class="number">{t("pager.page", { page, pages })}</span>
          {step(page + 1, "next", t("pager.next"))}
        </span>
      ) : null}
    </nav>
  );
}
