import { expect, test } from "bun:test";
import { shellBlocks } from "./harness/docs.ts";

const commandsOf = (page: string) =>
  shellBlocks(page).map(({ script }) => script.replaceAll(/ +# .*|<[^<\n]+>/g, ""));

test.each(["README", "docs/start", "docs/installation"])("%s has the same commands in Korean", (page) => {
  expect(commandsOf(`${page}.md`).length).toBeGreaterThan(0);
  expect(commandsOf(`${page}.ko.md`)).toEqual(commandsOf(`${page}.md`));
});

// traffic_test.ts builds the image with the README's commands, so start_test.ts need not do it again.
test.each(["Try it", "Install it"])("docs/start.md begins with the README's commands under %s", (heading) => {
  const under = (page: string): string =>
    shellBlocks(page)
      .filter((block) => block.heading.endsWith(heading))
      .map(({ script }) => script.replaceAll(/ +# .*/g, ""))
      .join("");
  expect(under("README.md")).not.toBeEmpty();
  expect(under("docs/start.md")).toStartWith(under("README.md"));
});
