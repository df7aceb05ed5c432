import { connectToInstallation, readHistory } from "#controller/mod.ts";
import { hostPrefix } from "#core/net/mod.ts";
import type { HistoryRow, HistorySubject } from "#core/report/mod.ts";
import { type Connection, ignoreMissing, resources } from "#k8s/mod.ts";
import { asksForData, dataText } from "../cluster_flags.ts";
import { addressIn } from "../inspect/explained.ts";
import { wordingFor } from "../inspect/texts.ts";
import { RowPrinter, watchEveryMs } from "../row_printer.ts";
import { exitOnUncaughtException } from "../uncaught.ts";
import type { HistoryFlags } from "./command.ts";
import { entryCells, entryHeadings } from "./entry_text.ts";

type History = Awaited<ReturnType<typeof readHistory>>;

const everything = { search: "", group: "all", page: 1, pageSize: 10_000 } as const;

/** Prints the entries with the latest last, where a terminal shows it. It ends the process unless the flags ask to watch. */
export async function printHistory(
  text: string | undefined,
  flags: HistoryFlags,
  version: string,
): Promise<void> {
  exitOnUncaughtException();
  const words = wordingFor(process.env);
  const connection = await connectToInstallation({ ...flags, version });
  const since = flags.since && (await connection.serverClock()).now() - flags.since;
  let history = await readHistory(connection, console.error);
  const subjects = text === undefined ? undefined : await subjectsNamed(text, history, connection);
  if (subjects?.length === 0) throw new Error(words.translate("noSubject", { subject: text ?? "" }));
  const printer = new RowPrinter(flags.headers ? entryHeadings : undefined);
  for (let shown: string | undefined; ; history = await readHistory(connection)) {
    const items = rowsAbout(subjects, history, since);
    const data = asksForData(flags) ? await dataText({ items }, flags) : "";
    if (data === "")
      printer.print(items.map((row) => entryCells(row, words, subjects?.[0], flags.output === "wide")));
    else if (data !== shown) console.log(data);
    if (items.length === 0 && shown === undefined) console.error(words.t("history.none"));
    shown = data;
    if (!flags.watch) process.exit();
    await Bun.sleep(watchEveryMs);
  }
}

function rowsAbout(
  subjects: readonly HistorySubject[] | undefined,
  history: History,
  since?: number,
): HistoryRow[] {
  const pages = (subjects ?? [undefined]).map((subject) => history({ ...everything, subject, since }));
  return pages.flatMap(({ rows }) => rows.toReversed()).sort((a, b) => a.at - b.at);
}

/** A name without a namespace is that of a node, or else of a Service in `default`. The result is empty if it names nothing, now or earlier. */
async function subjectsNamed(
  text: string,
  history: History,
  { client }: Connection,
): Promise<HistorySubject[]> {
  const address = addressIn(text);
  // The entries about BGP name the address as a prefix.
  if (address !== undefined) return [address, hostPrefix(address)].map((name) => ({ is: "address", name }));
  const [name = "", namespace] = text.split("/").reverse();
  const candidates = [
    ...(namespace === undefined
      ? [{ is: "node", name, find: () => client.get(resources.nodes, name) } as const]
      : []),
    {
      is: "service",
      name: `${namespace ?? "default"}/${name}`,
      find: () => client.get(resources.services, name, namespace ?? "default"),
    } as const,
  ];
  for (const { find, ...subject } of candidates)
    if (history({ ...everything, subject }).total > 0 || (await find().catch(ignoreMissing)))
      return [subject];
  return [];
}
