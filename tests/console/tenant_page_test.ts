/** What a tenant gets of a cluster whose speakers report announcements and traffic. */
import { afterEach, beforeEach, expect, setDefaultTimeout, test } from "bun:test";
import { realToken } from "./real_console.ts";
import { openScene } from "./scenes.ts";

setDefaultTimeout(60_000);
let scene: Awaited<ReturnType<typeof openScene>>;

beforeEach(async () => {
  scene = await openScene({ tenant: "shop" });
});
afterEach(() => scene.close());

const get = (token: string, path: string, headers = {}) =>
  fetch(scene.origin + path, { headers: { Authorization: `Bearer ${token}`, ...headers } });

/** The forms of a Service's data that have a figure of traffic. */
async function withTraffic(token: string, name: string): Promise<string[]> {
  const paths = {
    page: `/services/shop/${name}`,
    api: `/api/v1/services/shop/${name}`,
    explain: `/api/v1/services/shop/${name}/explain`,
    list: "/services",
    json: "/api/v1/services.json",
    csv: "/api/v1/services.csv",
  };
  const found: string[] = [];
  for (const [form, path] of Object.entries(paths)) {
    const answer = await get(token, path);
    expect([path, answer.status]).toEqual([path, 200]);
    const figure =
      /[1-9][\d.]*\s[kMG]?bit\/s|"bitsPerSecond":[1-9]|"(sent|received)":\[[0,]*[1-9]|data-state="busy"/;
    if (figure.test(await answer.text())) found.push(form);
  }
  return found;
}

function share(namespace: string, name: string, port: number): void {
  const annotations = { "metallb.io/allow-shared-ip": "key", "metallb.io/loadBalancerIPs": "10.20.1.250" };
  scene.cluster.service(name, { namespace, annotations, ports: [{ name: "", protocol: "TCP", port }] }, [
    "edge-1",
  ]);
}

test("a tenant sees the traffic of an address only while all its Services are the tenant's", async () => {
  share("shop", "front", 80);
  share("shop", "back", 81);
  scene.countTraffic();
  expect(await withTraffic("tenant", "front")).toEqual(["page", "api"]);
  share("data", "ledger", 82);
  scene.countTraffic();
  expect(await withTraffic("tenant", "front")).toEqual([]);
  expect(await withTraffic(realToken, "front")).toEqual(["page", "api"]);
  scene.cluster.send({ type: "service", service: "data/ledger" });
  expect(await withTraffic("tenant", "front")).toEqual([]);
});

test("a Service does not inherit the traffic of its address's former holder", async () => {
  share("data", "ledger", 80);
  scene.countTraffic();
  scene.cluster.send({ type: "service", service: "data/ledger" });
  share("shop", "front", 80);
  scene.report();
  expect(scene.state.groups.addressesOf("shop/front")).toEqual(["10.20.1.250"]);
  expect(await withTraffic("tenant", "front")).toEqual([]);
});

test("a tenant gets the traffic of the nodes neither on the overview nor from the API", async () => {
  scene.countTraffic();
  const text = async (token: string, path: string) => (await get(token, path)).text();
  expect(await text(realToken, "/")).toContain('id="traffic:edge-1"');
  expect(await text(realToken, "/api/v1/traffic")).toContain("data/postgres");
  const overview = await get("tenant", "/");
  expect(overview.status).toBe(200);
  expect(await overview.text()).not.toMatch(/id="traffic|bit\/s|data\/postgres/);
  expect((await get("tenant", "/api/v1/traffic")).status).toBe(403);
});

/** Follows every link from the first page on, and returns the status of each. */
async function crawl(token: string): Promise<Map<string, number>> {
  const statuses = new Map<string, number>();
  const paths = new Set(["/", "/search?q=web", "/search?q=10.20", "/playground", "/strip"]);
  for (const path of paths) {
    const answer = await get(token, path);
    statuses.set(path, answer.status);
    const text = await answer.text();
    for (const [, href] of text.matchAll(/<a\s[^>]*?href="(\/[^"#]*)/g))
      paths.add(href.replaceAll("&amp;", "&"));
  }
  return statuses;
}

test("every link that a tenant gets leads to a page", async () => {
  scene.cluster.service("waiting", {
    namespace: "shop",
    annotations: { "metallb.io/loadBalancerIPs": "10.20.1.240" },
  });
  scene.cluster.service(
    "routed",
    { namespace: "shop", annotations: { "metallb.io/address-pool": "public" } },
    ["edge-1"],
  );
  scene.countTraffic();
  scene.fail("edge-2");
  const statuses = await crawl("tenant");
  expect([...statuses].filter(([, status]) => status !== 200)).toEqual([]);
  expect([...statuses.keys()]).toEqual(
    expect.arrayContaining(["/services/shop/routed", "/services/shop/waiting", "/history"]),
  );
  const page = (token: string) => get(token, "/services/shop/web").then((answer) => answer.text());
  expect(await page(realToken)).toContain('href="/pools/office"');
  expect(await page("tenant")).toContain("<a>office</a>");
});
