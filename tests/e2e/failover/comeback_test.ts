// @lane quiet
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { AnswerLog } from "../support/answer_log.ts";
import { withoutStandIns } from "../support/cluster.ts";
import { l2Advertisement } from "../support/manifests.ts";
import { FailoverEnvironment, lacking, wonBy } from "./environment.ts";

describe.skipIf(lacking !== undefined)(
  `a node that comes back${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let env: FailoverEnvironment;
    beforeAll(async () => {
      env = await FailoverEnvironment.start(3, withoutStandIns);
    }, 90_000);
    beforeEach(() => env.untilSettled(), 60_000);
    afterEach(async () => {
      await env?.cleanUp();
      await env?.cluster.apply(l2Advertisement);
    }, 60_000);
    afterAll(() => env?.stop());

    test("a node that was paused while another took over answers nothing, not even queued requests", async () => {
      const isKept = "metadata:\n  annotations:\n    metallb.io/failback: never\n";
      await env.cluster.apply(l2Advertisement.replace("metadata:\n", isKept));
      const { address, announcer } = await env.serve("paused", wonBy("node3"));
      const pid = await env.speakerPid(announcer);
      const log = await AnswerLog.start(env.lan, address, 60_000);
      process.kill(pid, "SIGSTOP");
      try {
        await env.announcer(address, (node) => node !== announcer);
      } finally {
        process.kill(pid, "SIGCONT");
      }
      await env.untilDecided(announcer);
      await env.lan.answerers(address, 25);
      const answers = (await log.stop()).map(({ by }) => by);
      const takenAt = answers.findIndex((by) => by !== announcer);
      expect(answers.length - takenAt).toBeGreaterThan(20);
      expect(answers.slice(takenAt)).not.toContain(announcer);
      expect(await env.lan.answerer(address)).not.toBe(announcer);
    }, 60_000);

    test("a speaker that gets the CPU only for moments answers in each of them, while no other node can take over", async () => {
      await env.deploy("lonely", { "kubernetes.io/hostname": "node1" });
      const { address } = await env.serve("starved", { app: "lonely", policy: "Local" });
      const pid = await env.speakerPid("node1");
      const log = await AnswerLog.start(env.lan, address, 20_000);
      const pausedAt = Date.now();
      try {
        // Each moment is shorter than the probes for an address.
        for (let count = 0; count < 6; count++) {
          process.kill(pid, "SIGSTOP");
          await Bun.sleep(650);
          process.kill(pid, "SIGCONT");
          await Bun.sleep(100);
        }
      } finally {
        process.kill(pid, "SIGCONT");
      }
      const answers = (await log.stop()).filter(({ atMs }) => atMs > pausedAt);
      // The client sends 90 requests.
      expect(answers.length).toBeGreaterThan(45);
    }, 60_000);

    test("a returning node takes its addresses back once, whether its network or its speaker is up first", async () => {
      const served = [];
      for (const name of ["one", "two", "three", "four"]) served.push(await env.serve(name));
      const nodes = new Set(served.map(({ announcer }) => announcer));
      // Once each, because a node that failed three times is damped.
      for (const [index, node] of [...nodes].entries()) {
        const own = served.filter(({ announcer }) => announcer === node);
        const since = await reboot(node, index % 2 === 1);
        for (const { address } of own)
          await eventually(`${node} has ${address} back`, async () => {
            return (await env.announced(address)).join() === node;
          });
        await Promise.all([Bun.sleep(1_500), env.untilSettled()]);
        for (const { address } of own) {
          const claims = env.witness.since(since).filter((claim) => claim.address === address);
          const firstAt = claims.findIndex(({ by }) => by === node);
          expect(new Set(claims.slice(firstAt).map(({ by }) => by))).toEqual(new Set([node]));
        }
      }
    }, 120_000);

    /** Returns the start time in epoch ms. */
    async function reboot(node: string, isNetworkLate: boolean): Promise<number> {
      const { port } = env.lan.station(node);
      await env.cluster.sandbox("kill", "speaker", node);
      await env.lan.bridge("link", "set", port, "down");
      await Bun.sleep(1_500);
      const since = Date.now();
      if (!isNetworkLate) await env.lan.bridge("link", "set", port, "up");
      const started = env.startSpeaker(node);
      if (isNetworkLate) {
        await Bun.sleep(2_500);
        await env.lan.bridge("link", "set", port, "up");
      }
      await started;
      return since;
    }
  },
);
