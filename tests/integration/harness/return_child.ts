/** Installs return paths in its network namespace: `bun return_child.ts JSON`. It prints a failure. */
import { type AddressRange, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import type { NextHop } from "#core/traffic/mod.ts";
import { ReturnKernel } from "../../../speaker/traffic/return_kernel.ts";

const { paths, strict }: { paths: Record<string, NextHop[]>; strict: string[] } = JSON.parse(
  process.argv[2] ?? "",
);
const rangeOf = (text: string): AddressRange => prefixToRange(parsePrefix(text));
await new ReturnKernel({ protocol: 77, table: 500, priority: 70, markMask: 0xf000_0000 })
  .install(
    Object.entries(paths).map(([text, nextHops]) => ({
      family: rangeOf(text).first.family,
      ranges: [rangeOf(text)],
      nextHops,
    })),
    strict,
  )
  .catch((error) => console.log(error.message));
