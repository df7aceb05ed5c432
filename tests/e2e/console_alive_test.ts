/** An admin keeps the console open while the controller and the API server restart. */
import { afterAll, beforeAll, describe, expect, onTestFinished, setDefaultTimeout } from "bun:test";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { startRelay } from "#sandbox/agent/relay.ts";
import { socketDirectory } from "#sandbox/lab/mod.ts";
import { noBrowser, openBrowser, test, useBrowser } from "../console/browser.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { demo, firstPool, l2Advertisement } from "./support/manifests.ts";

const lacking = missing() ?? noBrowser;
setDefaultTimeout(90_000);

describe.skipIf(lacking !== undefined)(
  `a console that stays open${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let cluster: TestCluster;
    let page: Page;
    let origin: string;

    useBrowser((opened) => {
      page = opened;
      page.setDefaultTimeout(30_000);
    });
    beforeAll(async () => {
      cluster = await TestCluster.start();
      origin = new URL(cluster.loginUrl).origin;
      for (const manifest of [firstPool, l2Advertisement, demo]) await cluster.apply(manifest);
      await page.goto(cluster.loginUrl);
      await page.locator("#stream[data-tone=good]").waitFor();
    }, 120_000);

    afterAll(() => cluster?.stop());

    test("the login survives a controller restart, and a single controller never calls itself standby", async () => {
      onTestFinished(() => startEnded(cluster));
      await page.goto(origin);
      await page.locator("#stream[data-tone=good]").waitFor();
      const words: string[] = [];
      await page.exposeFunction("heard", (word: string) => words.push(word));
      await page.evaluate(
        "new MutationObserver(() => heard(document.getElementById('strip')?.textContent ?? '')).observe(document.body, { subtree: true, childList: true, characterData: true })",
      );
      await cluster.sandbox("kill", "controller");
      await page.getByText("No contact with the controller since").waitFor();
      await cluster.sandbox("start", "controller");
      await page.locator("#stream", { hasText: "Live" }).waitFor();
      await page.getByRole("link", { name: "Pools", exact: true }).first().click();
      await page.getByRole("heading", { level: 1, name: "Pools" }).waitFor();
      await page.locator("#leadership").waitFor({ state: "detached" });
      expect(words.filter((word) => /standby/i.test(word))).toEqual([]);
    });

    test("an API server that hangs is reported, and pages still open", async () => {
      const banner = page.getByText("API server away");
      // The sandbox's own connection to the console would hang with its API server.
      const ended = new AbortController();
      onTestFinished(() => ended.abort());
      const { port } = await startRelay({
        listen: "127.0.0.1:0",
        unixSocket: join(socketDirectory(cluster.stateDirectory), "controller.sock"),
        log: quietLog,
        signal: ended.signal,
      });
      await page.goto((await cluster.sandbox("login")).trim().replace(origin, `http://127.0.0.1:${port}`));
      await page.locator("#stream", { hasText: "Live" }).waitFor();
      cluster.freeze(true);
      try {
        await banner.waitFor();
        await page.getByRole("link", { name: "Services", exact: true }).first().click();
        await page.getByRole("heading", { level: 1, name: "Services" }).waitFor();
      } finally {
        cluster.freeze(false);
      }
      await banner.waitFor({ state: "detached" });
    });

    test("a used login link explains how to get a new one, and the new one works", async () => {
      const stranger = await openBrowser();
      const other = await stranger.context.newPage();
      await other.goto(cluster.loginUrl);
      await other.getByText("metallb sandbox login").waitFor();
      await other.goto((await cluster.sandbox("login")).trim());
      await other.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
      await stranger.close();
    });

    test("an account with rights in one namespace sees the Services there", async () => {
      await cluster.kubectl("create", "namespace", "shop");
      await cluster.kubectl("-n", "shop", "create", "serviceaccount", "dev");
      await cluster.kubectl(
        ...["-n", "shop", "create", "rolebinding", "dev"],
        ...["--clusterrole=view", "--serviceaccount=shop:dev"],
      );
      await cluster.kubectl(
        ...["-n", "shop", "create", "service", "loadbalancer", "cart"],
        ...["--tcp=80:80"],
      );
      const token = (await cluster.kubectl("-n", "shop", "create", "token", "dev")).trim();
      const developer = await openBrowser();
      const own = await developer.context.newPage();
      await own.goto(origin);
      await own.getByLabel("Kubernetes bearer token").fill(token);
      await own.getByRole("button", { name: "Log in" }).click();
      await own.getByRole("link", { name: "cart" }).first().waitFor();
      expect(await own.getByText("metallb-demo").count()).toBe(0);
      await own.goto(`${origin}/pools`);
      await own.getByText("Your account may see the Services in: shop").waitFor();
      await developer.close();
    });
  },
);

const quietLog = { debug() {}, info() {}, warn() {}, error() {} };
