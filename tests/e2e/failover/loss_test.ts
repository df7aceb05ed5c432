// @lane quiet
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { withoutStandIns } from "../support/cluster.ts";
import { FailoverEnvironment, lacking, type Served, startEnded } from "./environment.ts";

describe.skipIf(lacking !== undefined)(`losses and cordons${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(3, withoutStandIns);
  }, 90_000);
  beforeEach(async () => {
    await startEnded(env.cluster);
    await env.untilSettled();
  }, 60_000);
  afterEach(() => env?.cleanUp(), 30_000);
  afterAll(() => env?.stop());

  test("after a failover one speaker exports the gauge, and an event reports the loss", async () => {
    const { name, address, announcer } = await env.serve("gauge");
    await env.cluster.sandbox("kill", "speaker", announcer);
    const deputy = await env.announcer(address, (node) => node !== announcer);
    await eventually("the loss is reported", async () => {
      const messages = await env.events(name, "announcerLost");
      return messages.some(
        (message) => message.includes(`"${announcer}"`) && message.includes(`"${deputy}"`),
      );
    });
    await env.startSpeaker(announcer);
    await eventually("exactly one exports the gauge", async () => {
      const [only, ...others] = await env.announced(address);
      return only !== undefined && others.length === 0 && (await env.lan.answerer(address)) === only;
    });
    await env.delete(name);
    await eventually("no node exports it", async () => (await env.announced(address)).length === 0);
  }, 60_000);

  test("after any sequence of changes nodes answer for exactly the addresses they own", async () => {
    const names = ["a", "b", "c", "d"];
    const served: Served[] = [];
    for (const name of names) served.push(await env.serve(name));
    const [a, b, c, d] = served as [Served, Served, Served, Served];
    await consistent(a, b, c, d);
    await env.cluster.sandbox("kill", "speaker", a.announcer);
    await consistent(a, b, c, d);
    await env.delete(b.name);
    await env.cluster.kubectl("patch", "service", c.name, "-p", '{"spec":{"type":"ClusterIP"}}');
    await consistent(a, d);
    await env.cluster.sandbox("kill", "controller");
    await env.startSpeaker(a.announcer);
    await consistent(a, d);
    await env.cluster.sandbox("start", "controller");
    await env.cluster.kubectl("patch", "service", c.name, "-p", '{"spec":{"type":"LoadBalancer"}}');
    const again = await env.serve("e");
    const back = await env.serve(c.name);
    await consistent(a, d, again, back);
    await env.delete(...names, again.name);
    await consistent();
  }, 90_000);

  test("without the API server announcers continue, and a failed node is replaced", async () => {
    const kept = await env.serve("kept");
    const lost = await env.serve("lost");
    const pid = await env.speakerPid(lost.announcer);
    env.cluster.freeze(true);
    try {
      const since = Date.now();
      process.kill(pid, "SIGKILL");
      const isTaken = ({ address, by }: { address: string; by: string }) =>
        address === lost.address && by !== lost.announcer;
      const taken = await env.witness.first(since, isTaken, 30_000);
      expect(taken).toBeDefined();
      expect(await env.lan.answerer(lost.address)).toBe(taken?.by as string);
      const stays = kept.announcer === lost.announcer ? undefined : kept.announcer;
      const answerer = await eventually("the other is answered", () => env.lan.answerer(kept.address));
      if (stays !== undefined) expect(answerer).toBe(stays);
      const argv = ["curl", "-sS", "--max-time", "2", `http://${kept.address}/`];
      expect((await env.lan.run("client", ...argv)).stdout).toContain("pod demo-");
    } finally {
      env.cluster.freeze(false);
    }
    await eventually("the API answers again", () => env.cluster.kubectl("get", "nodes", "-o", "name"));
    await env.startSpeaker(lost.announcer);
    await consistent(kept, lost);
  }, 60_000);

  test("cordoned nodes keep announcing, even if all are cordoned", async () => {
    const { address, announcer } = await env.serve("cordoned");
    await env.deploy(announcer, { "kubernetes.io/hostname": announcer });
    onTestFinished(() => env.cluster.kubectl("uncordon", "node1", "node2", "node3"));
    const since = Date.now();
    await env.cluster.kubectl("cordon", "node1", "node2", "node3");
    await env.untilDecided(announcer);
    expect(await env.announced(address)).toEqual([announcer]);
    expect(new Set(await env.lan.answerers(address))).toEqual(new Set([announcer]));
    const frames = env.witness.since(since).filter((frame) => frame.address === address);
    expect(frames.filter((frame) => frame.by !== announcer)).toEqual([]);
  }, 60_000);

  /**
   * Each address of the pool is answered by the one node that reports it, or by none if no node reports it.
   */
  async function consistent(...served: Served[]): Promise<void> {
    const wanted = new Set(served.map(({ address }) => address));
    const pool = Array.from({ length: 11 }, (_, index) => `192.168.1.${240 + index}`);
    await eventually("what is answered is what is owned", async () => {
      const asked = await Promise.all(pool.map((address) => env.lan.answerers(address, 2)));
      for (const [index, address] of pool.entries()) {
        const answerers = [...new Set(asked[index])];
        if (answerers.length !== (wanted.has(address) ? 1 : 0))
          throw new Error(`${address} is answered by ${answerers.join(" and ") || "nobody"}`);
        const owners = wanted.has(address) ? await env.announced(address) : [];
        if (owners.join() !== answerers.join())
          throw new Error(`${address} is owned by ${owners} and answered by ${answerers}`);
      }
      return true;
    });
  }
});

test.skipIf(lacking !== undefined)(
  `a cluster of one node announces, cordoned too${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const alone = await FailoverEnvironment.start(1);
    try {
      const { address } = await alone.serve("alone");
      await alone.cluster.kubectl("cordon", "node1");
      await alone.cluster.kubectl(
        "taint",
        "nodes",
        "node1",
        "node-role.kubernetes.io/control-plane=:NoSchedule",
      );
      await alone.serve("later");
      expect(await alone.lan.answerer(address)).toBe("node1");
    } finally {
      await alone.stop();
    }
  },
  60_000,
);
