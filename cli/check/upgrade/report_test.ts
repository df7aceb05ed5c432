import { describe, expect, test } from "bun:test";
import { finding } from "./finding.ts";
import { reportData, reportText } from "./report.ts";
import { findingTexts } from "./texts.ts";

const placeholders = (texts: readonly (string | undefined)[]) =>
  texts.map((text) => [...new Set((text ?? "").match(/\{\w+\}/g))].sort());

test("every finding has the same values in both languages, and a step for the user where one is needed", () => {
  for (const [code, { severity, en, ko }] of Object.entries(findingTexts)) {
    expect([code, placeholders(ko)]).toEqual([code, placeholders(en)]);
    expect([code, en.length]).toEqual([code, severity === "ok" ? 1 : 2]);
  }
});

describe("reportText()", () => {
  const findings = [
    finding("service.ok", { count: 3 }),
    finding("ring.off"),
    finding("service.moves", { service: "a/b", has: "10.0.0.1", wants: "10.0.0.2", why: "so" }),
    finding("crd.missing", { names: "new.metallb.io" }),
  ];

  test("begins with what must be done, and counts the findings", () => {
    const { text, mustAct } = reportText(findings, "lb", {});
    expect(mustAct).toBe(true);
    expect(text.split("\n").slice(0, 4)).toEqual([
      "To replace MetalLB in namespace lb, follow docs/migration.md. In this cluster:",
      "",
      "✗ must act  service: a/b would move from 10.0.0.1 to 10.0.0.2: so",
      "            → put its address into a pool, or let the Service request another one, first",
    ]);
    expect(text.split("\n").at(-1)).toBe(
      "1 to do first, 1 to know, 0 not known. --verbose shows 2 more, for which there is nothing to do.",
    );
    expect(reportText(findings.slice(0, 1), "lb", {}).mustAct).toBe(false);
  });

  test("shows what needs no action only with --verbose", () => {
    expect(reportText(findings, "lb", {}).text).not.toMatch(/new CRDs|3 Services/);
    expect(reportText(findings, "lb", {}, true).text).toMatch(/✗.*new CRDs.*✓ OK +service: 3 Services/s);
    for (const [code, { en, shown }] of Object.entries(findingTexts))
      if (en[1]?.startsWith("nothing")) expect(shown, code).toBe("verbose");
  });

  test("names the command as the user typed it", () => {
    const { text } = reportText([finding("proxy.strict-arp")], "lb", { METALLB_COMMAND: "./run" });
    expect(text).toContain("run ./run strictarp enable");
  });

  test("uses the user's language", () => {
    expect(reportText(findings, "lb", { LANG: "ko_KR.UTF-8" }).text).toContain("조치 필요");
  });
});

test("a reason inside a finding is written in the reader's language", () => {
  const why = { code: "pool.none", params: {} } as const;
  const findings = [finding("service.loses", { service: "a/b", has: "10.0.0.1", why })];
  expect(reportText(findings, "lb", { LANG: "ko_KR.UTF-8" }).text).toContain(
    "IPAddressPool이 하나도 없습니다",
  );
  expect(JSON.stringify(reportData(findings, "lb"))).toContain("no IPAddressPool is configured");
});

test("reportData() returns codes, values and sentences", () => {
  const { counts, findings } = reportData([finding("service.ok", { count: 3 })], "lb");
  expect(counts).toEqual({ ok: 1, note: 0, act: 0 });
  expect(findings).toEqual([
    {
      verdict: "ok",
      area: "service",
      code: "service.ok",
      values: { count: 3 },
      found: "3 Services of type LoadBalancer keep their addresses",
    },
  ]);
});
