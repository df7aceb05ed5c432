/** @jsxImportSource hono/jsx */
import { expect, test } from "bun:test";
import { problemTable } from "#core/problem/mod.ts";
import { fillTemplate, reasonTexts } from "#core/reason/mod.ts";
import { messagesEn, messagesKo } from "../../i18n/messages/mod.ts";
import { reasonsKo } from "../../i18n/reasons_ko/mod.ts";
import { Prose } from "./prose.tsx";

const html = (text: string): string => String(<Prose text={text} />);
const ofProblems = (language: "en" | "ko"): string[] =>
  Object.values(problemTable).flatMap(({ text, remedy }) => [text[language], remedy[language]]);
const sentences = [...ofProblems("en"), ...Object.values(reasonTexts)];
const filled = (template: string, value: string): string =>
  fillTemplate(template, new Proxy({}, { get: () => value }));

test("every sentence that begins with a plain word gets a capital", () => {
  const plain = sentences.filter((template) => /^(?!kind )[a-z]+ /.test(template));
  expect(plain.length).toBeGreaterThan(100);
  expect(
    plain.map((template) => html(filled(template, "alpha"))).filter((text) => /^[a-z]/.test(text)),
  ).toEqual([]);
});

test.each(["node1", "master", "shop/web", "router", "node"])("the name %s gets no capital", (name) => {
  const texts = sentences
    .filter((template) => /^(?:node |router )?\{(?:node|name|service)\} /.test(template))
    .map((template) => filled(template, name))
    .filter((text) => text.startsWith(name) && !/^(node|router) (node|router) /.test(text));
  expect(texts.length).toBeGreaterThan(10);
  expect(texts.map(html).filter((text) => !text.startsWith(name))).toEqual([]);
});

test.each([
  "kube-proxy runs",
  "metallb.io/drain is set",
  "nft is missing",
  "memberlist",
  "spec.type is wrong",
])("%s stays as it is", (text) => expect(html(text)).toBe(text));

test("a path of the manual becomes a link with the title of its section or page", () => {
  expect(html("Run two Pods (docs/forecast.md#add-a-second-pod). See docs/ko/forecast.md를")).toBe(
    'Run two Pods (<a href="/manual/forecast.md#add-a-second-pod">Add a second Pod</a>). ' +
      'See <a href="/manual/ko/forecast.md">장애 예측</a>를',
  );
});

test("a user's text stays text", () => {
  const missing = ["docs", "nothing.md"].join("/");
  expect(html(`"docs/bgp.md" <b>\`x\`</b> ${missing}`)).toBe(
    `&quot;docs/bgp.md&quot; &lt;b&gt;\`x\`&lt;/b&gt; ${missing}`,
  );
});

test.each([
  ["English", [...sentences, ...Object.values(messagesEn)], /^\/manual\/(?!ko\/)/],
  [
    "Korean",
    [...ofProblems("ko"), ...Object.values(reasonsKo), ...Object.values(messagesKo)],
    /^\/manual\/ko\//,
  ],
])("every path in the %s texts is a link to a section in that language", (_, texts, inLanguage) => {
  const shown = texts.filter((text) => text.includes("docs/")).map(html);
  expect(shown.length).toBeGreaterThan(5);
  expect(shown.filter((text) => text.includes("docs/"))).toEqual([]);
  for (const [, href] of shown.join().matchAll(/href="([^"]*)"/g)) expect(href).toMatch(inLanguage);
});
