import { describe, expect, setDefaultTimeout } from "bun:test";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { serve } from "#server/mod.ts";
import { forgetInput, noBrowser, test, useBrowser } from "./browser.ts";
import { goodToken } from "./fixture_port.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";
import { serveConsole } from "./served.ts";
import { emptyWorld, makeAnnotatedWorld, makeWorld, smallSize, type World } from "./world/mod.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;
setDefaultTimeout(300_000);

const paths = [
  "/",
  "/pools",
  "/pools/first-pool",
  "/services",
  "/services/shop/web-1",
  "/services/billing/queue-3",
  "/layer2",
  "/bgp",
  "/bgp/router",
  "/speakers",
  "/speakers/node2",
  "/configuration",
  "/incidents",
  "/history",
  "/history?group=sessions&node=node2&hours=24",
  "/search?q=1",
  "/pools/nowhere",
  "/services?sort=nonsense",
];

/** Pages that write or predict; the last two open by a button. */
const actingPaths = [
  "/playground",
  "/?node=node1&if=fails",
  "/services/default/s1",
  "/pools/first",
  "/configuration",
  "/configuration/new/BGPPeer",
  "/configuration/new/BGPAdvertisement",
  "/configuration/edit/IPAddressPool/first",
  "/safe-mode",
  "/playground#preview",
  "/speakers/node1#preview",
];

const annotationPaths = [
  "/",
  "/pools",
  "/pools/first-pool",
  "/pools/first-pool?page=2",
  "/services?state=pending",
  "/services/sandbox/waits-5",
  "/configuration",
];

describe.skipIf(noBrowser !== undefined)(`axe finds no fault${reason}`, () => {
  const browser = useBrowser();

  const withTroubles = () => makeWorld({ ...smallSize, nodes: 5, pools: 5, peers: 3 });
  // Every structure in both themes and both languages, but not in all four combinations, because they are independent.
  const scenes: Scene[] = [
    { name: "a cluster with troubles", world: withTroubles, looks: ["en light", "ko dark"] },
    { name: "an empty cluster", world: emptyWorld, looks: ["en dark"] },
    {
      name: "pools with annotations",
      world: makeAnnotatedWorld,
      looks: ["ko light", "en dark"],
      only: annotationPaths,
    },
    { name: "a narrow screen", world: withTroubles, looks: ["ko light"], width: 390 },
    {
      name: "annotations on a narrow screen",
      world: makeAnnotatedWorld,
      looks: ["en dark"],
      width: 390,
      only: ["/pools/first-pool", "/configuration"],
    },
  ];

  const judge = async (page: Page, path: string): Promise<string[]> => {
    const found = (await page.evaluate("axe.run({ resultTypes: ['violations'] })")) as axe.AxeResults;
    return found.violations.map(
      ({ id, nodes }) => `${path}: ${id}: ${nodes.map((node) => node.html.slice(0, 120)).join(" | ")}`,
    );
  };

  const openPage = async (origin: string, look: string, width: number): Promise<Page> => {
    const [language = "", theme = ""] = look.split(" ");
    const old = browser.context.pages();
    const page = await browser.context.newPage();
    // Closed only now, because the browser ends without pages; but before the cookies are cleared, because open pages
    // would log in again.
    for (const one of old) await one.close();
    await browser.context.clearCookies();
    await browser.context.addCookies([
      { name: "metallb_language", value: language, url: origin },
      { name: "metallb_theme", value: theme, url: origin },
    ]);
    await page.setViewportSize({ width, height: 900 });
    page.setDefaultTimeout(15_000);
    await page.addInitScript(axe.source);
    return page;
  };

  test("on pages that write or predict", async () => {
    const size = { services: 20, nodes: 3, hasBgp: true };
    const api = await fillCluster(size);
    const { app, stop } = await openRealConsole(api, size, size.services);
    const served = await serve(app, { hostname: "127.0.0.1", port: 0 });
    const origin = `http://127.0.0.1:${served.port}`;
    const faults: string[] = [];
    for (const [look, width] of [
      ["en light", 1440],
      ["ko dark", 390],
    ] as const) {
      const page = await openPage(origin, look, width);
      await page.goto(`${origin}/login?token=${realToken}`);
      for (const path of actingPaths) {
        await page.goto(origin + path);
        if (path.endsWith("#preview")) {
          await page.locator('form[action="/preview"] button, #create-service').first().click();
          await page.locator('form[action="/apply"]').waitFor();
        }
        faults.push(...(await judge(page, `${look} ${path}`)));
        await forgetInput(page);
      }
    }
    expect(faults).toEqual([]);
    await served.stop();
    stop();
    api.close();
  });

  for (const { name, world, looks, width = 1440, only = paths } of scenes) {
    test.each(looks)(`${name}, %s`, async (look) => {
      const scene = await serveConsole(world());
      const page = await openPage(scene.origin, look, width);
      const faults: string[] = [];
      for (const path of ["/login", ...only]) {
        await page.goto(scene.origin + path);
        faults.push(...(await judge(page, path)));
        // The login page comes first, while there is no session.
        if (path === "/login") await page.goto(`${scene.origin}/login?token=${goodToken}`);
      }
      expect(faults).toEqual([]);
      await scene.served.stop();
    });
  }
});

interface Scene {
  name: string;
  world: () => World;
  looks: string[];
  width?: number;
  /** The pages that matter for the scene; absent: all. */
  only?: string[];
}
