import { pad, printable } from "./layout.ts";

/** The pause between two readings of `--watch`. */
export const watchEveryMs = 2_000;
const gap = "   ";

/** Prints a table as kubectl does. Later calls print only the rows that were not in the previous one, as `--watch` needs. */
export class RowPrinter {
  readonly #widths: number[] = [];
  #shown: ReadonlySet<string> = new Set();

  /** The headings are printed with the first rows. */
  constructor(private headings: readonly string[] | undefined) {}

  print(cells: readonly (readonly string[])[]): void {
    const added = cells.filter((row) => !this.#shown.has(JSON.stringify(row)));
    this.#shown = new Set(cells.map((row) => JSON.stringify(row)));
    if (added.length === 0) return;
    const rows = [...(this.headings ? [this.headings] : []), ...added].map((row) => row.map(printable));
    this.headings = undefined;
    for (const row of rows)
      for (const [index, cell] of row.entries())
        this.#widths[index] = Math.max(this.#widths[index] ?? 0, Bun.stringWidth(cell));
    const lineOf = (row: readonly string[]): string =>
      row.map((cell, index) => pad(cell, this.#widths[index] ?? 0)).join(gap);
    console.log(rows.map((row) => lineOf(row).trimEnd()).join("\n"));
  }
}
