import { beforeAll, expect, test } from "bun:test";
import { join } from "node:path";

const root = join(import.meta.dir, "..");

/** The commands that `--help` lists below `parent`, with their subcommands. */
async function commandsOf(...parent: string[]): Promise<string[]> {
  const help = await Bun.$`${process.execPath} ${join(root, "main.ts")} ${parent} --help`.text();
  const names = help.split("\nCommands:")[1]?.match(/(?<=^ {2})[a-z-]+/gm) ?? [];
  const found: string[] = [];
  for (const name of names.filter((each) => each !== "help")) {
    found.push([...parent, name].join(" "));
    if (parent.length === 0) found.push(...(await commandsOf(name)));
  }
  return found;
}

let commands: string[];
beforeAll(async () => {
  commands = await commandsOf();
}, 60_000);

test.each(["command_line.md", "ko/command_line.md"])(
  "%s lists exactly the commands of --help",
  async (page) => {
    const [, section] = (await Bun.file(join(root, "docs", page)).text()).split("\n## ");
    const firstCells = section.match(/^\| `[^|]+/gm).join("");
    const listed = firstCells.match(/(?<= `)[a-z][a-z-]*( [a-z][a-z-]*)?/g);
    expect(new Set(listed)).toEqual(new Set(commands));
  },
);
