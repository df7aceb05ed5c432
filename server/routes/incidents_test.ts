import { expect, test } from "bun:test";
import { loggedIn, page, seen } from "#tests/console/client.ts";

const sentences =
  /node2 was isolated for 85 s\. \S+ was down for 85 s because every ready Pod was on an unreachable node\. .* Details 7 addresses moved in 725 ms\./;

test("the overview shows the outages of the day, and an incident's page has the cause, the precision and what prevents it", async () => {
  expect(seen((await page("/")).html)).toContain("Last 24 hours: down for 1 h 1 min, not observed for 1 h");
  const { html } = await page("/incidents");
  const text = seen((await page(/\/incidents\/\d+-node2/.exec(html)[0])).html);
  expect(text).toMatch(sentences);
  expect(text).toMatch(/is stateless, run two Pods on different nodes.* ± 1 s .* ± 5 s 85 s/);
});

test("a Service's share counts only the time that was observed", async () => {
  expect(seen((await page("/services/shop/web-1")).html)).toMatch(
    /Last 24 hours: .* 95.54% without an outage/,
  );
  expect(seen((await page("/incidents?service=shop/web-1&hours=168")).html)).toMatch(
    /Last 7 days: .* 99.38% without an outage/,
  );
});

test("the API and the downloads have the same, and refuse invalid queries", async () => {
  const client = await loggedIn();
  const text = async (path: string) => (await client.get(`/api/v1/${path}`)).text();
  expect(JSON.parse(await text("incidents?hours=4")).rows).toMatchObject([
    { outages: [{ code: "announce.no-endpoints" }] },
  ]);
  expect(await text("incidents.csv")).toContain(",cut-off,node2,");
  expect((await text("outages.csv?service=shop/web-1")).match(/^shop\/web-1,/gm)).toHaveLength(2);
  expect(await text("availability?service=web")).toContain("allowed: namespace/name");
  expect((await client.get("/incidents/1-gone")).status).toBe(404);
});

test("an incident that has ended is not red", async () => {
  const [list] = /<main.*<\/main>/s.exec((await page("/incidents")).html);
  const [timeline] = /<section id="timeline".*?<\/section>/s.exec((await page("/")).html);
  expect(seen(list).match(/Ended/g)).toHaveLength(2);
  expect(seen(timeline)).toContain("Was down");
  expect(list + timeline).not.toMatch(/critical|class="past-down"/);
});

test.each([
  ["", 2, true],
  ["hours=4", 1, false],
  ["search=NODE2", 1, true],
  ["kind=maintenance", 0, false],
])("the list and the lanes follow the filter %p", async (query, rows, hasNode) => {
  const { html } = await page(`/incidents?${query}`);
  expect(html.match(/class="linked"/g) ?? []).toHaveLength(rows);
  expect(html.includes("<span>node2</span>")).toBe(hasNode);
});
