import { describe, expect, test } from "bun:test";
import { finalizerRemoval } from "#core/ipam/mod.ts";
import {
  type ParameterKind,
  parameterKind,
  type ReasonCode,
  reason,
  reasonText,
  reasonTexts,
} from "#core/reason/mod.ts";
import { type Tenant, visibleTo } from "./tenant.ts";

const tenant: Tenant = { namespaces: ["shop"], pools: new Set(["lan"]), otherNamespaces: new Set(["xyzzy"]) };
const codes = Object.keys(reasonTexts) as ReasonCode[];
const foreign: Record<ParameterKind, string> = {
  services: "shop/web, xyzzy/xyzzy",
  namespace: "xyzzy",
  pool: "xyzzy",
  pools: "lan, xyzzy",
  ranges: "192.0.2.0/28 (lan), 192.0.2.16/28 (xyzzy)",
  sentences: 'pool "xyzzy" reserves address 192.0.2.1 for deleted-xyzzy/xyzzy',
  plain: "plain",
  private: "xyzzy",
};

function marked(code: ReasonCode) {
  const names = Array.from(reasonTexts[code].matchAll(/\{(\w+)\}/g), ([, name = ""]) => name);
  return reason(code, Object.fromEntries(names.map((name) => [name, foreign[parameterKind(code, name)]])));
}

describe("a tenant's reasons", () => {
  test("have no foreign name in any parameter", () => {
    expect(codes.filter((code) => JSON.stringify(visibleTo(tenant, marked(code))).includes("xyzzy"))).toEqual(
      [],
    );
  });

  test("a parameter that the text calls a pool, Service or namespace is not plain", () => {
    const plain = codes.flatMap((code) =>
      Array.from(
        reasonTexts[code].matchAll(/(?:\bpool "?|\bService "?|\bnamespace ")\{(\w+)\}/g),
        ([, name = ""]) => name,
      )
        .filter((name) => parameterKind(code, name) === "plain")
        .map((name) => `${code} ${name}`),
    );
    // The user has written these.
    expect(plain).toEqual([
      "service.other-pool-asked wanted",
      "address.other-pool wanted",
      "metadata.namespace own",
    ]);
  });

  test("have a command only for the tenant's own Service", () => {
    const shown = (namespace: string) => {
      const command = finalizerRemoval({ namespace, name: "old" }, "example.com/a");
      const why = reason("service.stuck-in-deletion", {
        service: `${namespace}/old`,
        finalizer: "a",
        command,
      });
      return visibleTo(tenant, { why, message: reasonText(why) });
    };
    expect(JSON.stringify(shown("xyzzy"))).not.toMatch(/xyzzy|\bold/);
    expect(JSON.stringify(shown("shop"))).not.toContain("(hidden)");
  });

  test("a parameter that no table has is hidden", () => {
    expect(visibleTo(tenant, reason("pool.none", { novel: "xyzzy", size: 3 })).params).toEqual({
      novel: "(hidden)",
      size: 3,
    });
  });

  test("that become events have no foreign name in their English text", () => {
    const texts = codes
      .filter((code) =>
        /^(service|pool|address|external|prefix|dhcp|announce|delivery|conflict)\./.test(code),
      )
      .map((code) => {
        // Numbers are never hidden.
        const { params } = marked(code);
        const counts = {
          reserved: 1,
          cooling: 1,
          seconds: 1,
          has: 1,
          most: 1,
          weight: 1,
          flaps: 1,
          size: 1,
          serviceMax: 1,
          totalMax: 1,
        };
        return visibleTo(tenant, { message: reasonText(reason(code, { ...params, ...counts })) }).message;
      });
    expect(texts.filter((text) => text.includes("xyzzy"))).toEqual([]);
  });

  test.each([
    [reason("address.taken", { address: "192.0.2.1", holder: "xyzzy/a" }), "held by Service (hidden)"],
    [reason("address.taken", { address: "192.0.2.1", holder: "shop/a" }), "held by Service shop/a"],
    [reason("pool.unknown", { pool: "lna", known: "lan, xyzzy" }), 'named "lna"; known pools: lan'],
    [marked("address.outside-pools"), "known ranges: 192.0.2.0/28 (lan)"],
    [
      reason("pool.all-failed", {
        details: 'pool "xyzzy" does not serve namespace "shop"; pool "lan" is full',
      }),
      'this Service: pool "lan" is full',
    ],
  ])("keep what is the tenant's own: %j", (why, end) => {
    expect(reasonText(visibleTo(tenant, why))).toEndWith(end);
  });
});

test("a text keeps annotations, prefixes and ports", () => {
  const message = "metallb.io/address-pool of shop/web: 192.0.2.0/24, fd00::/64, fd00::a/128, 80/TCP";
  expect(visibleTo(tenant, { message })).toEqual({ message });
});

test("lists lose their foreign entries, and other fields their foreign Services", () => {
  const value = {
    sharedWith: ["shop/a", "xyzzy/a"],
    refusals: [{ pool: "lan" }, { pool: "xyzzy" }],
    rows: [
      { service: "xyzzy/a" },
      { namespace: "xyzzy", name: "a" },
      { id: "node/a", href: "/services/xyzzy/a" },
    ],
  };
  expect(visibleTo(tenant, value)).toEqual({
    sharedWith: ["shop/a"],
    refusals: [{ pool: "lan" }],
    rows: [{ id: "node/a", href: "/services/(hidden)" }],
  });
});
