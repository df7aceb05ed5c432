/** Every form of the console with every disturbance, in Chromium and on a running controller. */
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { createConsole } from "#server/mod.ts";
import { eventually } from "../support/eventually.ts";
import { forgetInput, noBrowser, test, useBrowser } from "./browser.ts";
import { Site } from "./disturbed/site.ts";
import { readingRoutes, type Task, tasks } from "./disturbed/tasks.ts";
import { FixturePort, readerOptions } from "./fixture_port.ts";
import { makeWorld, smallSize } from "./world/mod.ts";

setDefaultTimeout(60_000);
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

describe.skipIf(noBrowser !== undefined)(`a disturbed console${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  let site: Site;
  let page: Page;
  let runs = 0;
  let token: string;
  const errors: string[] = [];

  useBrowser((opened) => {
    page = opened;
    page.setDefaultTimeout(10_000);
    page.on("pageerror", (error) => errors.push(String(error)));
  });
  beforeAll(async () => {
    site = await Site.start();
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));
  afterAll(() => site?.stop());

  function button(name: string | RegExp): Locator {
    if (String(name).startsWith("#")) return page.locator(`${name} button`);
    return page.locator("main").getByRole("button", { name, exact: true }).first();
  }

  async function begin(name: string): Promise<Task> {
    const task = await tasks[name].prepare(site.cluster, ++runs);
    token = site.newUser(`admin-${runs}`);
    Object.assign(site, { writes: [], delayMs: 0, losesAnswer: false });
    await page.goto("about:blank");
    await page.context().clearCookies();
    await page.goto(`${site.origin}/login?token=${token}`);
    await eventually(
      "the controller knows the task's objects",
      async () => {
        await page.goto(site.origin + task.path);
        await openActions();
        return await button(task.preview ?? task.commit).isVisible();
      },
      10_000,
    );
    await page.locator("#stream[data-tone=good]").waitFor();
    for (const [field, text] of Object.entries(task.input ?? {})) {
      await page.locator(field).fill(text);
      // A field reports its change when it loses the focus.
      await page.locator("h1").click();
      await openActions();
    }
    return task;
  }

  /** A Service's forms are in a menu, which closes at a click elsewhere. */
  async function openActions(): Promise<void> {
    const closed = page.locator("#more-actions:not([open]) > summary");
    if ((await closed.count()) > 0) await closed.click();
  }

  async function openPreview({ preview }: Task): Promise<void> {
    if (preview === undefined) return;
    await openActions();
    await button(preview).click();
    await page.locator("main [name=outcome]").waitFor({ state: "attached" });
  }

  async function expectInput({ input = {} }: Task): Promise<void> {
    const shown = () => Promise.all(Object.keys(input).map((field) => page.locator(field).inputValue()));
    await eventually(
      "the input is there",
      async () => Bun.deepEquals(await shown(), Object.values(input)),
      5_000,
    );
  }

  /** Lets `send` confirm the task. The page must then agree with the API server, which has got each write once. */
  async function finish(task: Task, send = (commit: Locator) => commit.click()): Promise<void> {
    // This wait spans all steps of `send`, each of which has the page's usual limit.
    const limit = { timeout: 40_000 };
    const answered = task.says
      ? page.locator("main").getByText(task.says).first().waitFor(limit)
      : page.waitForEvent("download", limit);
    await Promise.all([answered, send(button(task.commit))]);
    await page.locator("form[aria-busy]").waitFor({ state: "detached" });
    expect(
      await page.locator("main [role=alert], #notice").locator("visible=true").allTextContents(),
    ).toEqual([]);
    expect(await task.isStored()).toBeTruthy();
    expect(site.writes).toHaveLength(task.writes ?? 1);
  }

  async function choose(name: string, value: string): Promise<void> {
    await page.locator("details.menu").evaluate((menu) => menu.setAttribute("open", ""));
    await page.locator(`button[name=${name}][value=${value}]`).click();
    await page.locator(name === "theme" ? `html[data-theme=${value}]` : `html[lang=${value}]`).waitFor();
    await page.keyboard.press("Escape");
  }

  /** The visible elements that are painted in the colour of a good state. */
  function greenElements(): Promise<string[]> {
    return page.evaluate(() => {
      const probe = document.body.appendChild(document.createElement("i"));
      probe.style.color = "var(--good)";
      const green = getComputedStyle(probe).color;
      probe.remove();
      return [...document.querySelectorAll("body *")]
        .filter((element) => element.checkVisibility())
        .filter((element) =>
          ["color", "backgroundColor", "fill", "stroke"].some(
            (name) => getComputedStyle(element)[name] === green,
          ),
        )
        .map((element) => element.parentElement.outerHTML.slice(0, 100));
    });
  }

  describe.each(Object.keys(tasks))("%s", (name) => {
    test("writes once after a double click", async () => {
      const task = await begin(name);
      await openPreview(task);
      site.delayMs = 400;
      await finish(task, async (commit) => {
        const { x, y } = await commit.scrollIntoViewIfNeeded().then(() => commit.boundingBox());
        await page.mouse.dblclick(x + 5, y + 5);
        await page.mouse.click(x + 5, y + 5);
        expect(await page.locator("form[aria-busy]").count()).toBe(1);
      });
    });

    test("writes once after a lost answer", async () => {
      const task = await begin(name);
      await openPreview(task);
      await finish(task, async (commit) => {
        site.losesAnswer = true;
        await commit.click();
        await page.locator("#notice").waitFor();
        expect(await page.locator("#notice").textContent()).not.toMatch(/nothing was/i);
        await commit.click();
      });
    });

    test("keeps its input through a refresh, another theme and language, and an expired login", async () => {
      const task = await begin(name);
      await page.locator("h1").click();
      const strip = await page.locator("#strip .number").textContent();
      await site.cluster.service(`other-${runs}`);
      await page.locator("#strip .number", { hasNotText: strip }).waitFor();
      await expectInput(task);
      await choose("theme", "dark");
      await choose("language", "ko");
      await expectInput(task);
      await openPreviewIn(task);
      site.expire(token);
      await finish(task, async (commit) => {
        await commit.click();
        await page.getByText("Your login has expired").waitFor();
        await page.getByLabel("New token").fill(site.newUser(`admin-${runs}`));
        await page.getByRole("button", { name: "Renew the login" }).click();
        await page.locator("#expired").waitFor({ state: "hidden" });
        await commit.click();
      });
    });

    /** Returns to English, and changes the theme and the language once more on the preview. */
    async function openPreviewIn(task: Task): Promise<void> {
      await choose("language", "en");
      await openPreview(task);
      await choose("theme", "light");
      for (const language of ["ko", "en"]) await choose("language", language);
    }

    test("shows nothing as current while the controller is dead", async () => {
      const task = await begin(name);
      expect(await greenElements()).not.toEqual([]);
      const banner = page.getByText(/No contact with the controller since \d\d:\d\d:\d\d/);
      await site.whileDead(async () => {
        await banner.waitFor();
        expect(await greenElements()).toEqual([]);
        await button(task.preview ?? task.commit).click();
        await page.locator("#notice").waitFor();
        await expectInput(task);
      });
      await banner.waitFor({ state: "hidden" });
      await openPreview(task);
      await finish(task);
    });
  });

  test("the setup keeps its input through the choice of the protocol", async () => {
    const task = await begin("set up addresses");
    await page.getByRole("button", { name: /^BGP The nodes/ }).click();
    await page.locator("#setup-peerAddress").fill("198.51.100.250");
    await expectInput(task);
    await page.getByRole("button", { name: /^Layer 2 A node/ }).click();
    await page.locator("#setup-peerAddress").waitFor({ state: "detached" });
    await expectInput(task);
    await page.getByRole("button", { name: /^BGP The nodes/ }).click();
    await expectInput({ ...task, input: { "#setup-peerAddress": "198.51.100.250" } });
  });

  test("the files of a list have the filter that is on the screen", async () => {
    await begin("pin an address");
    await forgetInput(page);
    await page.goto(`${site.origin}/services?search=nothing`);
    await page.locator("main input[type=search]").fill("pinned");
    await page.locator('footer a[href="/api/v1/services.csv?search=pinned"]').waitFor();
  });

  test("a page without input leads to the login, which says why, and back", async () => {
    await begin("delete a pool");
    const url = page.url();
    const [cookie] = (await page.context().cookies()).filter(({ name }) => name.includes("session"));
    await page.context().addCookies([{ ...cookie, value: "ended" }]);
    await site.cluster.service(`poke-${runs}`);
    await page.getByRole("alert").getByText("Your login has expired").waitFor();
    await page.getByLabel("Kubernetes bearer token").fill(site.newUser());
    await page.getByRole("button", { name: "Log in" }).click();
    await page.waitForURL(url);
  });

  test("no page has a form that the tasks do not cover", async () => {
    await begin("edit a BGPPeer");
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
  }, 300_000);
});
