import { type ClusterReading, readLeaderPlaces } from "#controller/mod.ts";
import { isTrafficCounted } from "#core/report/mod.ts";
import { unknownLines } from "../inspect/status_text.ts";
import { type Wording, wordingFor } from "../inspect/texts.ts";
import { openReading } from "../inspect.ts";
import { printable } from "../layout.ts";
import { watchEveryMs } from "../row_printer.ts";
import type { GetFlags, ListName } from "./command.ts";
import { filtered, printerOf } from "./list.ts";
import { lists, type Source } from "./lists.ts";
import { placeLayout } from "./service_places.ts";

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
    const rows = filtered(list, list.rowsOf(source), filter);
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
  if (!needsTraffic || !isTrafficCounted(state)) return { state, words };
  const places = await readLeaderPlaces(connection);
  if (typeof places === "string") return { state, words, noTraffic: places };
  return { state, words, rates: new Map(places.map((row) => [placeLayout.nameOf(row), row.bitsPerSecond])) };
}

function notesOn(
  reading: ClusterReading,
  { noTraffic }: Source,
  count: number,
  { translate }: Wording,
): string[] {
  const { namespace } = reading.connection;
  return [
    ...(count === 0 ? [translate("nothingFound")] : []),
    ...unknownLines(reading, translate).map((line) => `${translate("unknown")}: ${line}`),
    ...reading.refused.map((line) => `${translate("refused")}: ${line}`),
    ...(noTraffic && count > 0 ? [translate(`traffic.${noTraffic}`, { namespace })] : []),
  ];
}
