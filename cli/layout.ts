/** Control characters, line and paragraph separators, and those that change the direction of a text. */
const unprintable = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** Text from users, escaped as in JSON, so that it cannot start a line or control the terminal. */
export function printable(text: string): string {
  return text.replaceAll(unprintable, (character) => {
    const escaped = JSON.stringify(character).slice(1, -1);
    return escaped === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}` : escaped;
  });
}

/** JSON.stringify leaves some of those characters as they are. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value, undefined, 2).split("\n").map(printable).join("\n");
}

/** An error's lines after the first are indented: they may come from a file or a server. */
export function errorText(message: string): string {
  return message.split("\n").map(printable).join("\n  ");
}

/** To a width in terminal columns: Chinese, Japanese and Korean letters take two. */
export function pad(text: string, width: number): string {
  return text + " ".repeat(Math.max(0, width - Bun.stringWidth(text)));
}

/** Rows under their headings, each column as wide as its widest cell. */
export function table(cells: readonly (readonly string[])[]): string {
  const rows = cells.map((row) => row.map(printable));
  const widths: number[] = [];
  for (const row of rows) {
    for (const [index, cell] of row.entries())
      widths[index] = Math.max(widths[index] ?? 0, Bun.stringWidth(cell));
  }
  return rows
    .map((row) =>
      row
        .map((cell, index) => pad(cell, widths[index] ?? 0))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

/** `name   value` lines, the names aligned and indented. */
export function listing(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([name]) => Bun.stringWidth(name)));
  return rows.map(([name, value]) => printable(`  ${pad(name, width)}   ${value}`)).join("\n");
}
