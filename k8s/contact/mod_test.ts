import { expect, test } from "bun:test";
import { keptLog, ManualClock } from "../testing/mod.ts";
import { KubeError } from "../types.ts";
import { ApiContact } from "./mod.ts";

test("a refused GET is repeated until its right is granted, and a refused write is not", async () => {
  const clock = new ManualClock();
  const { signal } = new AbortController();
  const contact = new ApiContact({ part: "controller", log: keptLog(), clock, signal, changed() {} });
  const refusal = new KubeError(403, "Forbidden", "it is forbidden");
  const repeated: string[] = [];
  let isGranted = false;
  for (const verb of ["GET", "POST"]) {
    const request = { verb, resource: "secrets" };
    contact.denied(request, refusal, async () => {
      repeated.push(verb);
      if (!isGranted) throw refusal;
      contact.allowed(request);
    });
  }
  await clock.advance(30_000);
  expect(contact.denials().map(({ verb }) => verb)).toEqual(["get", "create"]);
  isGranted = true;
  await clock.advance(90_000);
  expect(contact.denials().map(({ verb }) => verb)).toEqual(["create"]);
  expect(repeated).toEqual(["GET", "GET"]);
});
