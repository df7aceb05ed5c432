/** What `nft` is given, as files that can be read and reviewed. `UPDATE=1 bun test ./core/traffic` writes them. */

import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { difference, nftScript, noRouting, withLease, withoutFeatures } from "#core/kernel/mod.ts";
import { numbers, path, rulesets } from "#tests/rulesets.ts";
import { returnRules } from "./return_rules.ts";

test.each(Object.entries(rulesets))("the ruleset %s is as in its file", async (name, wanted) => {
  const steps = difference({}, withLease(wanted, 80_000)).filter((each) => "table" in each);
  const [{ table }] = steps;
  const changes = steps.flatMap((step) => (step.table === table ? step.changes : []));
  const text = nftScript(table, changes, 0).replace(/ comment ".*"/g, "");
  const file = `${import.meta.dir}/rulesets/${name}.nft`;
  // Four buckets of each map are enough to read.
  const rules = text.replace(/((?:\d+ : [\w.:]+, ){4}).* }/g, "$1… }");
  // A file may begin with an explanation, which is written by hand.
  const explanation = existsSync(file) ? /^(#.*\n)*/.exec(await Bun.file(file).text())[0] : "";
  const shown = explanation + rules;
  if (process.env.UPDATE) await Bun.write(file, shown);
  expect(shown).toBe(await Bun.file(file).text());
});

test("our routing rules match no mark of Cilium, which has its cluster's number in the same bits", () => {
  const { rules } = returnRules([path], [], noRouting, numbers).policy;
  const [value, mask] = /fwmark (\w+)\/(\w+)/.exec(rules[0].selector).slice(1).map(Number);
  for (const kind of [0x0200, 0x0a00, 0x0c00, 0x0f00])
    expect((0x1234_0000 | kind | value) & mask).not.toBe(value);
});

test("a kernel without fib in the hook forward, as before 5.19, still resets a dead Pod's connections", () => {
  const { feature } = rulesets.counters.tables.get("ip metallb").chains.get("forward");
  const { chains } = withoutFeatures(rulesets.dead_pods.tables.get("ip metallb_dead_pods"), [feature]);
  expect(chains.get("refuse").rules.join()).toContain("tcp reset");
});
