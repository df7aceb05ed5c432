/** Tables for spreadsheets. */

/** A cell that begins with one of these would run as a formula (OWASP, "CSV Injection"). */
const formula = /^[=+\-@\t\r]/;
/** A terminal would act on them, or show the text in another order. */
const controls = /(?![\t\n])[\p{Cc}\p{Bidi_Control}]/gu;

type Value = string | number | boolean | undefined | null;

export interface CsvColumn<Row> {
  name: string;
  value(row: Row): Value | readonly Value[];
}

/** RFC 4180, with a byte-order mark so that Excel reads Korean names correctly. */
export function toCsv<Row>(rows: readonly Row[], columns: readonly CsvColumn<Row>[]): string {
  const lines = [
    columns.map(({ name }) => name),
    ...rows.map((row) => columns.map(({ value }) => cell(value(row)))),
  ];
  return `\ufeff${lines.map((cells) => cells.map(quoted).join(",")).join("\r\n")}\r\n`;
}

function cell(value: Value | readonly Value[]): string {
  if (typeof value === "number") return String(value);
  const text = Array.isArray(value) ? value.join(" ") : String(value ?? "");
  return (formula.test(text) ? `'${text}` : text).replaceAll(controls, "\ufffd");
}

function quoted(text: string): string {
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
