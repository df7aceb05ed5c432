import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
} from "bun:test";
import type { Page } from "playwright-core";
import { words } from "#server/mod.ts";
import { noBrowser, openBrowser, test, useBrowser } from "./browser.ts";
import { goodToken } from "./fixture_port.ts";
import { type ServedConsole, serveConsole } from "./served.ts";
import { largeSize, makeAnnotatedWorld, makeWorld, smallSize } from "./world/mod.ts";

const { t } = words("en");
const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;
setDefaultTimeout(60_000);

/** For a part of the world that the tests share. */
function restoreAfterTest(part: object): void {
  const before = { ...part };
  onTestFinished(() => {
    for (const key of Object.keys(part)) delete part[key];
    Object.assign(part, before);
  });
}

describe.skipIf(noBrowser !== undefined)(`the console in Chromium${reason}`, () => {
  let large: ServedConsole;
  let page: Page;
  /** Errors in the browser: scripts, refused resources, the Content-Security-Policy. */
  let complaints: string[];
  /** Documents loaded by the main frame. */
  let documents: string[];

  const browser = useBrowser();
  beforeAll(async () => {
    large = await serveConsole(makeWorld(largeSize));
    const first = await browser.context.newPage();
    await first.goto(`${large.origin}/login?token=${goodToken}`);
    await first.close();
  });

  afterAll(() => large.served.stop());

  beforeEach(async () => {
    await browser.context.clearCookies({ name: /language|theme/ });
    const old = browser.context.pages();
    page = await browser.context.newPage();
    // Closed only now, because the browser ends without pages.
    for (const one of old) await one.close();
    page.setDefaultTimeout(30_000);
    complaints = [];
    documents = [];
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
    });
    page.on("pageerror", (error) => complaints.push(String(error)));
    page.on("request", (request) => {
      if (request.isNavigationRequest()) documents.push(new URL(request.url()).pathname);
    });
  });

  const open = async (path: string) => {
    await page.goto(large.origin + path);
    await page.locator("#stream[data-tone=good]").waitFor();
  };

  test("the link logs in, and the token does not stay in the address bar", async () => {
    await page.goto(`${large.origin}/login?token=${goodToken}`);
    expect(page.url()).toBe(`${large.origin}/`);
    expect(await page.title()).toBe("Overview · metallb");
    expect(complaints).toEqual([]);
  });

  test("a change appears without a reload, and moves nothing", async () => {
    await open("/services?search=queue-2003");
    const row = page.locator('tr[id="service:media/queue-2003"]');
    expect(await row.textContent()).toContain("Waiting");
    const service = large.port.service("media", "queue-2003");
    if (!service) throw new Error("the fixture has no media/queue-2003");
    const { x: before } = (await row.locator("td").last().boundingBox()) ?? {};
    await page.evaluate(
      "window.shifts = 0; new PerformanceObserver((list) => { for (const entry of list.getEntries()) window.shifts += entry.value; }).observe({ type: 'layout-shift' })",
    );

    restoreAfterTest(service);
    service.addresses = ["10.43.7.7"];
    service.pool = "pool-3";
    service.announcers = [{ node: "node31", protocol: "layer2" }];
    service.isReachable = true;
    delete service.pending;
    large.port.poke("services");

    await row.getByText("10.43.7.7").waitFor();
    expect(await row.textContent()).toContain("Not checked");
    expect(await row.textContent()).toContain("node31");
    const { x: after } = (await row.locator("td").last().boundingBox()) ?? {};
    expect(after).toBe(before ?? 0);
    expect(await page.evaluate("window.shifts")).toBe(0);
    expect(documents).toEqual(["/services"]);
    expect(complaints).toEqual([]);
  });

  test("a link loads a new document, which is live too", async () => {
    await open("/");
    expect(await page.locator("nav.sections a").allTextContents()).toEqual([
      ...["Overview", "Services", "Pools", "Network", "History", "Config"],
    ]);
    for (const [nav, link, name = link] of [
      ["sections", "Pools"],
      ["sections", "Network", "Nodes"],
      ["tabs", "Layer 2"],
      ["tabs", "BGP"],
      ["sections", "Services"],
    ]) {
      await page.locator(`nav.${nav}`).getByRole("link", { name: link }).click();
      await page.getByRole("heading", { level: 1, name }).waitFor();
      expect(await page.locator(`nav.${nav} [aria-current=page]`).textContent()).toBe(link);
      expect(await page.title()).toBe(`${name} · metallb`);
    }
    expect(documents).toEqual(["/", "/pools", "/speakers", "/layer2", "/bgp", "/services"]);
    const first = large.port.services({
      search: "",
      sort: "name",
      descending: false,
      state: "all",
      page: 1,
      pageSize: 1,
    }).rows[0];
    if (!first) throw new Error("the fixture has no Service");
    restoreAfterTest(first);
    first.endpointsReady = 4_321;
    large.port.poke("services");
    await page.getByText("4,321").waitFor();
    expect(complaints).toEqual([]);
  });

  test("search shows results while one types, and a poke does not disturb it", async () => {
    await open("/services");
    await page.getByRole("searchbox").click();
    await page.keyboard.type("registry-1", { delay: 20 });
    await page.getByText("1–50 of", { exact: false }).first().waitFor();
    await page.waitForURL("**/services?search=registry-1");
    await page.keyboard.type("88", { delay: 20 });
    large.port.poke("services");
    await page.waitForURL("**/services?search=registry-188");
    await page.locator("tbody tr").nth(9).waitFor({ state: "detached" });
    const names = await page.locator("tbody th").allInnerTexts();
    expect(names.length).toBeGreaterThan(0);
    expect(names.every((name) => name.includes("registry-188"))).toBe(true);
    expect(await page.evaluate("document.activeElement.value")).toBe("registry-188");
    expect(documents).toEqual(["/services"]);
    expect(complaints).toEqual([]);
  });

  test("a letter that is typed just before the results arrive is searched for", async () => {
    await open("/services");
    await page.evaluate(`document.addEventListener("htmx:before:swap", ({ detail }) => {
      const input = document.activeElement;
      if (!detail.ctx.request.action.endsWith("registry-18")) return;
      input.value = "registry-188";
      input.dispatchEvent(new Event("input", { bubbles: true }));
    })`);
    await page.getByRole("searchbox").fill("registry-18");
    await page.waitForURL("**/services?search=registry-188");
    expect(complaints).toEqual([]);
  });

  test("a poke during a search does not bring the old rows back", async () => {
    await open("/services");
    let release = () => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.route(/search=registry-188/, async (route) => {
      await held;
      await route.continue();
    });
    const searching = page.waitForRequest(/search=registry-188/);
    await page.getByRole("searchbox").fill("registry-188");
    await searching;
    // The region gets this event while its search is delayed: it must refresh afterwards, with the new search.
    await page.evaluate("document.getElementById('live').dispatchEvent(new CustomEvent('services'))");
    const pulled: string[] = [];
    page.on("request", (request) => {
      const { pathname, search } = new URL(request.url());
      if (pathname === "/services") pulled.push(search);
    });
    const pull = page.waitForResponse((answer) => answer.request().headers()["hx-source"] === "div#services");
    release();
    await pull;
    await page.locator("#services:not(.htmx-request)").waitFor();
    await page.locator("tbody tr").nth(9).waitFor({ state: "detached" });
    const names = await page.locator("tbody th").allInnerTexts();
    expect(names.length).toBeGreaterThan(0);
    expect(names.every((name) => name.includes("registry-188"))).toBe(true);
    expect(pulled).toEqual(["?search=registry-188"]);
    expect(complaints).toEqual([]);
  });

  test("the search field on every page finds everything, with the keyboard alone", async () => {
    await open("/bgp");
    await page.keyboard.press("/");
    await page.keyboard.type("node31", { delay: 20 });
    // The results for "node3" have node31 too, but not first. The text of their first link is "node3192.168.1.13".
    await page.locator('#found li:first-child a[href="/speakers/node31"]').waitFor();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await page.locator("h1", { hasText: "node31" }).waitFor();
    await page.waitForLoadState();
    await page.keyboard.press("Control+k");
    const [first] = large.port.world.services;
    await page.keyboard.type(first?.addresses[0] ?? "");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: first?.name ?? "" }).waitFor();
    expect(complaints).toEqual([]);
  });

  test("a late refresh of one Service's page does not land on the page of another", async () => {
    const [one, other] = large.port.world.services;
    const pathOf = ({ namespace, name }) => `/services/${namespace}/${name}`;
    await open(pathOf(one));
    const late = Promise.withResolvers<void>();
    await page.route(large.origin + pathOf(one), async (route) => {
      await late.promise;
      await route.continue().catch(() => {});
    });
    await Promise.all([page.waitForRequest(large.origin + pathOf(one)), large.port.poke("services")]);
    await page.locator("#find").fill(`${other.namespace}/${other.name}`);
    await page.keyboard.press("Enter");
    await page.waitForURL(large.origin + pathOf(other));
    late.resolve();
    await page.locator("#stream[data-tone=good]").waitFor();
    expect(await page.getByRole("heading", { level: 1 }).textContent()).toBe(other.name);
  });

  test("a logout while the controller is down ends the session when it is back", async () => {
    const first = await serveConsole(makeWorld(smallSize));
    await page.goto(`${first.origin}/login?token=${goodToken}`);
    await page.route("**/logout", (route) => route.abort());
    await page.locator("details.menu > summary").click();
    await page.getByRole("button", { name: "Log out" }).click();
    await page.waitForURL(/^chrome-error:/).catch(() => {});
    await page.goto(`${first.origin}/services`);
    await page.getByLabel("Kubernetes bearer token").fill(goodToken);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByRole("heading", { level: 1, name: "Services" }).waitFor();
    await first.served.stop();
  });

  test("the server sorts columns, links keep the search, and Back works", async () => {
    await open("/services?search=dns");
    const head = page.getByRole("columnheader", { name: "Age" });
    await head.getByRole("link").click();
    await page.waitForURL("**/services?search=dns&sort=age");
    expect(await head.getAttribute("aria-sort")).toBe("ascending");
    const youngest = await page.locator("tbody tr").first().textContent();
    await head.getByRole("link").click();
    await page.waitForURL("**/services?search=dns&sort=age&order=descending");
    expect(await head.getAttribute("aria-sort")).toBe("descending");
    expect(await page.locator("tbody tr").first().textContent()).not.toBe(youngest);
    await page.goBack();
    await page.waitForURL("**/services?search=dns&sort=age");
    await page.locator("th[aria-sort=ascending]", { hasText: "Age" }).waitFor();
    expect(await page.locator("tbody tr").first().textContent()).toBe(youngest);
    expect(documents).toEqual(["/services", "/services"]);
    expect(complaints).toEqual([]);
  });

  test("a peer's routes can be searched, sorted and downloaded, and its messages are one click away", async () => {
    await open("/bgp");
    await page.getByRole("columnheader", { name: "router" }).getByRole("link").click();
    await page.getByRole("heading", { level: 1, name: "router" }).waitFor();
    await page.getByText("messages").first().click();
    await page.getByText("UPDATE End-of-RIB ipv4-unicast").first().waitFor();
    const [service] = large.port.world.services;
    await page.getByPlaceholder("Prefix, Service, node, community").fill(`${service?.addresses[0]}/32`);
    await page.waitForURL("**/bgp/router?search=*");
    const routes = page.getByRole("table", { name: "Routes" });
    expect(await routes.textContent()).toContain(`${service?.namespace}/${service?.name}`);
    await routes.getByRole("columnheader", { name: "Prefix" }).getByRole("link").click();
    await page.waitForURL("**/bgp/router?search=*&sort=prefix");
    expect(await page.getByText("UPDATE End-of-RIB ipv4-unicast").first().isVisible()).toBe(true);
    const download = page.waitForEvent("download");
    await page.getByRole("link", { name: "CSV" }).click();
    expect((await download).suggestedFilename()).toBe("metallb-routes.csv");
    expect(complaints).toEqual([]);
  });

  test("on a narrow screen, or at 200 % zoom, lists can be sorted, and the focus stays", async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    await open("/services?search=dns");
    const age = page.getByRole("columnheader", { name: "Age" }).getByRole("link");
    expect((await age.boundingBox())?.height).toBeGreaterThanOrEqual(24);
    await age.focus();
    await page.keyboard.press("Enter");
    await page.waitForURL("**/services?search=dns&sort=age");
    await page.locator("th[aria-sort=ascending]", { hasText: "Age" }).waitFor();
    expect(await page.evaluate("document.activeElement.textContent")).toBe("Age");
    await page.keyboard.press("Enter");
    await page.waitForURL("**/services?search=dns&sort=age&order=descending");
    expect(await page.evaluate("document.documentElement.scrollWidth - innerWidth")).toBe(0);
    expect(complaints).toEqual([]);
  });

  test("the keyboard reaches everything, and opened details stay open", async () => {
    await open("/speakers");
    await page.keyboard.press("Tab");
    expect(await page.evaluate("document.activeElement.textContent.trim()")).toBe("Skip to content");
    await page.getByRole("navigation", { name: "Network" }).getByRole("link", { name: "Layer 2" }).focus();
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: "Layer 2" }).waitFor();
    await page.locator("#stream[data-tone=good]").waitFor();
    const details = page.locator("details.candidates").first();
    await details.locator("summary").focus();
    await page.keyboard.press("Enter");
    expect(await details.getAttribute("open")).not.toBeNull();
    const [row] = large.port.world.layer2;
    if (!row?.leaders[0]) throw new Error("the fixture has no leader");
    restoreAfterTest(row.leaders[0]);
    row.leaders[0].node = "node99";
    large.port.poke("layer2");
    await page.locator("tbody tr").first().getByText("node99").first().waitFor();
    expect(await details.getAttribute("open")).not.toBeNull();
    expect(await page.evaluate("document.activeElement.tagName")).toBe("SUMMARY");
    expect(complaints).toEqual([]);
  });

  test("the map opens with 4,096 addresses in use, and shows a change", async () => {
    const world = makeWorld({ ...largeSize, pools: 1, poolSize: 4_096, services: 4_096 });
    const huge = await serveConsole(world);
    await page.goto(`${huge.origin}/login?token=${goodToken}`);
    await page.goto(`${huge.origin}/pools/first-pool`);
    await page.locator("#stream[data-tone=good]").waitFor();
    expect(await page.locator(".map a").count()).toBeGreaterThan(4_000);
    const cell = world.pools[0]?.cells[4_000];
    if (!cell) throw new Error("the fixture has no cell 4,000");
    cell.holder = { namespace: "shop", name: "newcomer" };
    huge.port.poke("pools");
    await page.locator('.map a[href="/services/shop/newcomer"]').waitFor({ state: "attached" });
    expect(complaints).toEqual([]);
    await huge.served.stop();
  });

  test("an address becomes free on the page after its cool-down, and the legend follows", async () => {
    const annotated = await serveConsole(makeAnnotatedWorld());
    await page.goto(`${annotated.origin}/login?token=${goodToken}`);
    await page.goto(`${annotated.origin}/pools`);
    await page.locator("#stream[data-tone=good]").waitFor();
    await page.getByRole("link", { name: "first-pool" }).click();
    await page.locator("#held-back > summary").click();
    const table = page.getByRole("table", { name: t("heldBack.title") });
    await table.waitFor();
    expect(await table.locator("tbody tr").count()).toBe(4);
    expect(await page.locator(".legend li").allInnerTexts()).toContain("cooling down");
    expect(
      await page
        .locator(".map title", { hasText: t("map.coolingCell", { address: "", time: "" }).slice(2).trim() })
        .count(),
    ).toBe(3);

    const [pool] = annotated.port.world.pools;
    for (const cell of pool?.cells ?? []) if (cell.state === "cooling") cell.state = "free";
    if (pool) pool.ipv4.cooling = 0;
    annotated.port.poke("pools");
    await table.locator("tr", { hasText: "cooling down" }).first().waitFor({ state: "detached" });
    await page.getByText("cooling down").first().waitFor({ state: "detached" });
    expect(await table.locator("tbody th").allInnerTexts()).toEqual(["10.40.0.54"]);
    await page.getByLabel("first-pool IPv4: 49 of 60, 1 reserved, 4 excluded, 2 kept").first().waitFor();
    expect(complaints).toEqual([]);
    await annotated.served.stop();
  });

  test("the filter for Services that wait shows the longest first, and counts the search results", async () => {
    await open("/services");
    const filter = page.getByRole("navigation", { name: "Filter by state" });
    await filter.getByRole("link", { name: t("services.state.pending") }).click();
    await page.waitForURL("**/services?state=pending&sort=age&order=descending");
    await page.locator("th[aria-sort=descending]", { hasText: "Age" }).waitFor();
    expect(await filter.getByRole("link").allInnerTexts()).toEqual([
      `${t("services.state.all")}\n10,000`,
      `${t("services.state.pending")}\n10`,
      `${t("services.state.down")}\n10`,
    ]);
    await page.getByRole("searchbox").fill("queue-2003");
    await filter.getByRole("link", { name: "All 1", exact: true }).waitFor();
    expect(documents).toEqual(["/services"]);
    expect(complaints).toEqual([]);
  });

  test("language and theme are switched in the header, and the page stays", async () => {
    await open("/services?search=web");
    const menu = page.locator("details.menu > summary");
    await menu.click();
    await page.getByRole("button", { name: "한국어" }).click();
    await page.getByRole("heading", { level: 1, name: "서비스" }).waitFor();
    expect(await page.getAttribute("html", "lang")).toBe("ko");
    expect(page.url()).toBe(`${large.origin}/services?search=web`);
    const colour = "getComputedStyle(document.documentElement).backgroundColor";
    const light = await page.evaluate(colour);
    await menu.click();
    await page.getByRole("button", { name: words("ko").t("theme.dark") }).click();
    await page.locator("html[data-theme=dark]").waitFor();
    expect(await page.evaluate(colour)).not.toBe(light);
    await page.emulateMedia({ colorScheme: "light" });
    await menu.click();
    await page.getByRole("button", { name: words("ko").t("theme.system") }).click();
    await page.locator("html[data-theme=system]").waitFor();
    expect(await page.evaluate(colour)).toBe(light);
    await page.emulateMedia({ colorScheme: "dark" });
    expect(await page.evaluate(colour)).not.toBe(light);
    expect(complaints).toEqual([]);
  });

  test("seven tabs share one stream: each loads, and each shows a change", async () => {
    const shared = await serveConsole(makeWorld(smallSize));
    await page.goto(`${shared.origin}/login?token=${goodToken}`);
    await page.goto(`${shared.origin}/services`);
    await page.locator("#stream[data-tone=good]").waitFor();
    const { streams } = shared;
    const tabs = [page];
    while (tabs.length < 7) {
      const tab = await browser.context.newPage();
      await tab.goto(`${shared.origin}/services`);
      await tab.locator("#stream[data-tone=good]").waitFor();
      tabs.push(tab);
    }
    expect(shared.streams).toBe(streams);
    const [service] = shared.port.world.services;
    if (!service) throw new Error("the fixture has no Service");
    service.endpointsReady = 4_321;
    shared.port.poke("services");
    for (const tab of tabs) {
      // A hidden tab catches up when it becomes visible.
      await tab.bringToFront();
      await tab.getByText("4,321").waitFor();
    }
    await shared.served.stop();
  });

  test("without shared workers each tab opens its own stream", async () => {
    await page.addInitScript("delete window.SharedWorker");
    await open("/services?search=dns-1");
    large.port.poke("services");
    await page.waitForResponse((answer) => answer.request().headers()["hx-source"] === "div#services");
    expect(complaints).toEqual([]);
  });

  test("the page shows a restart of the controller, and continues without a new login", async () => {
    const first = await serveConsole(makeWorld(smallSize));
    await page.goto(`${first.origin}/login?token=${goodToken}`);
    await page.locator("#stream[data-tone=good]").waitFor();
    await first.served.stop();
    await page.getByText(/No contact with the controller since/).waitFor();
    const second = await serveConsole(makeWorld(smallSize), first.served.port);
    await page.locator("#stream[data-tone=good]").waitFor();
    await page.getByRole("link", { name: "Pools", exact: true }).first().click();
    await page.getByRole("heading", { level: 1, name: "Pools" }).waitFor();
    expect(await page.getByRole("alert").isVisible()).toBe(false);
    await second.served.stop();
  });

  test("is live only while refreshes succeed, and otherwise shows the time of the last one", async () => {
    await open("/services?search=dns-1");
    await page.route("**/services?search=dns-1", (route) => route.fulfill({ status: 502, body: "proxy" }));
    large.port.poke("services");
    await page.getByText(/No contact with the controller since \d\d:\d\d:\d\d/).waitFor();
    await page.unroute("**/services?search=dns-1");
    await page.locator("#stream", { hasText: "Live" }).waitFor();
  });

  test("a stream that fails to open is retried", async () => {
    const busy = await serveConsole(makeWorld(smallSize));
    busy.refusedStreams = 2;
    await page.goto(`${busy.origin}/login?token=${goodToken}`);
    await page.locator("#stream[data-tone=good]").waitFor();
    expect(busy.streams).toBe(3);
    await busy.served.stop();
  });

  test("without script there are links, forms and a reload", async () => {
    const plain = await openBrowser({ javaScriptEnabled: false });
    const bare = await plain.context.newPage();
    await bare.goto(`${large.origin}/services`);
    await bare.getByLabel("Kubernetes bearer token").fill(goodToken);
    await bare.getByRole("button", { name: "Log in" }).click();
    expect(bare.url()).toBe(`${large.origin}/services`);
    await bare.getByRole("searchbox").fill("registry-188");
    await bare.getByRole("button", { name: "Search" }).click();
    expect(await bare.locator("tbody th").first().textContent()).toContain("registry-188");
    await bare.getByRole("columnheader", { name: "Age" }).getByRole("link").click();
    expect(bare.url()).toContain("search=registry-188&sort=age");
    expect(await bare.locator("noscript meta[http-equiv=refresh]").count()).toBe(1);
    await bare.locator("details.menu > summary").click();
    await bare.getByRole("button", { name: "Log out" }).click();
    expect(new URL(bare.url()).pathname).toBe("/login");
    await plain.close();
  });
});
