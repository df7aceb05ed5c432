/** An admin sets `metallb.io/return-via` in the console, on the sandbox. */
import { afterAll, beforeAll, describe, expect } from "bun:test";
import { join } from "node:path";
import { noBrowser, test, useBrowser } from "../console/browser.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";

const lacking = missing("bird", "curl") ?? noBrowser;
const examples = join(import.meta.dir, "..", "..", "docs", "examples");

describe.skipIf(lacking !== undefined)(
  `return-via in the console${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let cluster: TestCluster;
    const browser = useBrowser();
    beforeAll(async () => {
      cluster = await TestCluster.start();
      for (const name of ["layer2", "bgp"])
        await cluster.kubectl("apply", "-f", join(examples, `${name}.yaml`));
    }, 120_000);
    afterAll(() => cluster?.stop());

    test("the form refuses a wrong value; the preview, the pool and the peer show the way back", async () => {
      const page = await browser.context.newPage();
      const { origin } = new URL(cluster.loginUrl);
      const preview = async (value: string): Promise<void> => {
        await page.getByLabel("Gateway for replies").fill(value);
        await page.getByRole("button", { name: "Preview", exact: true }).click();
      };
      await page.goto(cluster.loginUrl);
      await page.goto(`${origin}/configuration/edit/IPAddressPool/bgp-pool`);
      await page
        .locator("details", { has: page.getByLabel("Gateway for replies") })
        .locator("summary")
        .first()
        .click();
      await preview("router");
      await page.getByText('write "peer", or one gateway for each family').first().waitFor();
      await preview("peer");
      await page.getByText("leave by these BGPPeers while their sessions are up: router").waitFor();
      await page.getByRole("button", { name: "Save pool bgp-pool" }).click();
      await page.locator("#policies > summary").click();
      await page.getByText("replies leave by 192.168.1.1 (router) on node1, node2, node3").waitFor();
      await page.goto(`${origin}/bgp/router`);
      await page
        .locator("dl.facts div", { hasText: "Carries replies of pools" })
        .getByText("bgp-pool")
        .waitFor();
      const rules = await new ClusterLan(cluster).run("node1", "ip", "route", "show", "table", "10901");
      expect(rules.stdout).toContain("default via 192.168.1.1");
    }, 120_000);
  },
);
