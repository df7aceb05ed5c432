/** Every form of the console has a task, so that the other tests of this folder disturb it. */
import { describe, expect, setDefaultTimeout } from "bun:test";
import { createConsole } from "#server/mod.ts";
import { forgetInput, noBrowser, test } from "../browser.ts";
import { FixturePort, readerOptions } from "../fixture_port.ts";
import { makeWorld, smallSize } from "../world/mod.ts";
import { readingRoutes, tasks } from "./tasks.ts";
import { useVisitor } from "./visitor.ts";

setDefaultTimeout(300_000);
const covered = new Set([...Object.values(tasks).flatMap(({ routes }) => routes), ...readingRoutes]);

test("each route that takes a form has a task, or is known to write nothing", () => {
  const { routes } = createConsole({
    ...readerOptions,
    port: new FixturePort(makeWorld(smallSize)),
    version: "test",
  });
  const posted = routes
    .filter(({ method, path }) => method === "POST" && path !== "/*")
    .map(({ path }) => path);
  expect([...new Set(posted).symmetricDifference(covered)]).toEqual([]);
});

describe.skipIf(noBrowser !== undefined)(`in a browser${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  const visitor = useVisitor();

  test("no page has a form that the tasks do not cover", async () => {
    const { site, page } = visitor;
    // Some forms are only on the pages of the tasks' objects.
    for (const task of Object.values(tasks)) await task.prepare(site.cluster, ++visitor.runs);
    await visitor.begin("edit a BGPPeer");
    await forgetInput(page);
    const [paths, actions] = [new Set(["/"]), new Set<string>()];
    const kinds = new Set<string>();
    for (const path of paths) {
      await page.goto(site.origin + path);
      const attributes = (selector: string, name: string) =>
        page.locator(selector).evaluateAll((all, key) => all.map((each) => each.getAttribute(key)), name);
      for (const action of await attributes("form[method=post]", "action")) actions.add(action);
      for (const name of ["hx-post", "formaction"])
        for (const action of await attributes(`[${name}]`, name)) actions.add(action);
      for (const link of await attributes('a[href^="/"]:not([href^="/api/"])', "href")) {
        // One page of each kind is enough.
        const kind = link
          .replace(/[?#].*/, "")
          .replace(/^(\/(?:configuration\/\w+\/\w+|setup\/\w+|\w+))\/.+/, "$1/*");
        if (!kinds.has(kind)) paths.add(link);
        kinds.add(kind);
      }
    }
    expect(paths.size).toBeGreaterThan(20);
    expect([...actions.difference(covered)]).toEqual([]);
  });
});
