/** The console's forms in Chromium, on a running controller. With MLBT_SCREENSHOTS it keeps pictures in .artifacts/forms. */
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { inTurn } from "../run_all/runs.ts";
import { eventually } from "../support/eventually.ts";
import { forgetInput, noBrowser, test, useBrowser, withDialog } from "./browser.ts";

setDefaultTimeout(120_000);
const longName = "a-service-with-a-name-that-is-as-long-as-kubernetes-allows-it-x";

describe.skipIf(noBrowser !== undefined).each(inTurn([true, false], 0))(
  `forms, script: %p${noBrowser ? ` (${noBrowser})` : ""}`,
  (hasScript) => {
    let cluster: TestCluster;
    let page: Page;
    let origin: string;
    const errors: string[] = [];

    const patchPool = (name: string, body: object) =>
      cluster.client.patch(resources.ipAddressPools, { name, namespace: ownNamespace }, "merge", body, {
        fieldManager: "kubectl-edit",
      });

    const browser = useBrowser(
      (opened) => {
        page = opened;
        page.setDefaultTimeout(15_000);
        page.on("pageerror", (error) => errors.push(String(error)));
      },
      { javaScriptEnabled: hasScript },
    );
    beforeAll(async () => {
      cluster = await TestCluster.start();
      await cluster.pool("first", ["192.0.2.0/28"]);
      await cluster.pool("other", ["192.0.2.16/28"]);
      await cluster.pool("only-v6", ["2001:db8::/120"]);
      await cluster.pool("only-bank", ["192.0.2.32/28"]);
      await patchPool("only-bank", { spec: { serviceAllocation: { namespaces: ["bank"] } } });
      origin = `http://127.0.0.1:${(await cluster.startController()).port}`;
      for (const name of ["web", longName]) {
        await cluster.service(name);
        await eventually("it has an address", async () => (await cluster.addressesOf(name))[0]);
      }
      cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
      await page.goto(`${origin}/login?token=admin`);
    });
    afterEach(async () => {
      await browser.context.clearCookies({ name: "metallb_language" });
      await cluster.client.remove(resources.ipAddressPools, "many", ownNamespace).catch(() => {});
      expect(errors.splice(0), "no script has failed").toEqual([]);
    });
    afterAll(() => cluster?.stop());

    const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
    const ranges = () => page.getByRole("textbox", { name: "Address ranges" });
    async function preview(): Promise<void> {
      await click("Preview");
      await page.locator("#confirm").waitFor();
    }

    /** In both themes, wide and narrow: axe finds nothing, and the page fits the screen. */
    async function judge(name: string): Promise<void> {
      if (!hasScript) return;
      await page.evaluate(axe.source);
      for (const [width, colorScheme] of [
        [390, "dark"],
        [1440, "light"],
      ] as const) {
        await page.setViewportSize({ width, height: 900 });
        await page.emulateMedia({ colorScheme });
        if (process.env.MLBT_SCREENSHOTS) {
          await page.screenshot({
            path: join(import.meta.dir, `../../.artifacts/forms/${name}-${width}.png`),
            fullPage: true,
          });
        }
        const { violations } = (await page.evaluate(
          "axe.run({ resultTypes: ['violations'] })",
        )) as axe.AxeResults;
        expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(width);
      }
    }

    test("each error is at its field, also at a folded one", async () => {
      await page.goto(`${origin}/configuration/new/IPAddressPool`);
      const coolDown = page.getByLabel("Cool-down before reuse");
      expect(await coolDown.isVisible()).toBe(false);
      await judge("new");
      await page.getByLabel("Name", { exact: true }).fill("third");
      await ranges().fill("192.0.2.64-192.0.2.999");
      await page.getByText("More settings").click();
      await coolDown.fill("soon");
      await page.getByText("More settings").click();
      await click("Preview");
      await page.locator("#field-spec-addresses-error").getByText("192.0.2.999").waitFor();
      await page.locator("details .error").getByText("soon").waitFor();
      expect(await page.locator("[aria-invalid=true]").count()).toBe(2);
      await judge("errors");
      await ranges().fill("192.0.2.64/28");
      await coolDown.fill("");
      await preview();
      expect(await page.locator(".diff").textContent()).not.toContain("soon");
    });

    test("errors are in Korean, too", async () => {
      await browser.context.addCookies([{ name: "metallb_language", value: "ko", url: origin }]);
      await page.goto(`${origin}/configuration/new/BGPPeer`);
      await page.getByLabel("이름", { exact: true }).fill("Router!");
      await page.getByLabel("라우터 ASN").fill("abc");
      await click("미리 보기");
      for (const field of ["metadata-name", "spec-peerASN", "spec-myASN"]) {
        expect(await page.locator(`#field-${field}-error`).textContent()).toMatch(/[가-힣]/);
      }
      await judge("korean");
    });

    test("a name that is taken is an error of the name", async () => {
      await page.goto(`${origin}/configuration/new/IPAddressPool`);
      await page.getByLabel("Name", { exact: true }).fill("first");
      await ranges().fill("192.0.2.64/28");
      await click("Preview");
      await page.locator("#field-metadata-name-error").getByText("exists already").waitFor();
    });

    test("Back and Cancel keep the input, and the version that was opened", async () => {
      await page.goto(`${origin}/pools/first`);
      await page.getByRole("link", { name: "Edit: first" }).click();
      await ranges().fill("192.0.2.8/29");
      await preview();
      await judge("preview");
      await patchPool("first", { spec: { avoidBuggyIPs: true } });
      await page.goBack();
      await eventually("the input is back", async () => (await ranges().inputValue()) === "192.0.2.8/29");
      await preview();
      await click("Cancel");
      expect(await ranges().inputValue()).toBe("192.0.2.8/29");
      await preview();
      await click("Save pool first");
      await page.getByRole("status").getByText("Saved").waitFor();
      const { spec } = await cluster.client.get(resources.ipAddressPools, "first", ownNamespace);
      expect(spec).toMatchObject({ addresses: ["192.0.2.8/29"], avoidBuggyIPs: true });
    });

    test("a conflict shows the other value beside the input", async () => {
      await page.goto(`${origin}/configuration/edit/IPAddressPool/other`);
      await ranges().fill("192.0.2.16/29");
      await patchPool("other", { spec: { addresses: ["192.0.2.16/28", "192.0.2.128/28"] } });
      await click("Preview");
      await page.getByRole("alert").getByText("192.0.2.128/28").waitFor();
      expect(await ranges().inputValue()).toBe("192.0.2.16/29");
      await judge("conflict");
      await preview();
    });

    test("the editor shows the fields or the YAML, and converts when the user switches", async () => {
      await page.goto(`${origin}/configuration/new/IPAddressPool`);
      const yaml = page.getByRole("textbox", { name: "YAML" });
      await page.getByLabel("Name", { exact: true }).fill("third");
      await ranges().fill("192.0.2.64 / 28\n192.0.2.96 to 192.0.2.99");
      await page.getByLabel("Namespaces").fill("shop, bank");
      expect(await yaml.count()).toBe(0);
      await click("Edit as YAML");
      const text = await yaml.inputValue();
      expect(Bun.YAML.parse(text).spec).toEqual({
        addresses: ["192.0.2.64/28", "192.0.2.96-192.0.2.99"],
        serviceAllocation: { namespaces: ["shop", "bank"] },
      });
      await judge("yaml");
      await yaml.fill(text.replace("/28", "/29"));
      await preview();
      await click("Cancel");
      await yaml.waitFor();
      await click("Edit as a form");
      expect(await ranges().inputValue()).toBe("192.0.2.64/29\n192.0.2.96-192.0.2.99");
    });

    if (hasScript) {
      test("the browser asks before it leaves only while the form differs from what is stored", async () => {
        await page.goto(`${origin}/configuration/edit/IPAddressPool/only-v6`);
        const stored = await ranges().inputValue();
        await ranges().fill("2001:db8::/121");
        await ranges().fill(stored);
        await click("Edit as YAML");
        await page.getByRole("textbox", { name: "YAML" }).waitFor();
        await page.reload();
        await ranges().fill("2001:db8::/121");
        await preview();
        await withDialog(() => page.reload());
        await ranges().fill("2001:db8::/121");
        await page.getByRole("link", { name: "Discard" }).click();
        await page.getByRole("link", { name: "Edit: only-v6" }).click();
        await ranges().fill("2001:db8::/121");
        await preview();
        await click("Save pool only-v6");
        await page.getByRole("status").getByText("Saved").waitFor();
        await page.reload();
        await page.goBack();
        await eventually(
          "the editor has the stored value",
          async () => (await ranges().inputValue()) === "2001:db8::/121",
        );
      });
    }

    test("Cancel of a button's preview leads back to its page", async () => {
      await page.goto(`${origin}/configuration`);
      await click("Delete: other");
      await page.getByRole("link", { name: "Cancel" }).click();
      await page.getByRole("button", { name: "Delete: other" }).waitFor();
      expect(page.url()).toBe(`${origin}/configuration`);
    });

    test("Services with long names have a row each, and the page fits the screen", async () => {
      const names = Array.from({ length: 10 }, (_, index) => `${longName.slice(2)}${index}`);
      await cluster.pool("many", ["2001:db8:1111:2222:3333:4444:5555:0/120", "198.51.100.0/24"]);
      await patchPool("many", { spec: { autoAssign: false } });
      for (const name of names) await cluster.service(name, { "metallb.io/address-pool": "many" });
      for (const name of names)
        await eventually("it has an address", async () => (await cluster.addressesOf(name))[0]);
      await page.goto(`${origin}/pools/many`);
      await click("Delete: many");
      await page.getByRole("heading", { name: "Delete pool many" }).waitFor();
      expect(await page.getByRole("rowheader").allTextContents()).toEqual(
        names.map((name) => `default/${name}`),
      );
      await judge("effects");
      await click("Delete pool many");
      await page.getByRole("status").getByText("Deleted").waitFor();
    });

    test("only pools that can serve the Service are offered", async () => {
      await page.goto(`${origin}/services/default/web`);
      expect(await page.getByLabel("Move to pool").locator("option").allTextContents()).toEqual(["other"]);
      await page.goto(`${origin}/playground`);
      const offered = page.getByLabel("Pool", { exact: true }).locator("option");
      expect(await offered.allTextContents()).toEqual(["–", "first", "other"]);
      await judge("playground");
    });

    test("the short forms keep their input, and show errors at their fields", async () => {
      await page.goto(`${origin}/services/default/web`);
      await page.getByText("Change address or node").click();
      const pin = page.getByLabel("Keep this address");
      await pin.fill("192.0.2");
      await pin.press("Enter");
      await page.locator("#pin-address-error").getByText("192.0.2").waitFor();
      await judge("pin");
      await pin.fill("192.0.2.14");
      await preview();
      await click("Cancel");
      expect(await pin.inputValue()).toBe("192.0.2.14");
      await forgetInput(page);
      await page.goto(`${origin}/pools/other`);
      await page.getByLabel("for Service").fill("web");
      await page.getByLabel("for Service").press("Enter");
      await page.locator("#reserve-for-error").getByText("namespace/name").waitFor();
    });

    test("Cancel leads back to the Service that was tried", async () => {
      await page.goto(`${origin}/playground`);
      await page.getByLabel("Name", { exact: true }).fill("tried");
      await page.getByLabel("Name", { exact: true }).press("Enter");
      await page.getByRole("heading", { name: "default/tried" }).waitFor();
      await click("Create this Service…");
      await click("Cancel");
      expect(await page.getByLabel("Name", { exact: true }).inputValue()).toBe("tried");
    });

    test("Back keeps the address that was to be pinned", async () => {
      await page.goto(`${origin}/services/default/web`);
      await page.getByText("Change address or node").click();
      const pin = page.getByLabel("Keep this address");
      await pin.fill("192.0.2.14");
      await pin.press("Enter");
      await page.locator("#confirm").waitFor();
      await page.goBack();
      await eventually("the input is back", async () => (await pin.inputValue()) === "192.0.2.14");
    });
  },
);
