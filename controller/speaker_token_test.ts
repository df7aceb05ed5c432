import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ManualClock } from "#k8s/testing/mod.ts";
import { speakerTokenIn } from "./speaker_token.ts";

const folder = mkdtempSync(join(tmpdir(), "mlbt-token-"));
afterAll(() => rmSync(folder, { recursive: true }));
const api = "https://kubernetes.default.svc";
const jwt = (claims: unknown): string =>
  `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.c2ln`;

test.each([
  ["for the API server", jwt({ aud: [api] })],
  ["for the speakers and the API server", jwt({ aud: ["metallb-speakers", api] })],
  ["without an audience, as in a ServiceAccount's Secret", jwt({ sub: "controller" })],
  ["without claims", jwt(null)],
  ["that is no JWT", "0123456789abcdef"],
])("a token %s is never used", async (_, token) => {
  const file = join(folder, "other");
  writeFileSync(file, token);
  expect(await speakerTokenIn(file, new ManualClock())()).toBeUndefined();
});

test("the token is used as soon as its file exists, and a renewed one within a minute", async () => {
  const [file, clock] = [join(folder, "token"), new ManualClock()];
  const [first, second] = [1, 2].map((jti) => jwt({ aud: ["metallb-speakers"], jti }));
  const token = speakerTokenIn(file, clock);
  expect(await token()).toBeUndefined();
  writeFileSync(file, `${first}\n`);
  expect(await token()).toBe(first);
  writeFileSync(file, second);
  await clock.advance(60_000);
  expect(await token()).toBe(second);
});
