/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Page } from "#core/report/mod.ts";
import { HiddenFields } from "../actions/change_button.tsx";
import { regionForm, regionLink } from "../hx.ts";
import { t } from "../reader.ts";

interface ListToolbarProps {
  /** The id of its region. */
  list: "layer2" | "bgp" | "speakers" | "pools" | "services" | "peer" | "history" | "incidents";
  /** With the present search, filter and order. */
  urlOf(page: number): string;
  /** Absent: the list has no pages. */
  shown?: Page<unknown>;
  /** Fields of the search form, instead of hidden ones that keep the URL's parameters. */
  filters?: Child;
  children?: Child;
}

/** Searches while one types; without script a button submits the form. */
export function ListToolbar({ list, urlOf, shown, filters, children }: ListToolbarProps) {
  const { pathname, searchParams } = new URL(urlOf(1), "http://console");
  const { search = "", ...kept } = Object.fromEntries(searchParams);
  const placeholder = t(`${list}.search`);
  return (
    <div class="toolbar">
      <form class="search" {...regionForm(pathname, list)}>
        <input
          id={`${list}-search`}
          type="search"
          name="search"
          value={search}
          placeholder={placeholder}
          aria-label={placeholder}
          maxlength={200}
          autocomplete="off"
        />
        {filters ?? <HiddenFields fields={kept} />}
        <noscript>
          <button type="submit">{t("search.submit")}</button>
        </noscript>
      </form>
      {children}
      {shown && <Pager {...shown} regionId={list} urlOf={urlOf} />}
    </div>
  );
}

/** One link of a switch between filters. */
export function choice(regionId: string, url: string, isCurrent: boolean, label: Child): Child {
  return (
    <a aria-current={isCurrent ? "true" : undefined} {...regionLink(url, regionId)}>
      {label}
    </a>
  );
}

interface PagerProps extends Page<unknown> {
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
