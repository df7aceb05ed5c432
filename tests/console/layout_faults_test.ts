import { describe, expect, setDefaultTimeout } from "bun:test";
import type { Page } from "playwright-core";
import { noBrowser, screenChanger, test, useBrowser } from "./browser.ts";
import { layoutFaults } from "./layout_faults.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;
setDefaultTimeout(120_000);

const long = "a text that is much longer than its box";
const narrow = "width: 60px; white-space: nowrap";
const ellipsis = `${narrow}; overflow: hidden; text-overflow: ellipsis`;
const overlapping = `<p>first</p><p style="margin-top: -18px">second</p>`;
const inMap = (box: string): string =>
  `<svg width="300" height="200"><foreignObject width="80" height="20">${box}</foreignObject></svg>`;

const planted: [name: string, width: number, html: string, kind: string][] = [
  ["two texts on each other", 1280, overlapping, "overlap"],
  ["a button on a field", 1280, `<input><button style="margin-left: -30px"></button>`, "overlap"],
  [
    "a text that runs into the next",
    1280,
    `<div style="display: flex"><p style="${narrow}">${long}</p>next</div>`,
    "overlap",
  ],
  [
    "two labels of a chart",
    1280,
    `<svg><text y="20">first</text><text x="9" y="20">second</text></svg>`,
    "overlap",
  ],
  ["an ellipsis without a title", 1280, `<p style="${ellipsis}">${long}</p>`, "cut text"],
  ["a box of the map that is too low", 1280, inMap(`<div>${long}</div>`), "cut text"],
  ["a label beyond its chart", 1280, `<svg width="50"><text y="20">${long}</text></svg>`, "cut text"],
  ["a page that scrolls sideways", 390, `<p style="width: 500px">wide</p>`, "wide page"],
  ["a header with two rows", 1280, "<header><p>first</p><p>second</p></header>", "wrapped header"],
  ["a low button", 390, "<button>Save</button>", "small target"],
  ["a low summary", 390, "<details><summary>More</summary></details>", "small target"],
  ["a low link of the navigation", 390, `<nav><a href="/">Pools</a></nav>`, "small target"],
];

const clean = `
  <header style="display: flex; align-items: center"><h1>metallb</h1><small>admin</small></header>
  <p style="width: 90px; line-height: 1">${long}</p>
  <div title="${long}"><p style="${ellipsis}"><b>${long}</b></p></div>
  <div style="display: flex"><p style="${narrow}; overflow: auto">${long}</p>next</div>
  ${inMap(`<div title="${long}">${long}</div>`)}
  <details><summary style="height: 40px">More</summary>${overlapping}<button>Save</button></details>
  <details open><summary style="height: 40px">Menu</summary><p style="position: absolute; background: white">item</p></details>
  <p>under the menu</p>
  <div hidden>${overlapping}</div>
  <p class="visually-hidden" style="${ellipsis}">${long}</p>
  <button style="height: 40px">Save</button>
  <label style="display: block; height: 40px"><input type="checkbox"> Keep</label>
  <nav>Back to <a href="/">the pools</a></nav>`;

describe.skipIf(noBrowser !== undefined)(`the check of the layout${reason}`, () => {
  const browser = useBrowser();

  async function faultsOf(html: string, width: number) {
    const page: Page = await browser.context.newPage();
    await (await screenChanger(page))(width);
    await page.setContent(`<!doctype html><style>p { margin: 0 }</style>${html}`);
    const faults = await layoutFaults(page);
    await page.close();
    return faults;
  }

  test.each(planted)("finds %s", async (_, width, html, kind) => {
    expect((await faultsOf(html, width)).map((fault) => fault.kind)).toEqual([kind]);
  });

  test.each([1280, 390])("finds nothing on a clean page of %d px", async (width) => {
    expect(await faultsOf(clean, width)).toEqual([]);
  });

  test("allows low buttons for a mouse, and a header with two rows on a phone", async () => {
    expect(await faultsOf("<button>Save</button>", 1280)).toEqual([]);
    expect(await faultsOf("<header><p>first</p><p>second</p></header>", 390)).toEqual([]);
  });
});
