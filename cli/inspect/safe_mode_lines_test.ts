import { expect, test } from "bun:test";
import { safeModeLines } from "./safe_mode_lines.ts";
import { wordingFor } from "./texts.ts";

const { translate } = wordingFor({});
const linesOf = (fields: object): string[] =>
  safeModeLines({ entered: [], unfinished: [], unknown: [], kept: [], ...fields }, translate)
    .join("\n")
    .split("\n");

test("says that nothing stays only about the speakers that have entered safe mode", () => {
  expect(linesOf({ entered: ["a", "b"] })).toEqual([
    "Safe mode: entered by 2 of 2 speakers",
    "  ✓ The speakers have no nftables tables, routes or routing rules in the kernel.",
  ]);
  expect(linesOf({ entered: ["a"], unfinished: ["b"], unknown: ["c"] })).toEqual([
    "Safe mode: entered by 1 of 3 speakers",
    "  ! not finished: b",
    "  ? cannot be verified, because the speaker does not answer: c",
    "  ✓ The speakers that have entered it have no nftables tables, routes or routing rules in the kernel.",
  ]);
  expect(linesOf({ unfinished: ["a"] })).toEqual([
    "Safe mode: entered by 0 of 1 speakers",
    "  ! not finished: a",
  ]);
});

test("lists what 500 nodes keep in one line for each feature", () => {
  const nodes = Array.from({ length: 500 }, (_, index) => `n${100 + index}`);
  const kept = [
    { feature: "egress", nodes, tables: ["inet metallb_egress"], routes: 1_000, routingRules: 500 },
  ];
  const lines = linesOf({ entered: nodes, kept });
  expect(lines).toHaveLength(4);
  expect(lines[3].trim().split(/ {2,}/)).toEqual([
    "egress",
    "n100, n101, n102 (+497)",
    "inet metallb_egress",
    "1000",
    "500",
  ]);
});
