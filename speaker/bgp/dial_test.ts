import { expect, test } from "bun:test";
import { type Answer, silenceCause } from "./dial.ts";

test.each<[boolean, Answer, Answer, string | undefined]>([
  [true, "accepts", "accepts", "it likely has no TCP MD5 password for this node"],
  [true, "refuses", "refuses", "nothing listens there"],
  [true, "silent", "refuses", "the router likely has a different one"],
  [true, "silent", "accepts", "the router likely has a different one"],
  [false, "silent", "refuses", "the router likely requires a TCP MD5 password"],
  [true, "silent", "silent", undefined],
  [false, "silent", "silent", undefined],
])(
  "silenceCause(): password here %p, without it %s, the host %s: %s",
  (hasPassword, unsigned, host, words) => {
    const text = silenceCause(hasPassword, unsigned, host)?.text;
    if (words) expect(text).toContain(words);
    else expect(text).toBeUndefined();
  },
);
