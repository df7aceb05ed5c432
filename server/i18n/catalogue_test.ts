import { describe, expect, test } from "bun:test";
import { reason, reasonTexts, withCause } from "#core/reason/mod.ts";
import { messagesEn, messagesKo } from "./messages/mod.ts";
import { words } from "./mod.ts";
import { reasonsKo } from "./reasons_ko/mod.ts";

function placeholdersOf(template: string): string[] {
  return [...new Set(Array.from(template.matchAll(/\{(\w+)\}/g), (match) => match[1] ?? ""))].sort();
}

/** Both forms of a message `one|many`. */
function formsOf(template: string): string[] {
  return template.split("|");
}

describe("the catalogue", () => {
  test("has every message in both languages", () => {
    expect(Object.keys(messagesKo).sort()).toEqual(Object.keys(messagesEn).sort());
  });

  test("has the same placeholders in both languages, in every plural form", () => {
    const different = Object.entries(messagesEn).filter(([key, english]) => {
      const wanted = placeholdersOf(english).join();
      const korean = messagesKo[key as keyof typeof messagesEn];
      return [...formsOf(english), ...formsOf(korean)].some((form) => placeholdersOf(form).join() !== wanted);
    });
    expect(different).toEqual([]);
  });

  test("has every message with words in Korean letters", () => {
    const universal = new Set([
      "nav.bgp",
      "pager.page",
      "map.usedCell",
      "bgp.bfd",
      "summary.and",
      "nav.layer2",
      "summary.onLayer2",
      "speaker.by.memberlist",
      "speaker.ms",
    ]);
    const foreign = Object.entries(messagesKo).filter(
      ([key, text]) => !universal.has(key) && !/[가-힣]/.test(text),
    );
    expect(foreign).toEqual([]);
  });
});

describe("the reasons in Korean", () => {
  test("are complete: one sentence for every code of core/reason", () => {
    expect(Object.keys(reasonsKo).sort()).toEqual(Object.keys(reasonTexts).sort());
  });

  test("have the same placeholders as the English ones", () => {
    const different = Object.entries(reasonTexts).filter(
      ([code, english]) =>
        placeholdersOf(english).join() !==
        placeholdersOf(reasonsKo[code as keyof typeof reasonTexts] ?? "").join(),
    );
    expect(different).toEqual([]);
  });

  test("never have a particle right after a value", () => {
    // The particles 은/는, 이/가, 을/를, 과/와, 으로/로 depend on the last sound of the word before them.
    const wrong = Object.entries(reasonsKo).filter(([, text]) =>
      /\}"?(은|는|이|가|을|를|과|와|으로|로)(?=[\s,.])/.test(text ?? ""),
    );
    expect(wrong).toEqual([]);
  });
});

describe("words()", () => {
  test("fills placeholders and groups numbers", () => {
    expect(words("en").t("pager.range", { first: 51, last: 100, total: 10_000 })).toBe("51–100 of 10,000");
    expect(words("ko").t("pager.range", { first: 51, last: 100, total: 10_000 })).toBe("10,000개 중 51–100");
  });

  test("chooses one or many by count", () => {
    expect(words("en").t("nodes.count", { count: 1 })).toBe("1 node");
    expect(words("en").t("nodes.count", { count: 1_000 })).toBe("1,000 nodes");
    expect(words("ko").t("nodes.count", { count: 1 })).toBe("노드 1개");
  });

  test("translates the English values of a Korean reason", () => {
    const why = {
      code: "announce.no-advertisement",
      params: { protocol: "layer 2 or BGP", pool: "a" },
    } as const;
    expect(words("ko").reason(why)).toBe('"a" 풀을 선택한 L2 또는 BGP 광고 설정이 없습니다');
  });

  test("translates the cause that a reason quotes", () => {
    const why = withCause("lint.no-effect", { setting: "spec.x" }, reason("ignored.no-dhcp", { pool: "a" }));
    expect(words("ko").cause(why)).toBe(
      'spec.x 설정은 효과가 없습니다. 원인: "a" 풀은 DHCP로 주소를 받지 않습니다',
    );
  });

  test("has reasons in the reader's language", () => {
    const why = { code: "pool.exhausted", params: { pool: "a", family: "IPv4", used: 2, total: 2 } } as const;
    expect(words("en").reason(why)).toBe('pool "a" has no free IPv4 address: 2 of 2 are in use');
    expect(words("ko").reason(why)).toBe('"a" 풀에 남은 IPv4 주소가 없습니다. 2개 중 2개를 쓰고 있습니다');
  });
});
