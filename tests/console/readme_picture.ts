/**
 * Retakes the README's picture, the overview of a healthy cluster:
 *
 * ```sh
 * bun tests/console/readme_picture.ts [file]   # default: docs/images/overview.png
 * ```
 */

import { join } from "node:path";
import { openBrowser } from "./browser.ts";
import { openScene } from "./scenes.ts";

const [path = join(import.meta.dir, "../../docs/images/overview.png")] = process.argv.slice(2);

const scene = await openScene({ nodes: 3, services: 6, wasObserved: true });
const browser = await openBrowser();
try {
  scene.countTraffic();
  const page = await browser.context.newPage();
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.emulateMedia({ colorScheme: "light", reducedMotion: "reduce" });
  await page.goto(scene.login);
  // The new controller closes the gap in the history with its first observation.
  await page.getByText("No controller was observing").waitFor({ state: "detached" });
  await page.screenshot({ path });
  console.log(path);
} finally {
  await browser.close();
  await scene.close();
}
process.exit(0);
