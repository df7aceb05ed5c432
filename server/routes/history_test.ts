import { describe, expect, test } from "bun:test";
import { loggedIn, page, seen } from "#tests/console/client.ts";

describe("the history", () => {
  test("combines events with the same cause in one line, with nodes and duration", async () => {
    const text = seen((await page("/history")).html);
    expect(text).toContain("Moved 1,121 addresses node3 → to node1, node2");
    expect(text).toContain("910 ms");
    expect(text).toContain("By anna@example.com");
  });

  test("is filtered by kind, period and name, and keeps the filters when it refreshes", async () => {
    const { html } = await page("/history?group=sessions&hours=1&search=router");
    expect(seen(html)).toContain("Session down");
    expect(seen(html)).not.toContain("1,121");
    expect(html).toContain('hx-get="/history?search=router&amp;group=sessions&amp;hours=1"');
    expect(html).toContain('<option value="sessions" selected="">');
    expect(seen((await page("/history?hours=1")).html)).not.toContain("Allocated node");
  });

  test("is on the page of a Service, for that Service", async () => {
    expect(seen((await page("/services/shop/web-1")).html)).toContain("Moved shop/web-1 node3");
    expect(seen((await page("/services/billing/queue-3")).html)).not.toContain("Moved");
  });

  test("is available as JSON, and refuses invalid queries", async () => {
    const client = await loggedIn();
    const { rows, kept } = await (await client.get("/api/v1/history?group=configuration")).json();
    expect(rows).toMatchObject([{ kind: "changed", user: "anna@example.com" }]);
    expect(kept.isLasting).toBe(false);
    expect((await client.get("/api/v1/history?group=nonsense")).status).toBe(422);
  });
});
