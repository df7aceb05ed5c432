/** @jsxImportSource hono/jsx */
import type { Page } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import { listPath } from "../paths.ts";
import { Pager } from "./pager.tsx";
import { SearchForm } from "./search_form.tsx";

interface ListToolbarProps {
  /** Also its path, and the id of its region. */
  list: "layer2" | "bgp" | "speakers";
  search: string;
  shown: Page<unknown>;
  words: Words;
}

/** For a list that has a search and pages, but no filter or order. */
export function ListToolbar({ list, search, shown, words }: ListToolbarProps) {
  const path = `/${list}`;
  const placeholder = words.t(`${list}.search`);
  return (
    <div class="toolbar">
      <SearchForm path={path} regionId={list} search={search} placeholder={placeholder} words={words} />
      <Pager {...shown} regionId={list} urlOf={(page) => listPath(path, { search, page })} words={words} />
    </div>
  );
}
