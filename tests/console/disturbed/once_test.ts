/** Every form of the console writes once, however often it is sent. */
import { describe, expect, setDefaultTimeout } from "bun:test";
import { noBrowser, test } from "../browser.ts";
import { tasks } from "./tasks.ts";
import { useVisitor } from "./visitor.ts";

setDefaultTimeout(60_000);

describe.skipIf(noBrowser !== undefined)(`a repeated form${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  const visitor = useVisitor();

  describe.each(Object.keys(tasks))("%s", (name) => {
    test("writes once after a double click", async () => {
      const { site, page } = visitor;
      const task = await visitor.begin(name);
      await visitor.openPreview(task);
      site.beforeAnswer = () => Bun.sleep(400);
      await visitor.finish(task, async (commit) => {
        const { x, y } = await commit.scrollIntoViewIfNeeded().then(() => commit.boundingBox());
        await page.mouse.dblclick(x + 5, y + 5);
        await page.mouse.click(x + 5, y + 5);
        expect(await page.locator("form[aria-busy]").count()).toBe(1);
      });
    });

    test("writes once after a lost answer", async () => {
      const { site, page } = visitor;
      const task = await visitor.begin(name);
      await visitor.openPreview(task);
      await visitor.finish(task, async (commit) => {
        site.losesAnswer = true;
        await commit.click();
        await page.locator("#notice").waitFor();
        expect(await page.locator("#notice").textContent()).not.toMatch(/nothing was/i);
        await commit.click();
      });
    });
  });
});
