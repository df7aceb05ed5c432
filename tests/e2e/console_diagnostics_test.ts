/** How an admin finds a fault with the console, on the sandbox. */
import { afterAll, beforeAll, describe, expect, onTestFinished, setDefaultTimeout } from "bun:test";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import * as v from "valibot";
import { operations } from "#server/api/operations.ts";
import { noBrowser, test, useBrowser } from "../console/browser.ts";
import { eventually } from "../support/eventually.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { demo, firstPool, l2Advertisement } from "./support/manifests.ts";
import { leaderOf } from "./support/observe.ts";

const lacking = missing() ?? noBrowser;
/** Screenshots are kept here after the run. */
const artifacts = join(import.meta.dir, "..", "..", ".artifacts", "diagnostics");
setDefaultTimeout(120_000);

const address = "192.168.1.240";
const oldConfig = `
apiVersion: v1
kind: ConfigMap
metadata:
  name: old
  namespace: metallb-system
data:
  config.json: '{"peers":[{"password":"hunter2"}]}'
`;
const peer = `
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
spec:
  myASN: 64512
  peerASN: 64513
  peerAddress: 192.168.1.1
`;

describe.skipIf(lacking !== undefined)(`diagnostics${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let page: Page;
  let announcer: string;
  let other: string;

  const browser = useBrowser((opened) => {
    page = opened;
    page.setDefaultTimeout(15_000);
  });
  beforeAll(async () => {
    mkdirSync(artifacts, { recursive: true });
    cluster = await TestCluster.start();
    for (const manifest of [firstPool, l2Advertisement, demo, oldConfig, peer]) await cluster.apply(manifest);
    announcer = (await eventually("a node announces", () => leaderOf(cluster, address))) as string;
    other = ["node1", "node2", "node3"].find((node) => node !== announcer) ?? "";
    await page.goto(cluster.loginUrl);
    await eventually("the controller has every speaker's report", async () => {
      const read = async (path: string) => (await page.request.get(`${origin()}/api/v1/${path}`)).text();
      for (const node of ["node1", "node2", "node3"])
        if (!(await read(`speakers/${node}`)).includes("192.168.1.0/24")) return false;
      return (await read("services/default/metallb-demo")).includes('"health":"answers"');
    });
  }, 120_000);

  afterAll(() => cluster?.stop());

  const origin = () => new URL(cluster.loginUrl).origin;

  async function ask(node: string, target: string, port = ""): Promise<void> {
    await page.goto(`${origin()}/diagnostics`);
    await page.getByLabel("Node", { exact: true }).selectOption(node);
    await page.getByLabel("Address", { exact: true }).fill(target);
    await page.getByLabel("TCP port").fill(port);
    await page.getByRole("button", { name: "Ask" }).click();
  }

  /** Wide and narrow, in both languages and themes: nothing is cut off, and axe reports no violation. */
  async function look(name: string): Promise<void> {
    for (const [language, colorScheme] of [
      ["en", "light"],
      ["ko", "dark"],
    ] as const) {
      await browser.context.addCookies([{ name: "metallb_language", value: language, url: origin() }]);
      await page.emulateMedia({ colorScheme });
      for (const width of [1440, 390]) {
        await page.setViewportSize({ width, height: 900 });
        await page.goto(`${origin()}/diagnostics?address=${address}&node=${other}`);
        await page.locator("#probe-port").fill("");
        await page.getByRole("button", { name: /^(Ask|확인)$/ }).click();
        await page.getByRole("status").waitFor();
        if (process.env.MLBT_SCREENSHOTS)
          await page.screenshot({
            path: join(artifacts, `${name}-${width}-${language}.png`),
            fullPage: true,
          });
        expect(await page.evaluate("document.documentElement.scrollWidth - innerWidth")).toBe(0);
        await page.evaluate(axe.source);
        const { violations } = (await page.evaluate(
          "axe.run({ resultTypes: ['violations'] })",
        )) as axe.AxeResults;
        expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
      }
    }
  }

  test("another node finds the announcer by ARP", async () => {
    await ask(other, address);
    await page.getByText(`which is the announcer, ${announcer}`).waitFor();
    await ask(announcer, address);
    await page.getByText("Choose another node").waitFor();
  });

  test("one port of the Service is open, another is closed", async () => {
    await ask(other, address, "80");
    await page.getByText(`${address} port 80 accepts a connection from ${other}`).waitFor();
    await ask(other, address, "81");
    await page.getByText(`No connection from ${other} to ${address} port 81`).waitFor();
  });

  test("probes of a free address of the pool and of one outside the pools", async () => {
    await ask(other, "192.168.1.249");
    await page.getByText("no node announces it on layer 2").waitFor();
    await ask(other, "192.168.1.1");
    await page.getByText("192.168.1.1 is in no pool").waitFor();
  });

  test("the page looks right, and axe reports no violation", async () => {
    onTestFinished(async () => {
      await browser.context.addCookies([{ name: "metallb_language", value: "en", url: origin() }]);
      await page.setViewportSize({ width: 1440, height: 900 });
    });
    await look("diagnostics");
  });

  test("the bundle has objects, logs and the speakers' reports, and no password", async () => {
    await page.goto(`${origin()}/diagnostics`);
    const coming = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download" }).click();
    const archive = new Bun.Archive(await Bun.file(await (await coming).path()).bytes());
    const files = await archive.files();
    expect([...files.keys()]).toEqual(
      expect.arrayContaining([
        "metallb-bundle/overview.json",
        "metallb-bundle/objects/metallb.io/ipaddresspools.yaml",
        "metallb-bundle/objects/core/configmaps.yaml",
        "metallb-bundle/speakers/node1.json",
      ]),
    );
    const texts = await Promise.all([...files.values()].map((file) => file.text()));
    expect(texts.join("\n")).not.toContain("hunter2");
  });

  test("the API answers as its OpenAPI document describes", async () => {
    const get = async (path: string) => {
      const answer = await page.request.get(`${origin()}/api/v1${path}`);
      return { status: answer.status(), body: await answer.json() };
    };
    expect((await get("/openapi.json")).body.openapi).toBe("3.1.0");
    await cluster.kubectl("scale", "deployment/metallb-demo", "--replicas=0");
    const { id } = await eventually("an incident", async () => (await get("/incidents")).body.rows[0]);
    await cluster.kubectl("scale", "deployment/metallb-demo", "--replicas=1");
    for (const { path, answer } of operations) {
      if (path === "/shadow") continue;
      const full = path
        .replace("{namespace}/{name}", "default/metallb-demo")
        .replace("{name}", "first-pool")
        .replace("{id}", id)
        .replace("{node}", "node1")
        .replace("{peer}", "router");
      const { status, body } = await get(full);
      expect([path, status, v.safeParse(answer, body).issues]).toEqual([path, 200, undefined]);
    }
  });
});
