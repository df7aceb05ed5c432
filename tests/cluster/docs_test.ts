import { expect, test } from "bun:test";
import { memoryRecommendedMi } from "#core/cluster/mod.ts";
import { projectRoot } from "./harness/cluster.ts";
import { shellBlocks } from "./harness/docs.ts";

const commandsOf = (page: string) =>
  shellBlocks(page).map(({ script }) => script.replaceAll(/ +# .*|<[^<\n]+>/g, ""));

test.each([
  "README",
  "docs/start",
  "docs/installation",
  "docs/install_options",
  "docs/topologies",
  "docs/firewalls",
  "docs/upgrading",
  "docs/migration",
  "docs/k3s",
])("%s has the same commands in Korean", (page) => {
  expect(commandsOf(`${page}.md`).length).toBeGreaterThan(0);
  const korean = page === "README" ? "README.ko" : page.replace("docs/", "docs/ko/");
  expect(commandsOf(`${korean}.md`)).toEqual(commandsOf(`${page}.md`));
});

test.each(["installation.md", "ko/installation.md"])(
  "%s gives the recommended memory limits",
  async (page) => {
    const text = await Bun.file(`${import.meta.dir}/../../docs/${page}`).text();
    const [row] = text.match(/^\| (Memory|메모리) .*/m);
    expect(row.match(/\d+(?=Mi)/g).map(Number)).toEqual(Object.values(memoryRecommendedMi));
  },
);

// The default of Helm and Flux is five minutes, in which only about 27 speakers are replaced.
test("every example that waits for an update gives a timeout", async () => {
  const pages = [...new Bun.Glob("**/*.md").scanSync({ cwd: `${projectRoot}/docs`, absolute: true })];
  const texts = await Promise.all(pages.map((page) => Bun.file(page).text()));
  const waiting = /^helm .*(upgrade|rollback) .*--wait.*|^kind: HelmRelease[^`]+/gm;
  const examples = texts.flatMap((text) => text.match(waiting) ?? []);
  expect(examples).not.toBeEmpty();
  for (const example of examples) expect(example).toMatch(/timeout:? 30m/);
});

// harness/product.ts builds the image with the README's commands, so start_test.ts need not do it again.
test("the README's installation begins with the commands of docs/start.md", () => {
  const under = (page: string, heading: string): string =>
    shellBlocks(page)
      .filter((block) => block.heading.endsWith(heading))
      .map(({ script }) => script.replaceAll(/ +# .*/g, ""))
      .join("");
  expect(under("docs/start.md", "Prepare the cluster")).not.toBeEmpty();
  expect(under("README.md", "Install it")).toStartWith(under("docs/start.md", "Prepare the cluster"));
});
