import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, setDefaultTimeout } from "bun:test";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { reason, reasonText } from "#core/reason/mod.ts";
import { noBrowser, test, useBrowser } from "../console/browser.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { run } from "../support/run.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster, withoutStandIns } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";
import { bgp, bgpService, demo, firstPool, l2Advertisement } from "./support/manifests.ts";
import { externalIp, leaderOf } from "./support/observe.ts";

const lacking = missing("bird", "curl") ?? noBrowser;
const vip = "192.168.1.240";
/** Screenshots are kept here after the run. */
const artifacts = join(import.meta.dir, "..", "..", ".artifacts");
setDefaultTimeout(90_000);

describe.skipIf(lacking !== undefined)(
  `the console of a running cluster${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let cluster: TestCluster;
    let page: Page;
    let afterLogin: URL;
    const complaints: string[] = [];
    const documents: string[] = [];

    useBrowser((opened) => {
      page = opened;
      page.setDefaultTimeout(15_000);
      page.on("console", (message) => {
        if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
      });
      page.on("pageerror", (error) => complaints.push(String(error)));
      page.on("request", (request) => {
        if (request.isNavigationRequest()) documents.push(new URL(request.url()).pathname);
      });
    });
    beforeAll(async () => {
      mkdirSync(artifacts, { recursive: true });
      cluster = await TestCluster.start({ flags: withoutStandIns });
      await cluster.apply([firstPool, l2Advertisement, demo].join("---"));
      await page.goto(cluster.loginUrl);
      afterLogin = new URL(page.url());
    }, 120_000);

    beforeEach(() => eventually("a node announces", () => leaderOf(cluster, vip)));
    afterEach(async () => {
      await startEnded(cluster);
      // The page of a deleted Service would log 404.
      if (page.url().endsWith("/outside")) await visit("Services");
      await cluster.kubectl("delete", "service", "fresh", "outside", "--ignore-not-found");
      expect(complaints.splice(0), "the browser's console has no errors").toEqual([]);
    });
    afterAll(() => cluster?.stop());

    const shot = (name: string) => page.screenshot({ path: join(artifacts, `${name}.png`), fullPage: true });
    const visit = async (item: string, tab?: string) => {
      await page.getByRole("navigation", { name: "Sections" }).getByRole("link", { name: item }).click();
      if (tab) await page.getByRole("navigation", { name: item }).getByRole("link", { name: tab }).click();
      await page.getByRole("heading", { level: 1, name: tab ?? item }).waitFor();
    };

    test("the printed URL logs in once, and leaves no token in the address bar", async () => {
      expect(afterLogin.pathname).toBe("/");
      expect(afterLogin.search).toBe("");
      const again = await fetch(cluster.loginUrl, { redirect: "manual" });
      expect(again.headers.get("set-cookie") ?? "").not.toContain("session");
      const inside = await fetch(new URL("/pools", cluster.loginUrl), { redirect: "manual" });
      expect(inside.headers.get("location")).toStartWith("/login");
    });

    test("the address appears without a reload", async () => {
      await visit("Services");
      const visited = documents.length;
      await cluster.kubectl("expose", "deployment/metallb-demo", "--name=fresh", "--type=LoadBalancer");
      const row = page.locator("tr", { hasText: "fresh" });
      await row.getByText("192.168.1.241").waitFor();
      const leader = await eventually("a node announces", () => leaderOf(cluster, "192.168.1.241"));
      await row.getByText(leader).waitFor();
      expect(documents.length).toBe(visited);
      await shot("services");
    });

    test("a change of the announcer appears without a reload, and in the list of moves", async () => {
      await visit("Network", "Layer 2");
      const visited = documents.length;
      const before = (await leaderOf(cluster, vip)) as string;
      await page.getByText(before).first().waitFor();
      await cluster.control({ verb: "kill", part: "speaker", node: before });
      const after = await eventually("another node leads", async () => {
        const leader = await leaderOf(cluster, vip);
        return leader !== before && leader;
      });
      await page.locator("#layer2 .mark", { hasText: after }).first().waitFor();
      await shot("layer2");
      expect(documents.length).toBe(visited);
      await page.getByRole("link", { name: "Recent moves" }).click();
      await page
        .locator(".history li", { hasText: reasonText(reason("move.node-lost", { from: before })) })
        .first()
        .waitFor();
      await visit("Overview");
      await page.locator("#network-map .box", { hasText: `${before} down` }).waitFor();
      await page
        .locator("#network-map .box", { hasText: vip })
        .filter({ hasText: `Via ${after} · moved from ${before}` })
        .waitFor();
      await shot("overview-speaker-silent");
    });

    /** The BGP sessions come up without a reload. */
    async function addPeer(): Promise<void> {
      await visit("Network", "BGP");
      const visited = documents.length;
      await cluster.apply(bgp);
      await cluster.apply(bgpService);
      await eventually(
        "three sessions are Established",
        async () => (await page.getByText("Established").count()) >= 3,
        30_000,
      );
      expect(documents.length).toBe(visited);
      await shot("bgp");
    }

    const request = async (address: string) =>
      (await new ClusterLan(cluster).run("client", "curl", "-sS", "--max-time", "2", `http://${address}/`))
        .code === 0;
    const mistypeAs = () =>
      cluster.kubectl(
        "-n",
        "metallb-system",
        "patch",
        "bgppeer",
        "router",
        "--type=merge",
        "-p",
        '{"spec":{"peerASN":64777}}',
      );

    /** A wrong AS number is one card, and its remedy brings the Service back. */
    async function fixInConsole(): Promise<void> {
      const address = await externalIp(cluster, "bgp-demo");
      await visit("Overview");
      await mistypeAs();
      const cards = page.locator(".cards > li");
      await cards
        .filter({ hasText: "1 Service is down" })
        .filter({ hasText: "reports AS 64501, but BGPPeer router expects 64777" })
        .waitFor();
      expect(await cards.count()).toBe(1);
      expect(await request(address)).toBe(false);
      await shot("overview-wrong-as");
      await page.getByRole("button", { name: "Use 64501" }).click();
      await page.getByRole("button", { name: "Set peerASN of BGPPeer router to 64501" }).click();
      await eventually("the client gets an answer", () => request(address), 30_000);
    }

    /** Metallb status has the same problem, and a command that fixes it. */
    async function fixByCommand(): Promise<void> {
      const address = await externalIp(cluster, "bgp-demo");
      const env = { LANG: "C.UTF-8", KUBECONFIG: cluster.kubeconfig };
      await mistypeAs();
      const text = await eventually(
        "status names the cause",
        async () => {
          const { stdout } = await run([...metallbCommand, "status"], {
            env,
          });
          expect(stdout).toMatch(
            /node1, node2, node3.*\n +1 Service is down: default\/bgp-demo\n.* reports AS 64501/,
          );
          return stdout;
        },
        30_000,
      );
      expect(text.match(/^ {2}✗/gm)).toHaveLength(1);
      const [, ...words] = /Use 64501: (.*)/.exec(text)[1].split(" ");
      await cluster.kubectl(...words.map((word) => word.replaceAll("'", "")));
      await eventually("the client gets an answer", () => request(address), 30_000);
    }

    test("BGP sessions come up, and the console and metallb status each fix a wrong AS number", async () => {
      await addPeer();
      await fixInConsole();
      await fixByCommand();
    }, 300_000);

    test("the map and the Service's page show the traffic that the speakers count", async () => {
      await visit("Overview");
      const box = page.locator("#network-map .box", { hasText: /default\/metallb-demo.*bit\/s/ });
      await eventually(
        "a rate on the map",
        async () => (await request(vip)) && (await box.count()) > 0,
        60_000,
      );
      await shot("overview");
      await box.click();
      await page.locator(".throughput", { hasText: /Peak [1-9]/ }).waitFor({ timeout: 45_000 });
    }, 120_000);

    test("the pool's map shows which Service holds an address", async () => {
      await visit("Pools");
      await page.getByRole("link", { name: "first-pool" }).first().click();
      await page.getByRole("heading", { level: 1, name: "first-pool" }).waitFor();
      await page.locator("td", { hasText: "metallb-demo" }).first().waitFor();
      await shot("pool");
    });

    test("a pending Service shows the reason, and its page explains it", async () => {
      await cluster.apply(`
apiVersion: v1
kind: Service
metadata: { name: outside, annotations: { metallb.io/loadBalancerIPs: 10.0.0.1 } }
spec: { type: LoadBalancer, selector: { app: metallb-demo }, ports: [{ name: http, port: 80 }] }
`);
      await visit("Services");
      await page.getByText("address 10.0.0.1 is in no IPAddressPool").first().waitFor();
      await page.getByRole("link", { name: "outside" }).first().click();
      await page.locator("#events > summary").click();
      await page.getByText("AllocationFailed").first().waitFor();
      await shot("service-pending");
    });
  },
);
