/** A user who carries out the tasks in Chromium, on a running controller. */
import { afterAll, afterEach, beforeAll, expect } from "bun:test";
import type { Locator, Page } from "playwright-core";
import { eventually } from "../../support/eventually.ts";
import { useBrowser } from "../browser.ts";
import { Site } from "./site.ts";
import { type Task, tasks } from "./tasks.ts";

export class Visitor {
  site: Site;
  page: Page;
  /** Counts the tasks that have begun, so that each has objects and a user of its own. */
  runs = 0;
  token: string;

  button(name: string | RegExp): Locator {
    if (String(name).startsWith("#")) return this.page.locator(`${name} button`);
    return this.page.locator("main").getByRole("button", { name, exact: true }).first();
  }

  /** Logs in as a new user, opens the task's page and fills in its form. */
  async begin(name: string): Promise<Task> {
    const { site, page } = this;
    const task = await tasks[name].prepare(site.cluster, ++this.runs);
    this.token = site.newUser(`admin-${this.runs}`);
    Object.assign(site, { writes: [], beforeAnswer: undefined, losesAnswer: false });
    await page.goto("about:blank");
    await page.context().clearCookies();
    await page.goto(`${site.origin}/login?token=${this.token}`);
    await eventually(
      "the controller knows the task's objects",
      async () => {
        await page.goto(site.origin + task.path);
        await this.#openActions();
        return await this.button(task.preview ?? task.commit).isVisible();
      },
      10_000,
    );
    await page.locator("#stream[data-tone=good]").waitFor();
    for (const [field, text] of Object.entries(task.input ?? {})) {
      await page.locator(field).fill(text);
      // A field reports its change when it loses the focus.
      await page.locator("h1").click();
      await this.#openActions();
    }
    return task;
  }

  /** A Service's forms are in a menu, which closes at a click elsewhere. */
  async #openActions(): Promise<void> {
    const closed = this.page.locator("#more-actions:not([open]) > summary");
    if ((await closed.count()) > 0) await closed.click();
  }

  async openPreview({ preview }: Task): Promise<void> {
    if (preview === undefined) return;
    await this.#openActions();
    await this.button(preview).click();
    await this.page.locator("main [name=outcome]").waitFor({ state: "attached" });
  }

  async expectInput({ input = {} }: Task): Promise<void> {
    const shown = () => Promise.all(Object.keys(input).map((field) => this.page.locator(field).inputValue()));
    await eventually(
      "the input is there",
      async () => Bun.deepEquals(await shown(), Object.values(input)),
      5_000,
    );
  }

  /** Lets `send` confirm the task. The page must then agree with the API server, which has got each write once. */
  async finish(task: Task, send = (commit: Locator) => commit.click()): Promise<void> {
    const { site, page } = this;
    // This wait spans all steps of `send`, each of which has the page's usual limit.
    const limit = { timeout: 40_000 };
    const answered = task.says
      ? page.locator("main").getByText(task.says).first().waitFor(limit)
      : page.waitForEvent("download", limit);
    await Promise.all([answered, send(this.button(task.commit))]);
    await page.locator("form[aria-busy]").waitFor({ state: "detached" });
    expect(
      await page.locator("main [role=alert], #notice").locator("visible=true").allTextContents(),
    ).toEqual([]);
    expect(await task.isStored()).toBeTruthy();
    expect(site.writes).toHaveLength(task.writes ?? 1);
  }
}

/** One visitor for the tests of a `describe`. An error in a page's script fails the test. */
export function useVisitor(): Visitor {
  const visitor = new Visitor();
  const errors: string[] = [];

  useBrowser((page) => {
    visitor.page = page;
    page.setDefaultTimeout(10_000);
    page.on("pageerror", (error) => errors.push(String(error)));
  });
  beforeAll(async () => {
    visitor.site = await Site.start();
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));
  afterAll(() => visitor.site?.stop());
  return visitor;
}
