import { expect, test } from "bun:test";
import { toCsv } from "./csv.ts";

const csv = (...values: (string | number | string[])[]) =>
  toCsv(values, [{ name: "a", value: (value) => value }])
    .slice(1)
    .split("\r\n")
    .slice(1, -1);

test("texts that a spreadsheet would run as formulas are escaped; numbers are not", () => {
  expect(csv("=1+1", "+1", "-1", "@SUM(A1)", "\t=1", -1, "a=1")).toEqual([
    "'=1+1",
    "'+1",
    "'-1",
    "'@SUM(A1)",
    "'\t=1",
    "-1",
    "a=1",
  ]);
});

test("commas, quotes and lines are quoted; lists are joined", () => {
  expect(csv('say "a", b', ["x", "y"])).toEqual(['"say ""a"", b"', "x y"]);
});

test("no control character reaches the file", () => {
  const text = toCsv(["a\u001b[2J\u0000\u009b\u202e가"], [{ name: "why", value: (row) => row }]);
  expect(text).toBe("\ufeffwhy\r\na\ufffd[2J\ufffd\ufffd\ufffd가\r\n");
});
