/** How a list of `metallb get` is declared and printed. */
import { asksForData, dataText } from "../cluster_flags.ts";
import { RowPrinter } from "../row_printer.ts";
import type { GetFlags } from "./command.ts";

export type Cell = string | number | readonly string[] | undefined;
type Columns<Row, Source> = Readonly<Record<string, (row: Row, source: Source) => Cell>>;

export interface Layout<Row, Source> {
  /** What `-o name` prints. For a Service it is what `explain` accepts, and otherwise what kubectl accepts. */
  nameOf(row: Row): string;
  /** The texts in which the command's filter searches. */
  searched(row: Row): readonly (string | undefined)[];
  readonly columns: Columns<Row, Source>;
  /** The columns that `-o wide` adds. */
  readonly wide?: Columns<Row, Source>;
}

export function filtered<Row>({ searched }: Layout<Row, never>, rows: readonly Row[], filter: string): Row[] {
  const wanted = filter.trim().toLowerCase();
  return rows.filter((row) => searched(row).some((text) => text?.includes(wanted)));
}

/** Later calls of the result print only what has changed, as `--watch` needs. */
export function printerOf<Row, Source>(
  layout: Layout<Row, Source>,
  flags: GetFlags,
): (rows: Row[], source: Source) => Promise<void> | void {
  if (asksForData(flags)) {
    let shown: string | undefined;
    return async (items) => {
      const text = await dataText({ items }, flags);
      if (text !== shown) console.log(shown !== undefined && flags.output === "yaml" ? `---\n${text}` : text);
      shown = text;
    };
  }
  if (flags.output === "name") {
    const printer = new RowPrinter(undefined);
    return (rows) => printer.print(Array.from(new Set(rows.map(layout.nameOf)), (name) => [name]));
  }
  const columns = { ...layout.columns, ...(flags.output === "wide" && layout.wide) };
  const printer = new RowPrinter(flags.headers ? Object.keys(columns) : undefined);
  return (rows, source) =>
    printer.print(rows.map((row) => Object.values(columns).map((cellOf) => cellText(cellOf(row, source)))));
}

/** An empty cell is written as kubectl writes it, so that every row has the same number of fields. */
function cellText(cell: Cell): string {
  return String((typeof cell === "object" ? cell.join(",") : cell) ?? "") || "<none>";
}
