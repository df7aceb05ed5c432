import { expect, test } from "bun:test";
import { withoutCommonEnds } from "./common_ends.ts";

test.each([
  ["abc", "abc", "", ""],
  ["abc", "abcd", "", "d"],
  ["abc", "bc", "a", ""],
  ["abcde", "axcye", "bcd", "xcy"],
  ["aa", "aaa", "", "a"],
  ["", "ab", "", "ab"],
])("%p and %p differ in %p and %p", (one, other, before, after) => {
  expect(withoutCommonEnds([...one], [...other], Object.is)).toEqual({
    before: [...before],
    after: [...after],
  });
});
