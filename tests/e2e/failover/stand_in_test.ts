// @lane quiet
import { afterAll, afterEach, beforeAll, describe, expect, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { firstPool } from "../support/manifests.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

/** The MAC that an answer gives, as nft names it: the sender of ARP, and the option of a Neighbor Advertisement. */
const inspections = [
  ["ARP", (mac: string) => `arp saddr ether != ${mac}`],
  [
    "ND",
    (mac: string) => `icmpv6 type nd-neighbor-advert @th,192,8 2 @th,208,48 != 0x${mac.replaceAll(":", "")}`,
  ],
] as const;

describe.skipIf(lacking !== undefined)(`stand-ins${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
    await env.cluster.apply(
      firstPool.replace("  - 192.168.1.240-192.168.1.250", "$&\n  - fd00:1::240-fd00:1::250"),
    );
  }, 90_000);
  afterEach(async () => {
    await env?.lan.nft("flush ruleset");
    await env?.cleanUp();
  }, 60_000);
  afterAll(() => env?.stop());

  test.each(inspections)(
    "behind %s inspection the addresses of a speaker that stops move, after two dropped frames",
    async (_, isForeign) => {
      const { address, announcer } = await env.serve("inspected", { families: "RequireDualStack" });
      await env.lan.nft("add table netdev switch; add counter netdev switch dropped");
      for (const { role, port, mac } of env.lan.stations)
        if (role === "node")
          await env.lan.nft(`add chain netdev switch ${port} { type filter hook ingress device ${port} priority 0; }
            add rule netdev switch ${port} ${isForeign(mac)} counter name dropped drop`);
      process.kill(await env.speakerPid(announcer), "SIGTERM");
      await eventually("another node answers", async () => {
        return ![undefined, announcer].includes(await env.lan.answerer(address));
      });
      expect(await env.lan.nft("list counter netdev switch dropped")).toContain("packets 2 ");
    },
    60_000,
  );
});
