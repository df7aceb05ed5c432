/** `bun run rendered` writes the pages about problems from their table; a test fails when they are stale. */
import { join } from "node:path";
import { problemCodes } from "#core/problem/mod.ts";
import { problemEntry, words } from "#server/mod.ts";

const origin =
  '<!-- Generated from core/problem/table.ts by tools/problems.ts: change the table or the texts, and run "bun run rendered". -->';

const links = {
  en: "[한국어](problems.ko.md) · where to start: [troubleshooting.md](troubleshooting.md)",
  ko: "[English](problems.md) · 시작하기: [troubleshooting.ko.md](troubleshooting.ko.md)",
};

/** The text of each page, by its path in the repository. */
export function problemPages(): Map<string, string> {
  return new Map([
    ["docs/problems.md", page("en")],
    ["docs/problems.ko.md", page("ko")],
  ]);
}

function page(language: keyof typeof links): string {
  const own = words(language);
  const entries = problemCodes.map((code) => ({ code, ...problemEntry(code, own) }));
  const sections = [...Map.groupBy(entries, ({ title }) => title)].flatMap(([title, all]) => [
    `## ${title}`,
    ...all.flatMap(({ code, message, facts }) => [
      `### <a id="${code}"></a>\`${code}\``,
      `> ${message}`,
      facts.join(" "),
    ]),
  ]);
  return `${[origin, `# ${own.t("help.title")}`, links[language], own.t("help.intro"), ...sections].join("\n\n")}\n`;
}

if (import.meta.main) {
  for (const [path, text] of problemPages()) await Bun.write(join(import.meta.dir, "..", path), text);
}
