/** Safe mode in a browser: the preview names what moves, and open pages follow the change. */
import { describe, expect } from "bun:test";
import { safeModeName } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import { ownNamespace } from "../integration/controller_support.ts";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { openScene } from "./scenes.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;

describe.skipIf(noBrowser !== undefined)(`safe mode in a browser${reason}`, () => {
  const browser = useBrowser();

  test("an admin previews and enters it, and the banner of another page follows", async () => {
    const scene = await openScene();
    try {
      const { announcers } = scene.state.speakers;
      const [address] = scene.state.groups.addressesOf("shop/web");
      const [faulty] = announcers.answeringFor(address);
      const facts = { ...announcers.stateOf(faulty).facts, isAnswering: false };
      scene.cluster.speaker(faulty, { ...announcers.stateOf(faulty), facts });
      const other = await browser.context.newPage();
      await other.goto(scene.login);
      const page = await browser.context.newPage();
      await page.goto(`${scene.origin}/safe-mode`);

      await page.getByRole("button", { name: "Enter safe mode" }).click();
      const row = page.getByRole("row", { name: address });
      expect(await row.locator('[data-tone="warning"]').textContent()).toBe(faulty);
      expect(await page.locator(".effects").textContent()).toContain(
        "no node forwards connections in safe mode",
      );
      await page.getByRole("button", { name: "Enter safe mode" }).click();
      await page.getByText("3 speakers have not confirmed safe mode").waitFor();

      const kept = { feature: "egress", tables: ["inet metallb_egress"], routes: 2, routingRules: 1 };
      scene.report((node) => ({ safeMode: node === "edge-3" ? [] : [kept] }));
      await page.getByText("All 3 speakers are in safe mode").waitFor();
      expect(await page.getByRole("row", { name: "metallb_egress" }).textContent()).toContain(
        "edge-1, edge-2",
      );

      await other.bringToFront();
      const banner = other.locator(".banner").getByRole("link", { name: "Safe mode is on" });
      await banner.waitFor();
      await scene.api.client.remove(resources.configMaps, safeModeName, ownNamespace);
      await banner.waitFor({ state: "detached" });
    } finally {
      await scene.close();
    }
  }, 120_000);
});
