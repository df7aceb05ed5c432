/** The one preview, for each kind of change in a cluster with hundreds of Services. */
// @lane quiet: a preview stops after 3 s, however little CPU time it has got.
import { afterAll, beforeAll, describe, expect } from "bun:test";
import type { Page } from "playwright-core";
import { ownProtocolLevel } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import { eventually } from "../support/eventually.ts";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { FormClient } from "./form_client.ts";
import { cartAddress, changing, drain, office, openPreview, previewCases, setAs } from "./previews.ts";
import { realToken } from "./real_console.ts";
import { openScene } from "./scenes.ts";

const reason = noBrowser === undefined ? "" : ` (skipped: ${noBrowser})`;

describe.skipIf(noBrowser !== undefined)(`a preview${reason}`, () => {
  let page: Page;
  useBrowser((opened) => {
    page = opened;
  });
  let scene: Awaited<ReturnType<typeof openScene>>;
  let korean: FormClient;

  beforeAll(async () => {
    scene = await openScene({ services: 300 });
    // The scene's own Services are not in the API server, so they cannot be changed.
    const { client } = scene.api;
    const cart = { name: "cart", namespace: "shop" };
    await client.create(resources.namespaces, { metadata: { name: "shop" } });
    await client.create(resources.services, {
      metadata: { ...cart, annotations: { "metallb.io/ip-allocated-from-pool": "office" } },
      spec: { type: "ClusterIP", ports: [{ port: 80 }] },
    });
    await client.patch(resources.services, cart, "merge", {
      spec: { type: "LoadBalancer", loadBalancerIP: cartAddress },
    });
    await client.patch(resources.services, { ...cart, subresource: "status" }, "merge", {
      status: { loadBalancer: { ingress: [{ ip: cartAddress }] } },
    });
    await eventually("the address", () => scene.state.groups.addressesOf("shop/cart").includes(cartAddress));
    const endpoints = [{ addresses: ["10.250.0.1"], nodeName: "edge-1", canServe: true }];
    scene.cluster.send({ type: "endpoints", service: "shop/cart", endpoints, ready: 1, pods: [] });
    report();
    korean = await FormClient.login(scene.origin, realToken, "ko");
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.goto(scene.login);
  }, 120_000);
  afterAll(() => scene?.close());

  /** Only speakers of this release know a preferred node. */
  function report(): void {
    scene.report((node) => ({
      facts: { ...scene.state.speakers.announcers.stateOf(node).facts, level: ownProtocolLevel },
    }));
  }

  const texts = (selector: string): Promise<string[]> => page.locator(`main ${selector}`).allTextContents();
  const repeated = (all: readonly string[]): string[] => all.filter((one, index) => all.indexOf(one) < index);

  test("counts all affected Services in one line, and gives their common reason once", async () => {
    await openPreview(page, setAs(64777));
    expect(await texts(".effect")).toEqual(["180 Services become unreachable"]);
    expect((await texts("tbody th")).length).toBe(180);
    expect((await texts("")).join().match(/has AS 64501, not 64777/g)).toHaveLength(1);
  }, 60_000);

  test("has one row for a Service that loses its address and becomes unreachable", async () => {
    await openPreview(page, changing({ what: "delete", target: office }));
    const row = page.getByRole("row", { name: "shop/cart" });
    expect(await row.getByRole("cell").allTextContents()).toEqual([
      cartAddress,
      "Unreachable",
      expect.stringMatching(/^The Service asks for .*\.$/),
    ]);
    expect((await texts("")).join().match(/shop\/cart/g)).toHaveLength(1);
  }, 60_000);

  test("folds a note that only repeats another one for a second node", async () => {
    await openPreview(page, drain("true"));
    const notes = page.locator(".effect-note").getByText("runs without --net-admin");
    expect([await notes.count(), await notes.filter({ visible: true }).count()]).toEqual([2, 1]);
  }, 60_000);

  test("has no button if nothing would change", async () => {
    await openPreview(page, drain(null));
    expect([await texts(".effect"), await texts("#confirm")]).toEqual([["Nothing would change"], []]);
  }, 60_000);

  test.each([...previewCases])(
    "%s is its title and its button, and leads to the result",
    async (en, ko, request, landing) => {
      const { html } = await korean.open(...request);
      expect([/<h1[^>]*>([^<]*)/, /id="confirm"[^>]*>([^<]*)/].map((part) => part.exec(html)?.[1])).toEqual([
        ko,
        ko,
      ]);

      await openPreview(page, request);
      expect([await texts("h1"), await texts("#confirm")]).toEqual([[en], [en]]);
      const button = await page.locator("#confirm").boundingBox();
      expect(button.y + button.height).toBeLessThan(800);
      expect((await texts(".effect")).length).toBe(1);
      expect((await texts("table")).length).toBeLessThanOrEqual(1);
      expect(repeated(await texts(":is(tbody th, td.long:not(:empty), dt, dd :is(div, p))"))).toEqual([]);

      await page.locator("#confirm").click();
      await page.waitForURL(/\?done=(create|replace|delete)$/);
      expect(new URL(page.url()).pathname).toBe(landing);
      report();
    },
    60_000,
  );
});
