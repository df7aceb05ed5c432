import { expect, test } from "bun:test";
import { Hono } from "hono";
import { largeBodiesInTurn } from "./large_bodies.ts";

test("large requests are answered one at a time or refused, and small ones pass them", async () => {
  const held = Promise.withResolvers<void>();
  let begun = 0;
  const app = new Hono().use(largeBodiesInTurn((c) => c.text("busy", 503)));
  app.post("/small", (c) => c.text("done"));
  app.post("/large", async (c) => {
    begun++;
    await held.promise;
    return c.text("done");
  });
  const statusOf = async (path: string, headers: Record<string, string> = {}): Promise<number> =>
    (await app.request(path, { method: "POST", headers })).status;
  const large = { "Content-Length": "100000" };
  const waiting = [statusOf("/large", large), ...Array.from({ length: 16 }, () => statusOf("/large"))];
  expect(await statusOf("/large", large)).toBe(503);
  expect(await statusOf("/small", { "Content-Length": "10" })).toBe(200);
  expect(begun).toBe(1);
  held.resolve();
  expect(new Set(await Promise.all(waiting))).toEqual(new Set([200]));
});
