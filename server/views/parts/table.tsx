/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import { regionLink } from "../hx.ts";
import { t } from "../reader.ts";
import { Section } from "./blocks.tsx";

/** In rem; `public/components.css` has a class for each. Fixed, so that a changed value never moves a column. */
export type ColumnWidth = 5 | 6 | 7 | 8 | 9 | 10 | 11 | 12 | 14 | 15 | 17 | 21;

export interface Column {
  label: string;
  /** A column without a width takes the remaining space. */
  width?: ColumnWidth;
  isNumber?: boolean;
  /** Makes the head a link that sorts by this key; a second click reverses the order. */
  sort?: string;
}

interface TableProps {
  /** For screen readers only: the heading above the table shows the same. */
  caption: string;
  columns: readonly Column[];
  sorting?: Sorting;
  children?: Child;
}

export function Table({ caption, columns, sorting, children }: TableProps) {
  const order = sorting?.query.descending ? "descending" : "ascending";
  return (
    <table class="table">
      <caption class="visually-hidden">{caption}</caption>
      <thead>
        <tr>
          {columns.map(({ label, width, isNumber, sort }) => (
            <th
              scope="col"
              class={[width && `w${width}`, isNumber && "number"].filter(Boolean).join(" ") || undefined}
              aria-sort={sort && sort === sorting?.query.sort ? order : undefined}
            >
              {sort && sorting ? <a {...sortLink(sorting, sort)}>{label}</a> : label}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}

export interface ListColumn<Row> extends Column {
  cell(row: Row): Child;
}

type Head = string | Pick<Column, "label" | "sort">;
type ColumnKind = <Row>(
  head: Head,
  width: ColumnWidth | "rest",
  content: (row: Row) => Child,
) => ListColumn<Row>;

function kind(cell: (content: Child, label: string) => Child, isNumber = false): ColumnKind {
  return (head, width, content) => {
    const { label, sort } = typeof head === "string" ? { label: head } : head;
    const fixed = width === "rest" ? undefined : width;
    return { label, sort, width: fixed, isNumber, cell: (row) => cell(content(row), label) };
  };
}

/** A narrow screen has no head, and shows the label in each cell. */
function labelled(style?: "number" | "address" | "long"): ColumnKind {
  return kind(
    (content, label) => (
      <td class={style} data-label={label}>
        {content}
      </td>
    ),
    style === "number",
  );
}

export const column = {
  text: labelled(),
  number: labelled("number"),
  address: labelled("address"),
  /** Takes a whole line on a narrow screen. */
  long: labelled("long"),
  /** A mark, which needs no label. */
  state: kind((content) => <td>{content}</td>),
  header: kind((content) => <th scope="row">{content}</th>),
  addressHeader: kind((content) => (
    <th scope="row" class="address">
      {content}
    </th>
  )),
  /** One line that may be cut, so its title has the whole name. */
  name<Row>(head: Head, width: ColumnWidth, nameOf: (row: Row) => string, pathOf?: (name: string) => string) {
    const cell = (name: string) => (
      <th scope="row" class="clip" title={name}>
        {pathOf ? <a href={pathOf(name)}>{name}</a> : name}
      </th>
    );
    return column.custom<Row>(head, width, (row) => cell(nameOf(row)));
  },
  /** The content brings its own `td` or `th`. */
  custom: kind((content) => content),
};

export interface ListTableProps<Row> extends TableProps {
  /** Makes it a section of this name, with the caption as its title. */
  section?: string;
  isFolded?: boolean;
  /** Further rows are only counted, by `more`. */
  shownMax?: number;
  more?(count: number): Child;
  rows: readonly Row[];
  columns: readonly ListColumn<Row>[];
  /** Shown instead of a table without rows. Without it there is no section either. */
  empty?: Child;
  rowAttributes?(row: Row): Record<string, string>;
}

/** A table with a row for each item, and a cell in each column. */
export function ListTable<Row>(props: ListTableProps<Row>) {
  const { section, caption, rows, columns, empty, shownMax = rows.length, more, rowAttributes } = props;
  const count = rows.length - shownMax;
  const rowOf = (row: Row) => <tr {...rowAttributes?.(row)}>{columns.map(({ cell }) => cell(row))}</tr>;
  const table = rows.length === 0 ? empty : <Table {...props}>{rows.slice(0, shownMax).map(rowOf)}</Table>;
  const content = [table, count > 0 && <p class="more">{more?.(count) ?? t("policies.more", { count })}</p>];
  if (!section || !table) return <>{content}</>;
  return (
    <Section name={section} title={caption} isFolded={props.isFolded}>
      {content}
    </Section>
  );
}

interface Sorting {
  regionId: string;
  query: { sort: string; descending: boolean; page?: number };
  urlOf(query: Sorting["query"]): string;
}

function sortLink({ regionId, query, urlOf }: Sorting, sort: string): Record<string, string> {
  const descending = query.sort === sort && !query.descending;
  return regionLink(urlOf({ ...query, sort, descending, page: 1 }), regionId);
}
