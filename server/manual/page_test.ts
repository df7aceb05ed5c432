import { expect, test } from "bun:test";
import { manualFiles, readManualFile } from "./files.ts";
import { manualPage, withAnchors } from "./page.ts";

test("a heading has GitHub's anchor", () => {
  const markdown = ["# 3. A speaker's `NET_ADMIN` & more", "## 레이어 2로", "## BGP", "## BGP"];
  expect([...withAnchors(Bun.markdown.html(markdown.join("\n"))).sections]).toEqual([
    ["3-a-speakers-net_admin--more", "3. A speaker's NET_ADMIN & more"],
    ["레이어-2로", "레이어 2로"],
    ["bgp", "BGP"],
    ["bgp-1", "BGP"],
  ]);
});

test("every link and image of every page leads to a file of the manual, and to an anchor in it", () => {
  const pages = new Map([...manualFiles()].map((file) => [`/manual/${file}`, manualPage(file)?.html ?? ""]));
  const targets = [...[...pages.values()].join().matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]*)"/g)];
  const broken = targets
    .map(([, target = ""]) => decodeURIComponent(target))
    .filter((target) => {
      const [path = "", anchor] = target.split("#");
      return anchor === undefined
        ? !pages.has(path)
        : !["id", "name"].some((name) => pages.get(path)?.includes(` ${name}="${anchor}"`));
    });
  expect(targets.length).toBeGreaterThan(1_000);
  expect(broken).toEqual([]);
});

test("a link that leaves the manual keeps its text", () => {
  const [, text] = /\[(\w[\w ]*)\]\(\.\.\/tests\//.exec(String(readManualFile("benchmarks.md"))) ?? [];
  expect(text).toBeDefined();
  expect(manualPage("benchmarks.md")?.html).toContain(String(text));
  expect(manualPage("benchmarks.md")?.html).not.toMatch(/href="[^"]*tests\//);
});

test("only the manual's own files can be read", () => {
  expect(["../README.md", "ko", "nothing.md"].map(readManualFile)).toEqual([undefined, undefined, undefined]);
});
