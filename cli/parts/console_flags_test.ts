import { expect, test } from "bun:test";
import { webAddress } from "./flags.ts";

const parse = (text: string) => webAddress("--console-url <url>", "").parseArg?.(text, "");

test.each([
  "https://example.net/",
  "http://[::1]:8080/tools/metallb",
  "https://example.net/oauth2/sign_out?rd=%2F",
])("%s is an address", (text) => expect(parse(text)).toBe(text));

test.each([
  "example.net",
  "/metallb",
  "ftp://example.net",
  "https://example.net//metallb",
  "https://example.net/a;b",
])("%s is refused with an example", (text) =>
  expect(() => parse(text)).toThrow("such as https://example.net/metallb"),
);
