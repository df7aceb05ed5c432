/** The overview in Chromium: the map, the cards and the search, over a real controller. */

import { afterEach, describe, expect, setDefaultTimeout } from "bun:test";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { resources } from "#k8s/mod.ts";
import { inTurn, isAll } from "../run_all/runs.ts";
import { eventually } from "../support/eventually.ts";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { macOf, openScene, routerAs } from "./scenes.ts";

setDefaultTimeout(120_000);

describe.skipIf(noBrowser !== undefined)(`the overview${noBrowser ? ` (skipped: ${noBrowser})` : ""}`, () => {
  let scene: Awaited<ReturnType<typeof openScene>>;
  let page: Page;
  const browser = useBrowser();
  afterEach(async () => {
    await page.close();
    await scene.close();
  });

  async function open(size) {
    scene = await openScene(size);
    page = await browser.context.newPage();
    await page.addInitScript(axe.source);
    await browser.context.clearCookies();
    await page.goto(scene.login);
    await page.locator("#stream[data-tone=good]").waitFor();
  }

  const box = (text) => page.locator("#network-map .box", { hasText: text });
  const boxes = async (kind) =>
    (await page.locator(`#network-map > g[id^="map:${kind}:"] .box`).allTextContents()).map((text) =>
      text.trim(),
    );
  const announcerOf = (service) =>
    scene.state.speakers.announcers.answeringFor(scene.state.groups.addressesOf(service)[0])[0];
  const overflow = () => page.evaluate("document.documentElement.scrollWidth - innerWidth");

  /** The box that the layer 2 line of the Service begins at, by what is drawn. */
  const lineStart = (service) =>
    page.evaluate((id) => {
      const line = document.getElementById(id);
      // Only points on the screen have an element.
      line.scrollIntoView({ block: "center" });
      const start = line.getPointAtLength(0).matrixTransform(line.getScreenCTM());
      return document
        .elementFromPoint(start.x - 10, start.y)
        ?.closest(".box")
        ?.querySelector("bdi").textContent;
    }, `line:layer2::service:${service}`);

  test("a failover moves the address's own line to the new node, and the focus stays where it was", async () => {
    await open();
    const before = announcerOf("shop/web");
    expect(await lineStart("shop/web")).toBe(before);
    await page.evaluate(`document.getElementById("line:layer2::service:shop/web").isKnown = true`);
    await box("data/postgres").focus();
    scene.fail(before);
    await box(`from ${before}`).first().waitFor();
    await eventually(
      "the line has moved",
      async () => (await lineStart("shop/web")) === announcerOf("shop/web"),
    );
    expect(announcerOf("shop/web")).not.toBe(before);
    expect(await page.evaluate(`document.getElementById("line:layer2::service:shop/web").isKnown`)).toBe(
      true,
    );
    expect((await boxes("node"))[0]).toBe(`${before} Down`);
    expect(await page.locator(".cards > li:not([data-severity=info])").count()).toBe(1);
    await page.keyboard.press("Enter");
    await page.waitForURL("**/services/data/postgres");
  });

  test("the traffic of the nodes follows the load without a reload, and names the Service that causes it", async () => {
    await open();
    expect(await page.locator("#traffic").count()).toBe(0);
    scene.load("edge/dns", 940e6);
    await page.locator("#traffic > summary").click();
    const busiest = page.locator(".node-traffic > li").first();
    for (const service of ["shop/web", "data/postgres", "shop/api"]) {
      scene.load(service, 940e6);
      await busiest.locator("ol > li", { hasText: service }).waitFor();
      expect(await busiest.getAttribute("id")).toBe(`traffic:${announcerOf(service)}`);
      expect(await busiest.locator("ol > li").first().textContent()).toMatch(/940\sMbit\/s/);
    }
    const { violations } = await page.evaluate(`axe.run("#traffic")`);
    expect(violations.map(({ id }) => id)).toEqual([]);
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await overflow()).toBe(0);
  });

  test("a failure and a drain play on the map without changing anything, and the drain can then be made", async () => {
    await open();
    const node = announcerOf("shop/web");
    await page.getByLabel("What if").selectOption(node);
    // A refresh keeps the choice.
    await page.locator("h1").focus();
    scene.countTraffic();
    await box("Mbit/s").first().waitFor();
    await page.getByRole("button", { name: "fails" }).click();
    await box(`${node} down`).waitFor();
    await page.getByRole("button", { name: "is drained" }).click();
    await box(`${node} drained`).waitFor();
    await box("shop/web")
      .filter({ hasText: `from ${node}` })
      .waitFor();
    await eventually(
      "the line has moved",
      async () => ![node, undefined].includes(await lineStart("shop/web")),
    );
    const predicted = await lineStart("shop/web");
    expect(scene.state.nodes.get(node).annotations).toBeUndefined();
    await page.getByRole("link", { name: "Back to now" }).click();
    await eventually("the line is back", async () => (await lineStart("shop/web")) === node);

    await page.getByRole("button", { name: "is drained" }).click();
    await page.getByRole("button", { name: `Drain: ${node}` }).click();
    await page.getByRole("button", { name: `Drain ${node}` }).click();
    await eventually("the drain", () => scene.state.nodes.get(node).annotations);
    scene.report();
    expect(announcerOf("shop/web")).toBe(predicted);
    await page.goto(scene.origin);
    expect((await boxes("node"))[0]).toStartWith(`${node} Drained`);
  });

  test("a wrong AS number is one card, and two clicks mend it", async () => {
    await open({ nodes: 50, services: 298 });
    await scene.setPeerAs(64777);
    const card = page.locator(".cards > li", { hasText: "180 Services are down" });
    await card.waitFor();
    expect(await page.locator(".cards > li").count()).toBe(1);
    expect(await card.textContent()).toContain(
      "Router 10.20.0.1 reports AS 64501, but BGPPeer tor expects 64777",
    );
    await page.locator("#strip", { hasText: "180 of 298 down" }).waitFor();
    expect(await boxes("service")).toEqual(["Pool public 180 Services are down", "Pool office 118 Services"]);

    await box("Pool public").click();
    await page.waitForURL("**/services?*");
    const rowsInSight = await page.$$eval(
      "tbody tr",
      (rows) => rows.filter((row) => row.getBoundingClientRect().bottom < innerHeight).length,
    );
    expect(rowsInSight).toBeGreaterThan(18);

    await page.goto(scene.origin);
    await page.getByRole("button", { name: "Use 64501" }).click();
    await page.getByRole("button", { name: "Set peerASN of BGPPeer tor to 64501" }).click();
    await eventually("the BGPPeer", () => scene.state.config.peers[0].peerASN === routerAs);
    scene.report();
    await page.locator("#strip a", { hasText: /^0 of 298 down/ }).waitFor();
  });

  test("a remedy can also create an object", async () => {
    await open();
    await scene.api.client.remove(resources.bgpAdvertisements, "public", "metallb-system");
    await page.getByRole("button", { name: "Announce over BGP: public" }).click();
    await page.getByRole("button", { name: "Create BGPAdvertisement public" }).click();
    await eventually("the advertisement", () => scene.state.config.bgpAdvertisements[0]?.pools.has("public"));
  });

  if (isAll)
    test("200 nodes and 2,000 addresses are a few boxes, and no page is wider than the screen", async () => {
      await open({ nodes: 200, services: 2_000 });
      scene.fail("edge-10");
      scene.fail("edge-2");
      await page.reload();
      const names = (await boxes("node")).map((text) => text.replace(/ [\d,]+ Services.*/, ""));
      expect(names).toEqual([
        ...["edge-2 Down", "edge-10 Down"],
        ...["rack-a · 50 nodes", "rack-b · 48 nodes", "rack-c · 50 nodes", "rack-d · 50 nodes"],
      ]);
      await box("rack-c").first().click();
      await page.getByRole("link", { name: "edge-199", exact: true }).waitFor();
      await page.goto(`${scene.origin}/?node=edge-1&if=fails`);
      for (const width of [1440, 390]) {
        await page.setViewportSize({ width, height: 900 });
        expect(await overflow()).toBe(0);
      }
    });

  test("a Service's page shows its own part and its traffic, and says in one sentence why this node announces", async () => {
    await open();
    scene.countTraffic();
    await page.goto(`${scene.origin}/services/edge/ingress`);
    expect(await boxes("router")).toEqual(["Router tor 10.20.0.1 · 3 sessions"]);
    expect([await boxes("lan"), await boxes("pods")]).toEqual([
      [],
      ["ingress-7c9d8b6f54-x2k1q edge-1", "ingress-7c9d8b6f54-x2k0q edge-3"],
    ]);
    await page.goto(`${scene.origin}/services/shop/web`);
    expect([await boxes("router"), await boxes("lan")]).toEqual([[], ["LAN 10.20.0.0/16"]]);
    const node = announcerOf("shop/web");
    expect(await page.locator("#why-node").textContent()).toBe(
      `Each address has a fixed order of nodes, and node ${node} is the first that can announce this one (candidates: 3).`,
    );
    expect(await page.locator(".throughput").textContent()).toMatch(/Sent\s+[\d.]+ Mbit\/s/);
    await page.getByText("As a list").click();
    expect(await page.locator("#network-text").textContent()).toContain(`10.20.1.240 shop/web Via ${node}`);
  });

  test("a node's page lists its addresses and routes, and a peer's page has the remedy of its problem", async () => {
    await open();
    await page.goto(`${scene.origin}/speakers/${announcerOf("shop/web")}`);
    const announced = await page.locator("#announced").textContent();
    expect(announced).toMatch(/10\.20\.1\.240\s*Layer 2\s*shop\/web/);
    expect(announced).toMatch(/203\.0\.113\.1\/32\s*BGP\s*edge\/ingress/);
    await page.goto(`${scene.origin}/bgp/tor`);
    await scene.setPeerAs(64777);
    await page.getByRole("button", { name: "Use 64501" }).waitFor();
    expect(await page.locator(".remedy").textContent()).toContain("Correct spec.peerASN");
    expect(await page.locator("#state").textContent()).toContain("0 of 3 BGP sessions are up");
  });

  test("the search finds a free address, a prefix, an AS number and a MAC", async () => {
    await open();
    for (const [text, found] of [
      ["10.20.1.250", /Free\s*10.20.1.250\s*office/],
      ["203.0.0.0/16", /Address\s*203.0.113.1\s*edge\/ingress.*Pool\s*public/s],
      ["AS64501", /Peer\s*tor/],
      [macOf("edge-3").replaceAll(":", "-"), /Node\s*edge-3\s*eth0/],
    ]) {
      await page.locator("#find").fill(text);
      await page.locator("#found", { hasText: found }).waitFor();
    }
  });

  test("axe finds no fault in either theme, wide and narrow", async () => {
    await open();
    scene.countTraffic();
    scene.fail("edge-2");
    await scene.drain("edge-3");
    await scene.setPeerAs(64777);
    for (const name of ["a", "b"])
      scene.cluster.service(name, { loadBalancerIP: `192.0.2.${name.charCodeAt(0)}` }, []);
    const found = [];
    for (const [theme, language, width] of inTurn(
      [
        ["light", "en", 1440],
        ["dark", "ko", 1440],
        ["dark", "en", 390],
      ],
      1,
    )) {
      const cookies = { metallb_theme: theme, metallb_language: language };
      await browser.context.addCookies(
        Object.entries(cookies).map(([name, value]) => ({ name, value, url: scene.origin })),
      );
      await page.setViewportSize({ width, height: 900 });
      for (const path of ["/?node=edge-1&if=drained", "/services/shop/web", "/pools/public"]) {
        await page.goto(scene.origin + path);
        await page.$$eval("main details", (all) => all.map((one) => one.setAttribute("open", "")));
        const { violations } = await page.evaluate("axe.run({ resultTypes: ['violations'] })");
        found.push(...violations.map(({ id, nodes }) => `${theme} ${width} ${path} ${id}: ${nodes[0].html}`));
        expect(await overflow()).toBe(0);
      }
    }
    expect(found).toEqual([]);
  });
});
