/** A newcomer's first minutes in the console, and the way back from a mistake, on the sandbox. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { forgetInput, noBrowser, test, useBrowser } from "../console/browser.ts";
import { eventually } from "../support/eventually.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { bgpService, demo } from "./support/manifests.ts";

const lacking = missing("bird", "curl") ?? noBrowser;
/** Screenshots are kept here after the run. */
const artifacts = join(import.meta.dir, "..", "..", ".artifacts", "setup");
setDefaultTimeout(120_000);

describe.skipIf(lacking !== undefined)(`the first address${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let page: Page;
  let origin: string;

  const browser = useBrowser((opened) => {
    page = opened;
    page.setDefaultTimeout(45_000);
  });
  beforeAll(async () => {
    mkdirSync(artifacts, { recursive: true });
    cluster = await TestCluster.start();
    origin = new URL(cluster.loginUrl).origin;
    await cluster.exec("client", ["ip", "address", "add", "192.168.1.245/24", "dev", "eth0"]);
    await page.goto(cluster.loginUrl);
    await eventually(
      "every speaker reports its subnet",
      async () => {
        const reports = ["node1", "node2", "node3"].map((node) =>
          page.request.get(`${origin}/api/v1/speakers/${node}`),
        );
        const texts = await Promise.all(reports.map(async (report) => (await report).text()));
        return texts.every((text) => text.includes("192.168.1.0/24"));
      },
      30_000,
    );
  }, 120_000);

  afterAll(() => cluster?.stop());

  const click = (name: string) => page.getByRole("button", { name }).first().click();
  const heading = (name: string) => page.getByRole("heading", { name }).waitFor();
  const names = async (kinds: string) =>
    (await cluster.kubectl("get", kinds, "-A", "-o=name")).trim().split("\n").filter(Boolean);
  const curl = (address: string) =>
    eventually(
      `the client reaches ${address}`,
      async () => {
        const { stdout } = await cluster.exec("client", [
          "curl",
          "-s",
          "-m2",
          "-o/dev/null",
          "-w%{http_code}",
          `http://${address}/`,
        ]);
        return stdout === "200";
      },
      30_000,
    );

  /** Wide and narrow, in both languages and themes: nothing is cut off, and axe reports no violation. */
  async function look(name: string): Promise<void> {
    for (const [value, colorScheme] of [
      ["ko", "dark"],
      ["en", "light"],
    ] as const) {
      await browser.context.addCookies([{ name: "metallb_language", value, url: origin }]);
      await page.emulateMedia({ colorScheme });
      await page.reload();
      for (const width of [390, 1440]) {
        await page.setViewportSize({ width, height: 900 });
        if (process.env.MLBT_SCREENSHOTS)
          await page.screenshot({ path: join(artifacts, `${name}-${width}-${value}.png`), fullPage: true });
        expect(await page.evaluate("document.documentElement.scrollWidth - innerWidth")).toBe(0);
      }
      await page.evaluate(axe.source);
      const { violations } = (await page.evaluate(
        "axe.run({ resultTypes: ['violations'] })",
      )) as axe.AxeResults;
      expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
    }
  }

  /** The empty Overview leads to a range that leaves out a host which answers. */
  async function openSetup(): Promise<void> {
    await page.goto(origin);
    await look("welcome");
    await page.getByRole("link", { name: "Set up addresses" }).click();
    await page.getByText("No host answers.").waitFor();
    expect(await page.getByLabel("Addresses", { exact: true }).inputValue()).toBe(
      "192.168.1.234-192.168.1.244",
    );
    await look("form");
  }

  /** A wrong range and a node's address are explained, and nothing is made. */
  async function enterWrongRanges(): Promise<void> {
    const field = page.getByLabel("Addresses", { exact: true });
    await field.fill("192.168.1.250-192.168.1.240");
    await click("Preview");
    await page.locator("#setup-addresses[aria-invalid]").waitFor();
    expect(await field.inputValue()).toBe("192.168.1.250-192.168.1.240");
    await page.screenshot({ path: join(artifacts, "wrong.png") });
    await field.fill("192.168.1.10-192.168.1.20");
    await click("Preview");
    await page.getByText("Nodes or other hosts use 192.168.1.11").waitFor();
    await forgetInput(page);
    expect(await names("ipaddresspools,l2advertisements")).toEqual([]);
  }

  /** The preview's button makes pool and advertisement and tests them, and leaves no Service. */
  async function createAndTest(): Promise<void> {
    const services = await names("services");
    await page.goto(`${origin}/setup`);
    await click("Preview");
    await click("Create the pool and test it");
    await heading("192.168.1.234 works");
    const steps = await page.locator(".steps").textContent();
    expect(steps).toMatch(/by ARP or NDP, and node\d answered/);
    expect(steps).toMatch(/port 80, through node\d, and a SYN-ACK came back/);
    expect(await names("services")).toEqual(services);
    expect(await names("ipaddresspools,l2advertisements")).toHaveLength(2);
    await look("works");
  }

  /** A Service gets an address that the client reaches, and the test then uses it. */
  async function testWithService(): Promise<void> {
    await cluster.apply(demo);
    await curl("192.168.1.234");
    await click("Test again");
    await page.getByText("Service default/metallb-demo has 192.168.1.234").waitFor();
    await heading("192.168.1.234 works");
  }

  /** The form warns of a range that another host uses, and its test fails. */
  async function testUsedRange(): Promise<void> {
    await page.goto(`${origin}/setup`);
    await page.getByLabel("Addresses", { exact: true }).fill("192.168.1.245/32");
    expect(await page.getByText("No host answers.").count()).toBe(0);
    await page.getByText("Nodes or other hosts use 192.168.1.245.").waitFor();
    await click("Preview");
    await click("Create the pool and test it");
    await heading("The address does not work yet");
    await page.screenshot({ path: join(artifacts, "fails.png") });
    expect((await names("services")).join()).not.toContain("metallb-address-test");
  }

  /** For BGP it prints the router's side; with that in BIRD the test passes, and the client gets through. */
  async function setUpBgp(): Promise<void> {
    await page.goto(`${origin}/setup?protocol=bgp`);
    await look("form-bgp");
    await page.getByLabel("Addresses", { exact: true }).fill("198.51.100.0/28");
    await page.getByLabel("Router's address").fill("192.168.1.1");
    await page.getByLabel("Name").fill("bgp-pool");
    await click("Preview");
    await click("Create the pool and test it");
    // The sandbox's router has another AS number than the suggested one, until it gets the printed configuration.
    await heading("The AS numbers of the router and the BGPPeer do not match");
    await page.getByRole("button", { name: /^Use 64501/ }).waitFor();
    await look("router");
    const file = join(cluster.stateDirectory, "printed.conf");
    writeFileSync(file, await page.locator("[data-router=bird]").textContent());
    const socket = join(cluster.stateDirectory, "sockets", "bird.sock");
    expect((await cluster.exec("router", ["birdc", "-s", socket, `configure "${file}"`])).stdout).toContain(
      "Reconfig",
    );
    await eventually(
      "the test passes",
      async () => {
        await Promise.all([page.waitForResponse(/\/setup\/test\?pool=/), click("Test again")]);
        await page.locator("form[aria-busy]").waitFor({ state: "detached" });
        return (await page.locator("#verdict").textContent()) === "198.51.100.0 works";
      },
      60_000,
    );
    await page.screenshot({ path: join(artifacts, "works-bgp.png") });
    await cluster.apply(bgpService);
    await curl("198.51.100.0");
  }

  /** With that text the router avoids a drained node. */
  async function drainNode(): Promise<void> {
    const nextHops = async () =>
      (await cluster.exec("router", ["ip", "route", "show", "198.51.100.0"])).stdout
        .match(/192\.168\.1\.\d+/g)
        ?.sort()
        .join();
    await cluster.kubectl("annotate", "node", "node1", "metallb.io/drain=true");
    await eventually("two are left", async () => (await nextHops()) === "192.168.1.12,192.168.1.13");
    await cluster.kubectl("annotate", "node", "node1", "metallb.io/drain-");
    await eventually("it is back", async () => (await nextHops())?.startsWith("192.168.1.11"));
  }

  /** The history shows a wrong AS number with its outages, and Undo mends it. */
  async function undoMistake(): Promise<void> {
    // The time before a Service's first answer is no outage.
    const isUp = async () => {
      const answer = await page.request.get(`${origin}/api/v1/availability?service=default/bgp-demo`);
      return (await answer.json()).upMs > 0;
    };
    await eventually("the Service counts as up", isUp, 60_000, 1_000);
    await cluster.kubectl(
      "patch",
      "bgppeer",
      "router",
      "-n=metallb-system",
      "--type=merge",
      '-p={"spec":{"peerASN":64777}}',
    );
    await page.goto(`${origin}/history`);
    const entry = page.locator(".history > li", { hasText: "with kubectl-patch" });
    await entry.getByText("3 sessions").waitFor();
    await entry.getByText("Down", { exact: true }).waitFor();
    expect([await entry.locator("del").textContent(), await entry.locator("ins").textContent()]).toEqual([
      expect.stringContaining("64513"),
      expect.stringContaining("64777"),
    ]);
    await look("history");
    await entry.getByRole("button", { name: "Undo" }).click();
    await page.locator("form[action$='/apply'] button[type=submit]").first().click();
    await page.locator(".done").waitFor();
    expect(await cluster.json("get", "bgppeer", "router", "-n=metallb-system")).toMatchObject({
      spec: { peerASN: 64513 },
    });
    await curl("198.51.100.0");
  }

  test("a newcomer sets up layer 2 and BGP, and undoes a mistake", async () => {
    await openSetup();
    await enterWrongRanges();
    await createAndTest();
    await testWithService();
    await testUsedRange();
    await setUpBgp();
    await drainNode();
    await undoMistake();
  }, 480_000);
});
