/** The manual as the console serves it. A tenant reads it here, because tenants have the fewest rights. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import type { Page } from "playwright-core";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { layoutFaults } from "./layout_faults.ts";
import { openScene } from "./scenes.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;
setDefaultTimeout(120_000);

describe.skipIf(noBrowser !== undefined)(`the manual${reason}`, () => {
  let page: Page;
  let scene: Awaited<ReturnType<typeof openScene>>;
  useBrowser((opened) => {
    page = opened;
  });
  beforeAll(async () => {
    scene = await openScene({ tenant: "shop" });
    await page.goto(`${scene.origin}/login?token=tenant`);
  });
  afterAll(() => scene.close());

  test("opens at a section with a Korean anchor", async () => {
    await page.goto(`${scene.origin}/manual/ko/troubleshooting.md#노드의-주소가-리눅스-브리지에-있는-경우`);
    expect(await page.locator(":target").textContent()).toBe("노드의 주소가 리눅스 브리지에 있는 경우");
    expect(await page.evaluate("scrollY")).toBeGreaterThan(0);
  });

  test("leads from page to page, and to its examples", async () => {
    await page.goto(`${scene.origin}/manual/ko/forecast.md`);
    await page.locator(".manual").getByRole("link", { name: "English" }).click();
    await page.getByRole("heading", { name: "Failure forecast" }).waitFor();
    await page.goto(`${scene.origin}/manual/examples/layer2.yaml`);
    expect(await page.textContent("body")).toContain("kind: IPAddressPool");
  });

  test.each(["console.md", "ko/start.md"])(
    "shows the picture of %s, and fits on a narrow screen",
    async (file) => {
      await page.setViewportSize({ width: 390, height: 800 });
      await page.goto(`${scene.origin}/manual/${file}`);
      expect(await page.locator(".manual img").evaluate((image) => image.naturalWidth)).toBeGreaterThan(0);
      expect(await layoutFaults(page)).toEqual([]);
    },
  );

  test("answers 404 for a page that it does not have", async () => {
    expect((await page.goto(`${scene.origin}/manual/nothing.md`))?.status()).toBe(404);
  });
});
