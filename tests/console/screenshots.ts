/**
 * Photographs every page in both themes, both languages, two sizes of screen and three sizes of cluster:
 *
 * ```sh
 * bun tests/console/screenshots.ts [part of a file name]   # into .artifacts/console/
 * ```
 */

import { mkdirSync } from "node:fs";
import { serve } from "#server/mod.ts";
import { openBrowser } from "./browser.ts";
import { goodToken } from "./fixture_port.ts";
import { fillCluster, openRealConsole, realToken } from "./real_console.ts";
import { openScene } from "./scenes.ts";
import { serveConsole } from "./served.ts";
import { emptyWorld, largeSize, makeAnnotatedWorld, makeWorld, smallSize, type World } from "./world/mod.ts";

const folder = ".artifacts/console";
const [wanted = ""] = process.argv.slice(2);
const scenes: Record<string, () => World> = {
  small: () => makeWorld(smallSize),
  large: () => makeWorld(largeSize),
  full: () => makeWorld({ ...largeSize, nodes: 7, pools: 2, poolSize: 4_096, services: 5_000, peers: 2 }),
  middle: () => makeWorld({ nodes: 5, pools: 5, poolSize: 200, services: 700, peers: 3 }),
  annotations: makeAnnotatedWorld,
  empty: emptyWorld,
};
/** Pages that write or predict, on a real controller. */
const acting: Record<string, string> = {
  playground: "/playground",
  service: "/services/default/s1",
  speaker: "/speakers/node1",
  failure: "/?node=node1&if=fails",
  pool: "/pools/first",
  configuration: "/configuration",
  editor: "/configuration/edit/IPAddressPool/first",
  peer: "/configuration/new/BGPPeer",
  safemode: "/safe-mode",
  preview: "/playground",
};
const pages: Record<string, string> = {
  overview: "/",
  pools: "/pools",
  pool: "/pools/first-pool",
  services: "/services",
  service: "/services/shop/web-1",
  waiting: "/services/billing/queue-3",
  quota: "/services/sandbox/waits-5",
  pending: "/services?state=pending",
  layer2: "/layer2",
  bgp: "/bgp",
  peer: "/bgp/router",
  speakers: "/speakers",
  speaker: "/speakers/node5",
  fellow: "/speakers/node4",
  configuration: "/configuration",
  incidents: "/incidents",
  history: "/history",
  search: "/search?q=1",
  missing: "/pools/nowhere",
};
const screens = { wide: { width: 1280, height: 800 }, narrow: { width: 390, height: 844 } };

mkdirSync(folder, { recursive: true });
const browser = await openBrowser();
try {
  // The argument may begin with the name of a scene.
  const [first = ""] = wanted.split("-");
  const isWanted = (scene: string) =>
    !(first in scenes || first === "acting" || first === "map") || first === scene;
  for (const [scene, makeScene] of Object.entries(scenes)) {
    if (!isWanted(scene)) continue;
    const world = makeScene();
    const { served, origin } = await serveConsole(world);
    await photograph({ scene, origin, token: goodToken, now: world.now, paths: pages });
    await served.stop();
  }
  if (isWanted("acting")) await photographActing();
  if (isWanted("map")) await photographMaps();
} finally {
  await browser.close();
}
process.exit(0);

async function photographActing(): Promise<void> {
  const size = { services: 40, nodes: 5, hasBgp: true };
  const api = await fillCluster(size);
  const { app, stop } = await openRealConsole(api, size, size.services);
  const served = await serve(app, { hostname: "127.0.0.1", port: 0 });
  const origin = `http://127.0.0.1:${served.port}`;
  await photograph({ scene: "acting", origin, token: realToken, now: Date.now(), paths: acting });
  await served.stop();
  stop();
  api.close();
}

async function photographMaps(): Promise<void> {
  for (const [nodes, services] of [
    [1, 3],
    [3, 6],
    [50, 298],
  ]) {
    const { origin, close, ...scene } = await openScene({ nodes, services });
    const paths = { overview: "/", service: "/services/shop/web", whatif: "/?node=edge-1&if=fails" };
    const common = { origin, token: realToken, paths };
    scene.countTraffic();
    await photograph({ ...common, scene: `map-${nodes}-healthy`, now: Date.now() });
    if (nodes > 1) scene.fail("edge-2", { isNodeDead: true });
    if (nodes !== 3) await scene.setPeerAs(64777);
    if (nodes !== 3) await Bun.sleep(6_000);
    await photograph({ ...common, scene: `map-${nodes}-broken`, now: Date.now() });
    await close();
  }
}

interface Scene {
  scene: string;
  origin: string;
  token: string;
  now: number;
  paths: Record<string, string>;
}

async function photograph({ scene, origin, token, now, paths }: Scene): Promise<void> {
  const page = await browser.context.newPage();
  page.on("console", (message) => console.log(`${scene}: ${message.type()}: ${message.text()}`));
  await page.clock.install({ time: now });
  for (const [screen, viewport] of Object.entries(screens)) {
    await page.setViewportSize(viewport);
    for (const language of ["en", "ko"]) {
      for (const theme of ["light", "dark"]) {
        const look = `${scene}-${screen}-${language}-${theme}-`;
        if (!look.startsWith(wanted.slice(0, look.length)) && !wanted.startsWith("-")) continue;
        // An open page would notice that its session is gone.
        await page.goto("about:blank");
        await browser.context.clearCookies();
        await browser.context.addCookies([
          { name: "metallb_language", value: language, url: origin },
          { name: "metallb_theme", value: theme, url: origin },
        ]);
        const shoot = async (name: string, path: string) => {
          const file = `${look}${name}.png`;
          if (!file.includes(wanted)) return;
          await page.goto(origin + path);
          // The preview of creating the playground's Service.
          if (name === "preview") await page.locator('form[action="/preview"] button').first().click();
          await page.waitForTimeout(150);
          await page.screenshot({
            path: `${folder}/${file}`,
            fullPage: scene !== "large" || screen === "wide",
          });
          const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
          if (Number(overflow) > 0) console.log(`${file}: ${overflow} px wider than the screen`);
        };
        await shoot("login", "/login");
        await page.goto(`${origin}/login?token=${token}`);
        for (const [name, path] of Object.entries(paths)) await shoot(name, path);
      }
    }
  }
  await page.close();
}
