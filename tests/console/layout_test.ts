/** Follows the console's links in several clusters, and checks the layout of one page of each kind. */

import { describe, expect, setDefaultTimeout } from "bun:test";
import type { Page } from "playwright-core";
import { overview } from "#core/report/mod.ts";
import { inTurn, isAll } from "../run_all/runs.ts";
import { eventually } from "../support/eventually.ts";
import { noBrowser, screenChanger, test, useBrowser } from "./browser.ts";
import { goodToken } from "./fixture_port.ts";
import { type LayoutFault, layoutFaults } from "./layout_faults.ts";
import { openScene } from "./scenes.ts";
import { serveConsole } from "./served.ts";
import { emptyWorld, makeWorld, smallSize, type World } from "./world/mod.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;
setDefaultTimeout(600_000);

interface Site {
  origin: string;
  login: string;
  close(): Promise<void>;
}

interface Cluster {
  name: string;
  open(): Promise<Site>;
  /** The parts of the overview that must fit on a laptop's first screen. */
  firstScreen?: string[];
  /** The paths that the shorter runs visit. The default is all. */
  inShortRun?: RegExp;
}

type Fault = Omit<LayoutFault, "kind"> & { kind: string };

const firstScreen = ["#figures", "#network", "#pools-glance"];
const clusters: Cluster[] = [
  {
    name: "an empty cluster",
    open: () => openWorld(emptyWorld()),
    inShortRun: /^\/(login|services|pools|bgp)?$/,
  },
  { name: "a healthy cluster", open: () => openBusy({}), firstScreen, inShortRun: /^\/$/ },
  {
    name: "a troubled cluster",
    open: () => openTroubled({}),
    firstScreen,
    inShortRun: /^\/(services|speakers\/.+)?$/,
  },
  {
    name: "a large cluster",
    open: () => openBusy({ nodes: 20, services: 220 }),
    inShortRun: /^\/(services)?$/,
  },
  { name: "the longest names", open: () => openTroubled({ hasLongNames: true }) },
  {
    name: "many kinds of problems",
    open: () => openWorld(makeWorld({ ...smallSize, nodes: 5, pools: 5, peers: 3 })),
    inShortRun: /^\/(incidents|history)?$/,
  },
];

async function openWorld(world: World): Promise<Site> {
  const { origin, served } = await serveConsole(world);
  return { origin, login: `${origin}/login?token=${goodToken}`, close: () => served.stop() };
}

async function openBusy(options: Parameters<typeof openScene>[0]): ReturnType<typeof openScene> {
  const scene = await openScene(options);
  scene.countTraffic();
  return scene;
}

/** A node is dead, and with it the only Pod of a Service. The router refuses every session. */
async function openTroubled(options: Parameters<typeof openScene>[0]): Promise<Site> {
  const scene = await openBusy(options);
  scene.fail(scene.nodes[1], { isNodeDead: true });
  await scene.setPeerAs(64777);
  await eventually("the alarm", async () =>
    overview(scene.state).problems.some(({ severity }) => severity === "critical"),
  );
  return scene;
}

/** URLs of one kind show the same view. A query counts by the names of its parameters, except those that only order a list. */
function kindOf(link: string): string {
  const { pathname, searchParams } = new URL(link, "http://console.test");
  const path = pathname.replace(/^(\/(?:configuration\/\w+\/\w+|setup\/\w+|[\w-]+))\/.+/, "$1/*");
  const names = [...searchParams.keys()].filter((name) => !["sort", "order", "page"].includes(name));
  return names.length === 0 || (!isAll && path !== "/") ? path : `${path}?${names.sort().join("&")}`;
}

