// @lane quiet
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { AnswerLog } from "../support/answer_log.ts";
import { canLimitCpu, limitCpu } from "../support/cpu_limit.ts";
import { whileHolding } from "../support/held_connections.ts";
import { firstPool } from "../support/manifests.ts";
import { FailoverEnvironment, lacking, wonBy } from "./environment.ts";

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
  beforeEach(() => env.untilSettled(), 60_000);
  afterEach(async () => {
    await env?.lan.nft("flush ruleset");
    await env?.cleanUp();
  }, 60_000);
  afterAll(() => env?.stop());

  async function standInIsAsked(by: string): Promise<void> {
    await eventually("a stand-in is asked in advance", async () => {
      const log = await env.speakerLog(by);
      return log
        .match(/(a|no) stand-in is asked in advance/g)
        ?.at(-1)
        ?.startsWith("a");
    });
  }

  test("a killed speaker cuts no connection, and new clients are answered until it is back", async () => {
    const { address, announcer } = await env.serve("killed", { families: "RequireDualStack" });
    const others = ["node1", "node2", "node3"].filter((node) => node !== announcer);
    const hasStandIn = async (): Promise<boolean> => {
      const all = await Promise.all(others.map((node) => env.metrics(node)));
      return all.some((text) =>
        new RegExp(`^metallb_speaker_standing_in.*absent="${announcer}".* 1$`, "m").test(text),
      );
    };
    await standInIsAsked(announcer);
    const held = await whileHolding(env.lan, [address], 20, async () => {
      await env.cluster.control({ verb: "kill", part: "speaker", node: announcer });
      await eventually("another speaker stands in", hasStandIn);
      await eventually("ARP is answered", () => env.lan.answerer(address));
      await env.lan.run("client", "ip", "neigh", "flush", "all");
      const { stdout } = await env.lan.run("client", "curl", "-sS", "--max-time", "10", `http://${address}/`);
      expect(stdout).toContain(`received by ${announcer}`);
      await env.startSpeaker(announcer);
      await eventually("the stand-in is over", async () => !(await hasStandIn()));
    });
    expect(held[address]).toMatchObject({ connections: 20, cut: 0 });
    expect(await env.announcer(address)).toBe(announcer);
  }, 90_000);

  test.each(inspections)(
    "behind %s inspection the addresses of a speaker that stops move, after two dropped frames",
    async (_, isForeign) => {
      const { address, announcer } = await env.serve("inspected", { families: "RequireDualStack" });
      await env.lan.nft("add table netdev switch; add counter netdev switch dropped");
      for (const { role, port, mac } of env.lan.stations)
        if (role === "node")
          await env.lan.nft(`add chain netdev switch ${port} { type filter hook ingress device ${port} priority 0; }
            add rule netdev switch ${port} ${isForeign(mac)} counter name dropped drop`);
      // Without its finalizer, the Pod would be replaced before the test has seen the move.
      const pod = ["-n", "metallb-system", "pod", (await env.state(announcer)).pod];
      const setFinalizers = (finalizers) =>
        env.cluster.kubectl(
          "patch",
          ...pod,
          "--type=merge",
          "-p",
          JSON.stringify({ metadata: { finalizers } }),
        );
      await setFinalizers(["example.com/test"]);
      await using _release = { [Symbol.asyncDispose]: () => setFinalizers([]) };
      await env.cluster.kubectl("delete", ...pod, "--wait=false");
      await eventually("another node answers", async () => {
        return ![undefined, announcer].includes(await env.lan.answerer(address));
      });
      expect(await env.lan.nft("list counter netdev switch dropped")).toContain("packets 2 ");
    },
    60_000,
  );

  test.skipIf(!canLimitCpu())(
    `a CPU limit of 100m cuts no connection, and with busy loops beside the speaker its address is still answered${canLimitCpu() ? "" : " (the kernel lacks a writable CPU cgroup)"}`,
    async () => {
      // The other tests use node3, which must not be damped.
      const { address, announcer } = await env.serve("busy", wonBy("node2"));
      const pid = await env.speakerPid(announcer);
      await standInIsAsked(announcer);
      const held = await whileHolding(env.lan, [address], 20, async () => {
        await using _ = limitCpu(pid, 100, 0);
        await Bun.sleep(2_000);
      });
      expect(held[address]).toMatchObject({ connections: 20, cut: 0 });
      // The others may lose it now, and after the third time flap damping moves the address.
      await using _ = limitCpu(pid, 100, 20);
      const log = await AnswerLog.start(env.lan, address, 5_000);
      await Bun.sleep(5_000);
      // The client sends 100 requests.
      expect((await log.stop()).length).toBeGreaterThan(50);
    },
    90_000,
  );
});
