/** A page of the console says when it has lost the controller or its login. */
import { describe, expect, setDefaultTimeout } from "bun:test";
import { noBrowser, test } from "../browser.ts";
import { tasks } from "./tasks.ts";
import { useVisitor } from "./visitor.ts";

setDefaultTimeout(60_000);

describe.skipIf(noBrowser !== undefined)(`a lost contact${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  const visitor = useVisitor();

  /** The visible elements that are painted in the colour of a good state. */
  function greenElements(): Promise<string[]> {
    return visitor.page.evaluate(() => {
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
    test("shows nothing as current while the controller is dead", async () => {
      const { site, page } = visitor;
      const task = await visitor.begin(name);
      expect(await greenElements()).not.toEqual([]);
      const banner = page.getByText(/No contact with the controller since \d\d:\d\d:\d\d/);
      await site.whileDead(async () => {
        await banner.waitFor();
        expect(await greenElements()).toEqual([]);
        await visitor.button(task.preview ?? task.commit).click();
        await page.locator("#notice").waitFor();
        await visitor.expectInput(task);
      });
      await banner.waitFor({ state: "hidden" });
      await visitor.openPreview(task);
      await visitor.finish(task);
    });
  });

  test("a page without input leads to the login, which says why, and back", async () => {
    const { site, page } = visitor;
    await visitor.begin("delete a pool");
    const url = page.url();
    const [cookie] = (await page.context().cookies()).filter(({ name }) => name.includes("session"));
    await page.context().addCookies([{ ...cookie, value: "ended" }]);
    await site.cluster.service(`poke-${visitor.runs}`);
    await page.getByRole("alert").getByText("Your login has expired").waitFor();
    await page.getByLabel("Kubernetes bearer token").fill(site.newUser());
    await page.getByRole("button", { name: "Log in" }).click();
    await page.waitForURL(url);
  });
});