/** Opens one page of each kind that the links lead to, and yields its kind. */
async function* crawl(page: Page, site: Site, wanted: RegExp): AsyncGenerator<string> {
  const paths = new Map([["/", "/"]]);
  await page.goto(`${site.origin}/login`);
  if (wanted.test("/login")) yield "/login";
  await page.goto(site.login);
  for (const [kind, path] of paths) {
    const response = await page.goto(site.origin + path);
    expect(`${path}: ${response?.status()}`).not.toMatch(/: 5\d\d$/);
    const links = await page
      .locator('a[href^="/"]:not([href^="/api/"], [href^="/login"], [href$=".yaml"], [download])')
      .evaluateAll((all) => all.map((link) => link.getAttribute("href").replace(/#.*/, "")));
    for (const link of links)
      if (wanted.test(link) && !paths.has(kindOf(link))) paths.set(kindOf(link), link);
    yield kind;
  }
}

function plainManualPaths(page: Page): Promise<Fault[]> {
  return page.evaluate(() => {
    const body = document.body.cloneNode(true);
    // The manual's own pages may name files of the repository.
    for (const exempt of body.querySelectorAll("a[href], .manual")) exempt.remove();
    const paths = body.textContent.match(/docs\/[\w/.]+\.md/g) ?? [];
    return paths.map((where) => ({ kind: "path without a link", where, detail: "" }));
  });
}

function beyondFirstScreen(page: Page, selectors: string[]): Promise<Fault[]> {
  return page.evaluate(
    (all) =>
      all.flatMap((where) => {
        const box = document.querySelector(where)?.getBoundingClientRect();
        if (box && box.height > 0 && box.top >= 0 && box.bottom <= innerHeight) return [];
        const detail = box ? `from ${Math.round(box.top)} to ${Math.round(box.bottom)} px` : "missing";
        return { kind: "not on the first screen", where, detail };
      }),
    selectors,
  );
}

/** Returns whether the page has changed. */
function setDetails(page: Page, isOpen: boolean): Promise<boolean> {
  return page.evaluate((open) => {
    const others = [...document.querySelectorAll("main details")].filter((each) => each.open !== open);
    for (const details of others) details.open = open;
    return others.length > 0;
  }, isOpen);
}

/** One line for each kind and place, with an example, and the widths and pages that have it. */
function summary(found: (Fault & { width: number; page: string })[]): string[] {
  const groups = Map.groupBy(found, ({ kind, where }) => `${kind}: ${where}`);
  return Array.from(groups, ([title, faults]) => {
    const widths = [...new Set(faults.map(({ width }) => width))].join(", ");
    const pages = [...new Set(faults.map(({ page }) => page))];
    const more = pages.length > 3 ? ` +${pages.length - 3}` : "";
    return `${title}: ${faults[0].detail} [${widths} px: ${pages.slice(0, 3).join(" ")}${more}]`;
  }).sort();
}

describe.skipIf(noBrowser !== undefined)(`the layout has no fault${reason}`, () => {
  const browser = useBrowser();

  async function faultsOf(page: Page, site: Site, cluster: Cluster): Promise<string[]> {
    const changeScreen = await screenChanger(page);
    const found: Parameters<typeof summary>[0] = [];
    // Each page begins with the screen on which the last one ended, which saves a layout.
    const widths = [1280, 390];
    for await (const kind of crawl(page, site, (!isAll && cluster.inShortRun) || /^/)) {
      for (const width of widths) {
        await changeScreen(width);
        const faults: Fault[] = [];
        if (kind === "/" && width === 1280) {
          // The first screen counts as the page opens, with its own choice of open details.
          await page.reload();
          faults.push(...(await beyondFirstScreen(page, cluster.firstScreen ?? [])));
        }
        if (width === widths[0]) faults.push(...(await plainManualPaths(page)));
        await setDetails(page, false);
        faults.push(...(await layoutFaults(page)));
        if (await setDetails(page, true)) faults.push(...(await layoutFaults(page)));
        expect(await page.evaluate("matchMedia('(pointer: coarse)').matches")).toBe(width === 390);
        found.push(...faults.map((fault) => ({ ...fault, width, page: kind })));
      }
      widths.reverse();
    }
    return summary(found);
  }

  for (const [turn, cluster] of clusters.entries()) {
    // The first screen and the header during an alarm must fit in both languages.
    const languages = cluster.firstScreen ? ["en", "ko"] : inTurn(["en", "ko"], turn);
    test.each(languages)(`${cluster.name}, %s`, async (language) => {
      const site = await cluster.open();
      const page = await browser.context.newPage();
      try {
        await page.emulateMedia({ reducedMotion: "reduce" });
        await browser.context.clearCookies();
        await browser.context.addCookies([{ name: "metallb_language", value: language, url: site.origin }]);
        expect((await faultsOf(page, site, cluster)).join("\n")).toBe("");
      } finally {
        await page.close();
        await site.close();
      }
    });
  }
});
