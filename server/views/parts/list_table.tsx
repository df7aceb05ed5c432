/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import { type Column, type ColumnWidth, Table } from "./table.tsx";

export interface ListColumn<Row> extends Column {
  cell(row: Row): Child;
}

type ColumnKind = <Row>(
  label: string,
  width: ColumnWidth | "rest",
  content: (row: Row) => Child,
) => ListColumn<Row>;

function kind(cell: (content: Child, label: string) => Child, isNumber = false): ColumnKind {
  return (label, width, content) => ({
    label,
    width: width === "rest" ? undefined : width,
    isNumber,
    cell: (row) => cell(content(row), label),
  });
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
  /** The content brings its own `td` or `th`. */
  custom: kind((content) => content),
};

interface ListTableProps<Row> {
  caption: string;
  rows: readonly Row[];
  columns: readonly ListColumn<Row>[];
  rowAttributes?(row: Row): Record<string, string>;
}

/** A table with a row for each item, and a cell in each column. */
export function ListTable<Row>({ caption, rows, columns, rowAttributes }: ListTableProps<Row>) {
  return (
    <Table caption={caption} columns={columns}>
      {rows.map((row) => (
        <tr {...rowAttributes?.(row)}>{columns.map(({ cell }) => cell(row))}</tr>
      ))}
    </Table>
  );
}
