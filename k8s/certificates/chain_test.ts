import { expect, test } from "bun:test";
import { certificateFault } from "./authority.ts";
import { createChain } from "./chain.ts";

const now = new Date("2030-01-01T00:00:00Z");
const authority = { commonName: "ca", now, days: 10 };
const serving = { commonName: "hook", names: ["hook.ns.svc"], now, days: 10 };

test("the worker's certificate serves the name under its authority", async () => {
  const chain = await createChain({ authority, serving });
  expect(
    certificateFault(chain.serving, chain.authority, "hook.ns.svc", { from: now, until: now }),
  ).toBeUndefined();
});

test("an error in the worker rejects", async () => {
  await expect(
    createChain({ authority, serving: { ...serving, names: undefined as never } }),
  ).rejects.toThrow("names");
});
