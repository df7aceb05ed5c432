import { reason } from "#core/reason/mod.ts";
import { poolAnnotations } from "./annotations/table.ts";
import type { FieldReader } from "./field_reader.ts";
import { limits } from "./limits.ts";
import { parseSelectors } from "./parse_selector.ts";
import { parsePoolPolicy } from "./pool_policy.ts";
import { parseSource } from "./pool_source.ts";
import { parseRange } from "./range_text.ts";
import type { Pool, Resource, ServiceAllocation } from "./types.ts";

export function parsePool(spec: FieldReader, { metadata }: Resource): Pool {
  const addresses = spec.texts("addresses");
  if (poolAnnotations.dhcp.text(metadata) !== undefined) {
    if (addresses.length > 0)
      spec.report(spec.at("addresses"), "pool.dhcp-with-ranges", reason("rule.dhcp-with-ranges"));
  } else if (addresses.length === 0) {
    spec.reject("addresses", "rule.pool-empty");
  }
  if (addresses.length > limits.rangesMax) {
    spec.reject("addresses", "rule.pool-too-many-ranges", {
      count: addresses.length,
      rangesMax: limits.rangesMax,
    });
  }
  const ranges = addresses.slice(0, limits.rangesMax).flatMap((text, index) => {
    const range = parseRange(text);
    if (!("code" in range)) return [range];
    spec.report(`${spec.at("addresses")}[${index}]`, "pool.range-malformed", range);
    return [];
  });
  const source = parseSource(spec, metadata, ranges);
  const policy = parsePoolPolicy(metadata, source, spec.report);
  return {
    name: metadata.name,
    labels: metadata.labels ?? {},
    ...source,
    autoAssign: spec.flag("autoAssign", true),
    avoidBuggyIPs: spec.flag("avoidBuggyIPs", false),
    ...(spec.has("serviceAllocation") && {
      serviceAllocation: parseAllocation(spec.object("serviceAllocation")),
    }),
    policy,
  };
}

function parseAllocation(reader: FieldReader): ServiceAllocation {
  return {
    priority: reader.integer("priority", Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) ?? 0,
    namespaces: reader.uniqueTexts("namespaces"),
    namespaceSelectors: parseSelectors(reader, "namespaceSelectors"),
    serviceSelectors: parseSelectors(reader, "serviceSelectors"),
  };
}
