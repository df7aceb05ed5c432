/** The tables of docs/metrics.md name the metrics and events that exist. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { missing, TestCluster } from "./support/cluster.ts";

const root = join(import.meta.dir, "..", "..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const sorted = (names: Iterable<string>): string[] => [...new Set(names)].sort();

/** The names in the first column of the section's tables. */
function documented(page: string, heading: string): string[] {
  const section = read(page).split(`\n## ${heading}\n`)[1]?.split("\n## ")[0] ?? "";
  const cells = section.match(/^\| `[^|]*/gm) ?? [];
  return sorted(cells.flatMap((cell) => Array.from(cell.matchAll(/`([^`]+)`/g), ([, name = ""]) => name)));
}

const lacks = missing();

test.skipIf(lacks !== undefined)(
  `the table of metrics${lacks ? ` (needs ${lacks})` : ""}`,
  async () => {
    const cluster = await TestCluster.start({ flags: ["--nodes", "1"] });
    try {
      const scrape = async (part: string) => (await cluster.get(part, "/metrics")).text();
      const text = (await scrape("controller")) + (await scrape("speaker-node1"));
      const served = sorted(Array.from(text.matchAll(/^# TYPE (\w+)/gm), ([, name = ""]) => name));
      expect(documented("docs/metrics.md", "Metrics")).toEqual(served);
      expect(documented("docs/ko/metrics.md", "메트릭")).toEqual(served);
    } finally {
      await cluster.stop();
    }
  },
  120_000,
);

/** The ways in which the source gives an event its reason: after its type, or to a function that adds the type. */
const reasonPattern =
  /(?:"(?:Normal|Warning)",\s*(?:reason: )?|draft\.warn\(|Event = )"(?!Normal|Warning)([^"]+)"/g;

test("the table of events", () => {
  const source = [...new Bun.Glob("{core,controller,speaker}/**/*.ts").scanSync(root)]
    .filter((path) => !/_test\.ts$|testing/.test(path))
    .map(read)
    .join("\n");
  const reasons = sorted(Array.from(source.matchAll(reasonPattern), ([, reason = ""]) => reason));
  const table = documented("docs/metrics.md", "Events");
  expect(reasons.length).toBeGreaterThan(15);
  expect(reasons.filter((reason) => !table.includes(reason))).toEqual([]);
  expect(table.filter((reason) => !source.includes(`"${reason}"`))).toEqual([]);
  expect(documented("docs/ko/metrics.md", "이벤트")).toEqual(table);
});
