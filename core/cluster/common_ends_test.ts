import { expect, test } from "bun:test";
import { withoutCommonEnds } from "./common_ends.ts";

test.each([
  ["abc", "abc", 3, "", ""],
  ["abc", "abcd", 3, "", "d"],
  ["abc", "bc", 0, "a", ""],
  ["abcde", "axcye", 1, "bcd", "xcy"],
  ["aa", "aaa", 2, "", "a"],
  ["", "ab", 0, "", "ab"],
])("%p and %p differ from index %d: %p and %p", (one, other, start, before, after) => {
  expect(withoutCommonEnds([...one], [...other], Object.is)).toEqual({
    start,
    before: [...before],
    after: [...after],
  });
});
