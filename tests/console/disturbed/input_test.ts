/** Every form of the console keeps what the user has typed. */
import { describe, expect, setDefaultTimeout } from "bun:test";
import { forgetInput, noBrowser, test } from "../browser.ts";
import { type Task, tasks } from "./tasks.ts";
import { useVisitor } from "./visitor.ts";

setDefaultTimeout(60_000);

describe.skipIf(noBrowser !== undefined)(`a user's input${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  const visitor = useVisitor();

  async function choose(name: string, value: string): Promise<void> {
    const { page } = visitor;
    await page.locator("details.menu").evaluate((menu) => menu.setAttribute("open", ""));
    await page.locator(`button[name=${name}][value=${value}]`).click();
    await page.locator(name === "theme" ? `html[data-theme=${value}]` : `html[lang=${value}]`).waitFor();
    await page.keyboard.press("Escape");
  }

  /** Returns to English, and changes the theme and the language once more on the preview. */
  async function openPreviewIn(task: Task): Promise<void> {
    await choose("language", "en");
    await visitor.openPreview(task);
    await choose("theme", "light");
    for (const language of ["ko", "en"]) await choose("language", language);
  }

  describe.each(Object.keys(tasks))("%s", (name) => {
    test("keeps its input through a refresh, another theme and language, and an expired login", async () => {
      const { site, page } = visitor;
      const task = await visitor.begin(name);
      await page.locator("h1").click();
      const strip = await page.locator("#strip .number").textContent();
      await site.cluster.service(`other-${visitor.runs}`);
      await page.locator("#strip .number", { hasNotText: strip }).waitFor();
      await visitor.expectInput(task);
      await choose("theme", "dark");
      await choose("language", "ko");
      await visitor.expectInput(task);
      await openPreviewIn(task);
      site.expire(visitor.token);
      await visitor.finish(task, async (commit) => {
        await commit.click();
        await page.getByText("Your login has expired").waitFor();
        await page.getByLabel("New token").fill(site.newUser(`admin-${visitor.runs}`));
        await page.getByRole("button", { name: "Renew the login" }).click();
        await page.locator("#expired").waitFor({ state: "hidden" });
        await commit.click();
      });
    });
  });

  test("a form that is on its way keeps its input if a refresh learns first that the login has expired", async () => {
    const { site, page } = visitor;
    const task = await visitor.begin("create a Service");
    site.expire(visitor.token);
    const answer = Promise.withResolvers<void>();
    site.beforeAnswer = async () => {
      await site.cluster.service(`other-${visitor.runs}`);
      await answer.promise;
    };
    await visitor.button(task.preview ?? task.commit).click();
    await page.getByLabel("New token").waitFor();
    expect(await page.locator("form[aria-busy]").count()).toBe(1);
    answer.resolve();
    await page.locator("form[aria-busy]").waitFor({ state: "detached" });
    await visitor.expectInput(task);
  });

  test("the setup keeps its input through the choice of the protocol", async () => {
    const { page } = visitor;
    const task = await visitor.begin("set up addresses");
    await page.getByRole("button", { name: /^BGP The nodes/ }).click();
    await page.locator("#setup-peerAddress").fill("198.51.100.250");
    await visitor.expectInput(task);
    await page.getByRole("button", { name: /^Layer 2 A node/ }).click();
    await page.locator("#setup-peerAddress").waitFor({ state: "detached" });
    await visitor.expectInput(task);
    await page.getByRole("button", { name: /^BGP The nodes/ }).click();
    await visitor.expectInput({ ...task, input: { "#setup-peerAddress": "198.51.100.250" } });
  });

  test("the files of a list have the filter that is on the screen", async () => {
    const { site, page } = visitor;
    await visitor.begin("pin an address");
    await forgetInput(page);
    await page.goto(`${site.origin}/services?search=nothing`);
    await page.locator("main input[type=search]").fill("pinned");
    await page.locator('footer a[href="/api/v1/services.csv?search=pinned"]').waitFor();
  });
});
