/** Run by timeout_test.ts. The first test times out on purpose. */
import { afterAll, beforeAll, expect } from "bun:test";
import type { Page } from "playwright-core";
import { test, useBrowser } from "./browser.ts";

const server = Bun.serve({
  hostname: "127.0.0.1",
  port: 0,
  fetch: () => new Response("<h1>Pools</h1>", { headers: { "Content-Type": "text/html" } }),
});
let page: Page;
const browser = useBrowser((opened) => {
  page = opened;
});
beforeAll(() => page.goto(server.url.href));
afterAll(() => server.stop(true));

test("times out", async () => {
  for (;;) {
    await Bun.sleep(50);
    await page.evaluate("document.title = 'the first test goes on'");
  }
}, 1_000);

test("the next has the browser, and the page to itself", async () => {
  await Bun.sleep(500);
  expect(await page.title()).toBe("");
  expect(await page.locator("h1").textContent()).toBe("Pools");
});

test("crashes", async () => {
  const session = await browser.context.browser().newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  console.log(`pid ${processInfo.find(({ type }) => type === "browser").id}`);
  process.kill(process.pid, "SIGKILL");
});
