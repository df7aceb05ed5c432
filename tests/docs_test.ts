/** Every link of the docs leads somewhere, and the indexes lead to every page. */
import { describe, expect, test } from "bun:test";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dir, "..");
const read = (file: string): string => readFileSync(join(root, file), "utf8");

/** New files count before they are added, and ignored ones do not: a reader would not have them. */
const files = Bun.spawnSync(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
  cwd: root,
})
  .stdout.toString()
  .split("\0")
  .filter((file) => file !== "" && existsSync(join(root, file)));

interface Page {
  readonly anchors: ReadonlySet<string>;
  /** The targets of the links and images that point into the repository, as written. */
  readonly targets: readonly string[];
}

/** GitHub's rule. Bun's own ids leave out Korean letters and underscores. */
function slugOf(headingHtml: string): string {
  return headingHtml
    .replaceAll(/<[^>]*>|&#?\w+;/g, "")
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{M}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

function parse(markdown: string): Page {
  const html = Bun.markdown.html(markdown);
  const all = (pattern: RegExp): string[] => [...html.matchAll(pattern)].map(([, found = ""]) => found);
  const anchors = new Set<string>();
  for (const slug of all(/<h[1-6]>(.*?)<\/h[1-6]>/gs).map(slugOf)) {
    let anchor = slug;
    for (let repeat = 1; anchors.has(anchor); repeat++) anchor = `${slug}-${repeat}`;
    anchors.add(anchor);
  }
  for (const id of all(/<a (?:id|name)="([^"]*)"/g)) anchors.add(id);
  const targets = all(/<(?:a|img) [^>]*?(?:href|src)="([^"]*)"/g).filter((url) => !/^[a-z]+:/.test(url));
  return { anchors, targets: targets.map(decodeURIComponent) };
}

const pages = new Map(files.filter((file) => file.endsWith(".md")).map((file) => [file, parse(read(file))]));

/** A link's target, from the repository's root. */
function resolve(page: string, target: string): string {
  return target.startsWith("#") ? page + target : join(dirname(page), target);
}

function exists(target: string): boolean {
  const [path = "", anchor] = target.split("#");
  if (anchor !== undefined) return pages.get(path)?.anchors.has(anchor) ?? false;
  return files.includes(path) || files.some((file) => file.startsWith(join(path, "/")));
}

describe("the checks themselves", () => {
  test("anchors are GitHub's", () => {
    const markdown = [
      "# 3. A speaker's `NET_ADMIN` & more",
      "## 레이어 2로",
      "## BGP",
      "## BGP",
      '### <a id="api.away"></a>`api.away`',
      "```sh\n# a comment\n```",
    ];
    expect([...parse(markdown.join("\n")).anchors]).toEqual([
      "3-a-speakers-net_admin--more",
      "레이어-2로",
      "bgp",
      "bgp-1",
      "apiaway",
      "api.away",
    ]);
  });

  test("links and images are found in tables, but not in code", () => {
    const markdown = "| a |\n|---|\n| [b](b.md#가) ![c](c.svg) `[d](d.md)` [e](https://example.com) |";
    expect(parse(markdown).targets).toEqual(["b.md#가", "c.svg"]);
  });

  test("a missing file or anchor does not exist", () => {
    const targets = ["docs", "docs/", "README.md#try-it", "doc", "nothing.md", "README.md#nothing"];
    expect(targets.filter(exists)).toEqual(["docs", "docs/", "README.md#try-it"]);
  });
});

test("every link and image of a Markdown file exists, with its anchor", () => {
  const broken = [...pages].flatMap(([page, { targets }]) =>
    targets.filter((target) => !exists(resolve(page, target))).map((target) => `${page}: ${target}`),
  );
  expect(broken).toEqual([]);
});

test("every page that code, chart or manifests name exists, with its anchor", () => {
  // After a slash it is part of a URL of another project.
  const mention = /(?<![\w/])docs\/[\w./-]+\.md(?:#[\p{L}\p{N}_.-]*[\p{L}\p{N}])?/gu;
  const named = files
    .filter((file) => !/\.(md|png)$/.test(file))
    .flatMap((file) => (read(file).match(mention) ?? []).map((target) => ({ file, target })));
  expect(named).not.toBeEmpty();
  const broken = named.filter(({ target }) => !exists(target));
  expect(broken.map(({ file, target }) => `${file}: ${target}`)).toEqual([]);
});

test("every page that a message of the previous release names still exists, with its anchor", () => {
  const released = [
    "access.md",
    "bfd.md",
    "bgp.md",
    "configuration.md",
    "connections.md",
    "dead_nodes.md",
    "egress.md",
    "firewalls.md",
    "forecast.md#add-a-second-pod",
    "installation.md#console",
    "layer2.md",
    "maintenance.md#reboot-without-a-drain",
    "membership.md#change-the-key",
    "migration.md#from-other-load-balancers",
    "migration.md#from-frr-k8s-with-bfd",
    "monitoring.md#alerts-for-frr-k8s",
    "overload.md",
    "problems.md#pool.full",
    "promises.md",
    "safe_mode.md",
    "start.md",
    "troubleshooting.md#a-node-has-its-address-on-a-linux-bridge",
    "upgrading.md",
  ];
  expect(released.filter((target) => !exists(`docs/${target}`))).toEqual([]);
});

describe("the manual", () => {
  const manual = [...pages.keys()].filter((page) => /^docs\/(ko\/)?(internals\/)?\w+\.md$/.test(page));
  const inEnglish = (page: string): string => page.replace("docs/ko/", "docs/");
  const inKorean = (page: string): string => inEnglish(page).replace("docs/", "docs/ko/");

  test("has every page in English and Korean", () => {
    const twins = manual.flatMap((page) => [inEnglish(page), inKorean(page)]);
    expect(twins.filter((page) => !pages.has(page))).toEqual([]);
  });

  describe.each([
    ["English", inEnglish],
    ["Korean", inKorean],
  ])("in %s", (_, inLanguage) => {
    const indexes = ["docs/README.md", "docs/reference.md", "docs/internals/README.md"].map(inLanguage);
    const wanted = manual.filter((page) => page === inLanguage(page) && !indexes.includes(page));
    const listedIn = (index: string): string[] => {
      const linked = pages.get(index)?.targets.map((target) => resolve(index, target).split("#")[0]) ?? [];
      return wanted.filter((page) => linked.includes(page));
    };

    test("lists every page in exactly one of its three indexes", () => {
      expect(wanted).not.toBeEmpty();
      expect(indexes.flatMap(listedIn).sort()).toEqual(wanted.toSorted());
    });

    test("leads admins to at most 25 pages", () => {
      expect(listedIn(indexes[0]).length).toBeLessThanOrEqual(25);
    });
  });
});
