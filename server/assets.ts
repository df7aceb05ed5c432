/** The files that the browser loads: styles, scripts and the vendored htmx. Part of the bundle. */

import type { Context } from "hono";

import appJs from "../public/app.js" with { type: "text" };
import baseCss from "../public/base.css" with { type: "text" };
import chartsCss from "../public/charts.css" with { type: "text" };
import componentsCss from "../public/components.css" with { type: "text" };
import formsCss from "../public/forms.css" with { type: "text" };
import formsJs from "../public/forms.js" with { type: "text" };
import iconSvg from "../public/icon.svg" with { type: "text" };
import layoutCss from "../public/layout.css" with { type: "text" };
import liveJs from "../public/live.js" with { type: "text" };
import manualCss from "../public/manual.css" with { type: "text" };
import mapCss from "../public/map.css" with { type: "text" };
import panelsCss from "../public/panels.css" with { type: "text" };
import resetCss from "../public/reset.css" with { type: "text" };
import setupCss from "../public/setup.css" with { type: "text" };
import streamJs from "../public/stream.js" with { type: "text" };
import timelineCss from "../public/timeline.css" with { type: "text" };
import tokensCss from "../public/tokens.css" with { type: "text" };
import htmxJs from "../public/vendor/htmx.min.js" with { type: "text" };
import workerJs from "../public/worker.js" with { type: "text" };

interface Asset {
  body: string;
  contentType: string;
  /** Hash of the content: a changed file gets a new URL, so browsers can cache it forever. */
  hash: string;
}

const css = "text/css; charset=utf-8";
const javascript = "text/javascript; charset=utf-8";

const styles = [
  resetCss,
  tokensCss,
  baseCss,
  layoutCss,
  panelsCss,
  componentsCss,
  timelineCss,
  chartsCss,
  mapCss,
  formsCss,
  setupCss,
  manualCss,
];

export const assets: ReadonlyMap<string, Asset> = new Map([
  ["console.css", assetOf(styles.join("\n"), css)],
  ["icon.svg", assetOf(iconSvg, "image/svg+xml")],
  // One file: a deferred htmx starts by its own timer, which can fire before the next script has loaded.
  ["console.js", assetOf([htmxJs, appJs, formsJs, streamJs, liveJs].join("\n;\n"), javascript)],
  ["worker.js", assetOf([streamJs, workerJs].join("\n;\n"), javascript)],
]);

function assetOf(body: string, contentType: string): Asset {
  return { body, contentType, hash: Bun.SHA256.hash(body, "hex").slice(0, 12) };
}

/** The URL of a file, with its hash. */
export function asset(name: string): string {
  const found = assets.get(name);
  if (!found) throw new Error(`asset: no file "${name}" in public/`);
  return `/assets/${name}?v=${found.hash}`;
}

/** Files of `public/`. A URL with the right hash can be cached forever; any other is revalidated. */
export function serveAsset(c: Context): Response {
  const found = assets.get(c.req.param("name") ?? "");
  if (!found) return c.text("no such file", 404);
  const isExact = c.req.query("v") === found.hash;
  return c.body(found.body, 200, {
    "Content-Type": found.contentType,
    "Cache-Control": isExact ? "public, max-age=31536000, immutable" : "no-cache",
    ETag: `"${found.hash}"`,
  });
}
