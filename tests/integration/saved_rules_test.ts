/** Our tables on the real kernel, each in a network namespace that ends with its script. */
import { describe, expect, test } from "bun:test";
import { difference, nftScript, withLease } from "#core/kernel/mod.ts";
import { pathProbeTables } from "#core/traffic/mod.ts";
import { rulesets } from "../rulesets.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const skipReason = cannotRun("nft");

function scriptOf(wanted, leaseMs = 60_000): string {
  return difference({}, withLease(wanted, leaseMs))
    .flatMap(({ table, changes }) => (table ? nftScript(table, changes, 0) : []))
    .join("");
}

function afterLoading(rules: string, script: string): string {
  const { stdout, stderr } = Bun.spawnSync(["unshare", "--net", "bash", "-ec", `cat | nft -f -; ${script}`], {
    stdin: Buffer.from(rules),
  });
  expect(stderr.toString()).toBe("");
  return stdout.toString();
}

describe.skipIf(skipReason !== undefined)(`our tables${skipReason ? `: ${skipReason}` : ""}`, () => {
  const all = Object.entries({ ...rulesets, probes: pathProbeTables(["ipv4", "ipv6"]) });

  test.each(all)("a firewall that was saved with %s loads again, with the same rules", (_, wanted) => {
    const saved = afterLoading(scriptOf(wanted), "nft list ruleset");
    const listed = (rules: string) => afterLoading(rules, "nft --stateless --terse list ruleset");
    expect(saved).toContain("chain");
    expect(listed(saved)).toBe(listed(scriptOf(wanted)));
  });

  test.each(["", "--stateless"])("the lease of a restored table ends without a speaker %s", (flag) => {
    const saved = afterLoading(scriptOf(rulesets.dead_pods, 3_000), `nft ${flag} list ruleset`);
    expect(saved).toMatch(/set lease {[^}]*elements/);
    expect(afterLoading(saved, "sleep 3.1; nft list set ip metallb_dead_pods lease")).not.toContain(
      "elements",
    );
  });

  test.each([
    ["ipv4", "ip", "ttl", "127.0.0.1"],
    ["ipv6", "ip6", "hoplimit", "::1"],
  ])(
    "at the priority of IPVS a passed %s packet is for no Service, and afterwards it is again",
    (family, ip, ttl, address) => {
      const chain = (name: string, priority: number, rule: string) =>
        `chain ${name} { type filter hook output priority ${priority}; ${rule}; };`;
      const count = `meta l4proto udp ${ip} daddr ${address} counter`;
      const watching = `table ${ip} watch { ${chain("passed", -300, `notrack ${ip} ${ttl} set 23`)} ${chain("ipvs", -98, count)} ${chain("later", 0, count)} }\n`;
      const listed = afterLoading(
        scriptOf(pathProbeTables([family])) + watching,
        `ip link set lo up; echo >/dev/udp/${address}/9; nft list table ${ip} watch`,
      );
      expect(listed.match(/packets \d+/g)).toEqual(["packets 0", "packets 1"]);
    },
  );
});
