/** An admin's day in the console, on the sandbox. kubectl is used only for what is not load balancing. */
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { words } from "#server/mod.ts";
import { noBrowser, test, useBrowser } from "../console/browser.ts";
import { FormClient } from "../console/form_client.ts";
import { eventually } from "../support/eventually.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { demo } from "./support/manifests.ts";
import { leaderOf } from "./support/observe.ts";

const lacking = missing() ?? noBrowser;
/** Screenshots are kept here after the run. */
const artifacts = join(import.meta.dir, "..", "..", ".artifacts", "acts");
setDefaultTimeout(120_000);

describe.skipIf(lacking !== undefined)(
  `changes in the console${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let cluster: TestCluster;
    let page: Page;
    const complaints: string[] = [];

    useBrowser((opened) => {
      page = opened;
      page.setDefaultTimeout(15_000);
      page.on("console", (message) => {
        if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
      });
      page.on("pageerror", (error) => complaints.push(String(error)));
    });
    beforeAll(async () => {
      mkdirSync(artifacts, { recursive: true });
      cluster = await TestCluster.start();
      await cluster.apply(demo);
      await page.goto(cluster.loginUrl);
    }, 120_000);

    afterEach(() => {
      // The browser itself logs the 422 answer for the rejected pool.
      expect(complaints.filter((text) => !text.includes("422"))).toEqual([]);
    });
    afterAll(() => cluster?.stop());

    const origin = () => new URL(cluster.loginUrl).origin;

    /** Takes the current page in both themes and languages, wide and narrow. */
    async function shoot(name: string): Promise<void> {
      if (!process.env.MLBT_SCREENSHOTS) return;
      for (const width of [1440, 390]) {
        await page.setViewportSize({ width, height: 900 });
        for (const theme of ["light", "dark"] as const) {
          await page.emulateMedia({ colorScheme: theme });
          await page.screenshot({ path: join(artifacts, `${name}-${width}-${theme}.png`), fullPage: true });
        }
        const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
        expect(`${name} at ${width}: ${overflow} px too wide`).toBe(`${name} at ${width}: 0 px too wide`);
      }
      await page.setViewportSize({ width: 1440, height: 900 });
    }

    const apply = async () => {
      await page.locator("#confirm").click();
      await page
        .getByRole("status")
        .getByText(/Created|Saved/)
        .waitFor();
    };

    /** The form creates a pool and shows its YAML. */
    async function createPool(): Promise<void> {
      await page.goto(`${origin()}/configuration`);
      await page.getByRole("link", { name: "IPAddressPool" }).click();
      await page.getByLabel("Name", { exact: true }).fill("first");
      await page.getByLabel("Address ranges").fill("192.168.1.240-192.168.1.245");
      await page.getByRole("button", { name: "Edit as YAML" }).click();
      const yaml = page.getByRole("textbox", { name: "YAML" });
      expect(await yaml.inputValue()).toContain("192.168.1.240-192.168.1.245");
      expect(await yaml.inputValue()).toContain("name: first");
      await shoot("editor");
      await page.getByRole("button", { name: "Preview", exact: true }).click();
      await page.getByRole("heading", { name: "Create pool first" }).waitFor();
      await page.getByText("default/metallb-demo").or(page.getByText("metallb-demo")).first().waitFor();
      await shoot("preview");
      await apply();
      expect(new URL(page.url()).pathname).toBe("/pools/first");
      await page.locator("td", { hasText: "metallb-demo" }).first().waitFor();
    }

    /** An advertisement is created as YAML, and the address is announced. */
    async function createAdvertisement(): Promise<void> {
      await page.goto(`${origin()}/configuration/new/L2Advertisement`);
      await page.getByRole("button", { name: "Edit as YAML" }).click();
      await page
        .getByRole("textbox", { name: "YAML" })
        .fill("apiVersion: metallb.io/v1beta1\nkind: L2Advertisement\nmetadata:\n  name: all\nspec: {}\n");
      await page.getByRole("button", { name: "Preview", exact: true }).click();
      await page.getByRole("heading", { name: "Create L2Advertisement all" }).waitFor();
      await apply();
      await eventually("a node announces", () => leaderOf(cluster, "192.168.1.240"));
    }

    /** What the webhook refuses stays in the editor, with the reason at its field. */
    async function mistypeRange(): Promise<void> {
      await page.goto(`${origin()}/configuration/edit/IPAddressPool/first`);
      await page.getByLabel("Address ranges").fill("192.168.1.240-192.168.1.9999");
      await page.getByRole("button", { name: "Preview", exact: true }).click();
      await page.locator("#field-spec-addresses-error").getByText("192.168.1.9999").waitFor();
      expect(await page.getByLabel("Address ranges").inputValue()).toContain("9999");
      await shoot("refused");
      await page.getByRole("link", { name: "Discard" }).click();
      await page.getByRole("heading", { level: 1, name: "first", exact: true }).waitFor();
    }

    /** Shrinking a pool names the Service that would lose its address. */
    async function previewShrinking(): Promise<void> {
      await page.goto(`${origin()}/configuration/edit/IPAddressPool/first`);
      await page.getByLabel("Address ranges").fill("192.168.1.242-192.168.1.245");
      await page.getByRole("button", { name: "Preview", exact: true }).click();
      const row = page.locator("tr", { hasText: "metallb-demo" });
      await row.getByText("192.168.1.242", { exact: true }).waitFor();
      await shoot("shrink");
      await page.getByRole("button", { name: "Cancel" }).click();
      await page.getByRole("link", { name: "Discard" }).click();
      await page.getByRole("heading", { level: 1, name: "first" }).waitFor();
    }

    /** A Service gets another address from its page. */
    async function pinAddress(): Promise<void> {
      await page.goto(`${origin()}/services/default/metallb-demo`);
      await page.getByText("Change address or node").click();
      await page.getByLabel("Keep this address").fill("192.168.1.244");
      await shoot("service");
      await page.getByLabel("Keep this address").press("Enter");
      await page
        .getByRole("heading", { name: "Give default/metallb-demo the address 192.168.1.244" })
        .waitFor();
      await apply();
      await page.getByText("192.168.1.244").first().waitFor();
      await page.getByText("Change address or node").click();
      await page.getByRole("button", { name: "Allow any address" }).waitFor();
    }

    /** The page shows what a node failure would do; draining moves the addresses, and the node resumes. */
    async function drainNode(): Promise<void> {
      // When the node with a Service's only Pod fails, no candidate is left.
      await cluster.kubectl("scale", "deployment", "metallb-demo", "--replicas=3");
      await cluster.kubectl("rollout", "status", "deployment", "metallb-demo", "--timeout=60s");
      const node = (await eventually("a node announces", () => leaderOf(cluster, "192.168.1.244"))) as string;
      await page.goto(`${origin()}/speakers/${node}`);
      await shoot("node");
      await page.getByRole("link", { name: "What if this node fails?" }).click();
      await page.locator("summary", { hasText: words("en").t("whatIf.addresses") }).click();
      const row = page.locator("tr", { hasText: "metallb-demo" });
      await row.waitFor();
      await shoot("failure");
      const next = (await row.locator("td").last().textContent()) ?? "";
      await page.goto(`${origin()}/speakers/${node}`);
      await page.getByRole("button", { name: "Drain" }).click();
      await apply();
      const after = await eventually("another node announces", async () => {
        const leader = await leaderOf(cluster, "192.168.1.244");
        return leader !== undefined && leader !== node && leader;
      });
      expect(next).toContain(after as string);
      await page.getByRole("button", { name: "Resume" }).click();
      await apply();
      await page.getByRole("button", { name: "Drain" }).waitFor();
    }

    /** A free address can be reserved for a future Service, which then gets it. */
    async function reserveAddress(): Promise<void> {
      await page.goto(`${origin()}/pools/first`);
      await page.getByLabel("Reserve", { exact: true }).fill("192.168.1.243");
      await page.getByLabel("for Service").fill("default/later");
      await shoot("pool");
      await page.getByLabel("for Service").press("Enter");
      await page.getByRole("heading", { name: "Reserve 192.168.1.243 for default/later" }).waitFor();
      await apply();
      await cluster.kubectl("create", "service", "loadbalancer", "later", "--tcp=80:80");
      await page.locator("tr", { hasText: "192.168.1.243" }).filter({ hasText: "later" }).first().waitFor();
    }

    /** A reader sees the pages without their controls. */
    async function lookAsReader(): Promise<void> {
      await cluster.kubectl("create", "serviceaccount", "reader");
      await cluster.kubectl(
        "create",
        "clusterrole",
        "reader",
        "--verb=get,list",
        "--resource=services,nodes,ipaddresspools",
      );
      await cluster.kubectl(
        "create",
        "clusterrolebinding",
        "reader",
        "--clusterrole=reader",
        "--serviceaccount=default:reader",
      );
      const reader = await FormClient.login(
        origin(),
        (await cluster.kubectl("create", "token", "reader")).trim(),
      );
      const paths = [
        "/speakers/node1",
        "/pools/first",
        "/services/default/metallb-demo",
        "/configuration",
        "/configuration/edit/IPAddressPool/first",
      ];
      for (const path of paths) {
        const { status, html } = await reader.open(path);
        expect([path, status, html.match(/method="post"|>Edit<|configuration\/new/g)]).toEqual([
          path,
          200,
          null,
        ]);
      }
    }

    /** A deletion has a preview, too. */
    async function deleteAdvertisement(): Promise<void> {
      await page.goto(`${origin()}/configuration`);
      await shoot("configuration");
      await page.getByRole("button", { name: "Delete: all" }).click();
      await page.getByRole("heading", { name: "Delete L2Advertisement all" }).waitFor();
      await page.locator("tr", { hasText: "metallb-demo" }).waitFor();
      await shoot("delete");
      await page.getByRole("button", { name: "Delete L2Advertisement all" }).click();
      await page.getByRole("status").getByText("Deleted").waitFor();
    }

    /** The history shows each change and who made it. */
    async function readHistory(): Promise<void> {
      await page.getByRole("link", { name: "History", exact: true }).first().click();
      await page.getByRole("heading", { level: 1, name: "Incidents" }).waitFor();
      await page.getByRole("link", { name: "All entries" }).click();
      await page.getByRole("heading", { level: 1, name: "All entries" }).waitFor();
      await shoot("history");
      await page
        .getByRole("combobox", { name: words("en").t("history.filter") })
        .selectOption("configuration");
      const deleted = page.locator(".history li", { hasText: "L2Advertisement/all" });
      await deleted.filter({ hasText: "Deleted" }).getByText("sandbox-admin").waitFor();
      await page.goto(`${origin()}/services/default/metallb-demo`);
      const own = page.getByRole("region", { name: "History" });
      await own.getByText("Moved").first().waitFor();
      // The page has only the latest entries.
      await own.getByRole("link", { name: "All entries" }).click();
      await page.getByRole("heading", { level: 1, name: "All entries" }).waitFor();
      await page.locator(".history li", { hasText: "Allocated" }).first().waitFor();
    }

    test("an admin creates, changes and deletes objects, and the history has each step", async () => {
      await createPool();
      await createAdvertisement();
      await mistypeRange();
      await previewShrinking();
      await pinAddress();
      await drainNode();
      await reserveAddress();
      await lookAsReader();
      await deleteAdvertisement();
      await readHistory();
    }, 300_000);
  },
);
