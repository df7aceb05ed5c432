/** docs/internals/how_dead_nodes.md: a refusal is an answer, but only if the host itself sends it. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { must } from "../support/run.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft");
const ports = { closed: 1, prohibited: 2, dropped: 3 };

describe.skipIf(lacking !== undefined)(`a host behind a firewall${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;

  beforeAll(async () => {
    lan = new L2Lan(["asker", "host"]);
    for (const setting of ["ipv4.ip_forward=1", "ipv6.conf.all.forwarding=1", "ipv4.icmp_ratelimit=0"])
      lan.sysctl("host", `net.${setting}`);
    const reject = "reject with icmpx admin-prohibited";
    const input = `table inet firewall {
      chain input { type filter hook input priority 0; tcp dport ${ports.prohibited} ${reject}; tcp dport ${ports.dropped} drop; }
      chain forward { type filter hook forward priority 0; ${reject}; }
    }`;
    await must(lan.command("host", "nft", "-f", "-"), { input });
  }, 60_000);
  afterAll(() => lan?.remove());

  test.each([
    ["address", "10.77.0.200"],
    ["address6", "fd77::200"],
  ])(
    "answers at its %s by a reset or by ICMP, and not for %s behind it",
    async (family, behind) => {
      const address = lan[family]("host");
      lan.ip("asker", "route", "add", behind, "via", address);
      const targets = [
        ...Object.values(ports).map((port) => ({ address, port })),
        { address: behind, port: 1 },
      ];
      const script = `import { mayAnswerTcp } from "${import.meta.dir}/../../io/tcp.ts";
        const answers = ${JSON.stringify(targets)}.map((each) => mayAnswerTcp({ ...each, timeoutMs: 2500 }));
        console.log(JSON.stringify(await Promise.all(answers)));`;
      const answers = await must(lan.command("asker", process.execPath, "-e", script));
      expect(JSON.parse(answers)).toEqual([true, true, false, false]);
    },
    30_000,
  );
});
