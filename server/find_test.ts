import { describe, expect, test } from "bun:test";
import { FixturePort } from "#tests/console/fixture_port.ts";
import { makeWorld, smallSize } from "#tests/console/world/mod.ts";
import { find } from "./find.ts";

const port = new FixturePort(makeWorld(smallSize));
const names = (text: string) => find(text, port).map(({ kind, name }) => `${kind} ${name}`);

describe("find()", () => {
  test("an exact address comes first, with the Service that has it", () => {
    const [first] = find("192.168.1.240", port);
    expect(first).toMatchObject({
      kind: "address",
      more: "shop/web-1",
      href: "/services/shop/web-1",
      isExact: true,
    });
  });

  test.each([
    ["web-1", "service shop/web-1"],
    ["first-pool", "pool first-pool"],
    ["NODE2", "node node2"],
    ["router", "peer router"],
  ])("%s finds %s first", (text, expected) => {
    expect(names(text)[0]).toBe(expected);
  });

  test("finds nothing for an empty or unknown text", () => {
    expect([names(" "), names("nowhere")]).toEqual([[], []]);
  });
});
