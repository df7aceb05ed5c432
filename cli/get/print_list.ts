import { type ClusterReading, readAddressRates } from "#controller/mod.ts";
import { asksForData, dataText } from "../cluster_flags.ts";
import { unknownLines } from "../inspect/status_text.ts";
import { type Wording, wordingFor } from "../inspect/texts.ts";
import { openReading } from "../inspect.ts";
import { printable } from "../layout.ts";
import { RowPrinter, watchEveryMs } from "../row_printer.ts";
import type { GetFlags, ListName } from "./command.ts";
import { cellText, type List, lists, type Source } from "./lists.ts";

/** Prints a list, and ends the process unless the flags ask to watch it. Notes go to stderr, so that the output stays a table. */
export async function printList(
  name: ListName,
  filter: string,
  flags: GetFlags,
  version: string,
): Promise<void> {
  const reading = await openReading(flags, version);
  const words = wordingFor(process.env);
  const list = lists[name];
  const print = printerOf(list, flags);
  for (let isFirst = true; ; isFirst = false) {
    const source = await sourceOf(reading, name === "services" && flags.output !== "name", words);
    const rows = list.rowsOf(source, filter);
    await print(rows, source);
    if (isFirst)
      for (const note of notesOn(reading, source, rows.length, words)) console.error(printable(note));
    if (!flags.watch) process.exit();
    await Bun.sleep(watchEveryMs);
    await reading.readSpeakers();
  }
}

async function sourceOf(
  { state, connection }: ClusterReading,
  needsTraffic: boolean,
  words: Wording,
): Promise<Source> {
  const isCounted = state.speakers.announcers
    .states()
    .some(({ netAdmin, safeMode }) => netAdmin && !safeMode);
  return { state, words, rates: needsTraffic && isCounted ? await readAddressRates(connection) : undefined };
}

function printerOf<Row>(
  list: List<Row>,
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
    return (rows) => printer.print(Array.from(new Set(rows.map(list.nameOf)), (name) => [name]));
  }
  const columns = { ...list.columns, ...(flags.output === "wide" && list.wide) };
  const printer = new RowPrinter(flags.headers ? Object.keys(columns) : undefined);
  return (rows, source) =>
    printer.print(rows.map((row) => Object.values(columns).map((cellOf) => cellText(cellOf(row, source)))));
}

function notesOn(
  reading: ClusterReading,
  { rates }: Source,
  count: number,
  { translate }: Wording,
): string[] {
  const { namespace } = reading.connection;
  return [
    ...(count === 0 ? [translate("nothingFound")] : []),
    ...unknownLines(reading, translate).map((line) => `${translate("unknown")}: ${line}`),
    ...reading.refused.map((line) => `${translate("refused")}: ${line}`),
    ...(typeof rates === "string" && count > 0 ? [translate(`traffic.${rates}`, { namespace })] : []),
  ];
}
