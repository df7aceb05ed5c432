/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { HiddenFields } from "../actions/change_button.tsx";
import { regionForm } from "../hx.ts";
import { t } from "../reader.ts";

interface SearchFormProps {
  path: string;
  regionId: string;
  search: string;
  placeholder: string;
  /** Other parameters of the URL that a search keeps, such as the order. */
  keep?: Record<string, string>;
  /** Further fields. */
  children?: Child;
}

/** Searches while one types; without script a button submits it. */
export function SearchForm(props: SearchFormProps) {
  const { path, regionId, search, placeholder, keep = {}, children } = props;
  return (
    <form class="search" {...regionForm(path, regionId)}>
      <input
        id={`${regionId}-search`}
        type="search"
        name="search"
        value={search}
        placeholder={placeholder}
        aria-label={placeholder}
        maxlength={200}
        autocomplete="off"
      />
      <HiddenFields fields={keep} />
      {children}
      <noscript>
        <button type="submit">{t("search.submit")}</button>
      </noscript>
    </form>
  );
}
