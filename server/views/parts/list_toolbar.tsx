/** @jsxImportSource hono/jsx */

import type { Page } from "#core/report/mod.ts";
import { listPath } from "../paths.ts";
import { t } from "../reader.ts";
import { Pager } from "./pager.tsx";
import { SearchForm } from "./search_form.tsx";

interface ListToolbarProps {
  /** Also its path, and the id of its region. */
  list: "layer2" | "bgp" | "speakers";
  search: string;
  shown: Page<unknown>;
}

/** For a list that has a search and pages, but no filter or order. */
export function ListToolbar({ list, search, shown }: ListToolbarProps) {
  const path = `/${list}`;
  const placeholder = t(`${list}.search`);
  return (
    <div class="toolbar">
      <SearchForm path={path} regionId={list} search={search} placeholder={placeholder} />
      <Pager {...shown} regionId={list} urlOf={(page) => listPath(path, { search, page })} />
    </div>
  );
}
