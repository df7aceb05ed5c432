/** Each script that `./run` starts explains itself. The test skips `./run` itself, which would install packages. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dir, "..");
const commands = Array.from(
  readFileSync(join(root, "run"), "utf8").matchAll(
    /^ {2}(\w+)\) shift .*exec "\$bun" (?:"\$root\/)?([\w/]+\.ts)/gm,
  ),
  ([, name, script]) => [name, script],
);

test("the commands are found", () => {
  expect(commands).toContainEqual(["image", "tools/image/build.ts"]);
});

test.each(commands)(
  "./run %s --help prints its usage",
  async (name, script) => {
    expect(await Bun.$`${process.execPath} ${script} --help`.cwd(root).text()).toContain(
      `Usage: ./run ${name}`,
    );
  },
  30_000,
);
