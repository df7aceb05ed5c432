// @lane quiet
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { withoutStandIns } from "../support/cluster.ts";
import { whilePinging } from "../support/http_pinger.ts";
import { l2Advertisement } from "../support/manifests.ts";
import { FailoverEnvironment, lacking, type Served, wonBy } from "./environment.ts";

setDefaultTimeout(120_000);

describe.skipIf(lacking !== undefined)(`failback and drain${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(3, withoutStandIns);
  }, 90_000);
  beforeEach(() => env.untilSettled());
  afterEach(async () => {
    await env?.cleanUp();
    await env?.cluster.apply(l2Advertisement);
  });
  afterAll(() => env?.stop());

  /** The pool's only advertisement, with its election settings. */
  async function failback(value: string): Promise<void> {
    const annotated = l2Advertisement.replace(
      "metadata:\n",
      `$&  annotations:\n    metallb.io/failback: ${value}\n`,
    );
    await env.cluster.apply(annotated);
  }

  /** Kills the announcer's speaker, and returns when the new one has decided. */
  async function failAndReturn({ name, address, announcer }: Served) {
    await env.cluster.control({ verb: "kill", part: "speaker", node: announcer });
    const deputy = await env.announcer(address, (node) => node !== announcer);
    await env.untilRecorded(name, deputy);
    const startedAt = Date.now();
    await env.startSpeaker(announcer);
    await env.untilDecided(announcer);
    return { deputy, startedAt };
  }

  async function expectHeldBack({ address, announcer }: Served, { deputy, startedAt }): Promise<void> {
    expect(await env.hasClaimed(announcer, address)).toBe(false);
    const claims = env.witness
      .since(startedAt)
      .filter((frame) => frame.address === address && frame.by === announcer);
    expect(claims).toEqual([]);
    expect(await env.announced(address)).toEqual([deputy]);
    expect(await env.lan.answerer(address)).toBe(deputy);
  }

  test("a node that comes back takes no address until it was stable for the configured time", async () => {
    const served = await env.serve("delayed", wonBy("node1"));
    const { address, announcer } = served;
    await env.untilRecorded(served.name, announcer);
    await failback("1h");
    const { deputy, startedAt } = await failAndReturn(served);
    await expectHeldBack(served, { deputy, startedAt });
    await failback("4s");
    const isBack = (frame: { address: string; by: string }) =>
      frame.address === address && frame.by === announcer;
    const back = await env.witness.first(startedAt, isBack, 30_000);
    expect(back).toBeDefined();
    // The stability time starts with the process; a tenth allows for rounding to seconds.
    expect((back?.atMs ?? 0) - startedAt).toBeGreaterThan(3_000);
    expect(await env.announcer(address, (node) => node === announcer)).toBe(announcer);
  });

  test("with failback never a returning node does not take the address back", async () => {
    await failback("never");
    const served = await env.serve("staying", wonBy("node2"));
    await expectHeldBack(served, await failAndReturn(served));
  });

  test("a drained node hands over without a gap, and a cluster of drained nodes keeps announcing", async () => {
    const { address, announcer } = await env.serve("drained", wonBy("node1"));
    onTestFinished(() => drain("--all", "-"));
    const drain = (node: string, value: string) =>
      env.cluster.kubectl("annotate", "node", node, `metallb.io/drain${value}`, "--overwrite");
    const pinged = await whilePinging(env.lan, address, async () => {
      await drain(announcer, "=true");
      await env.announcer(address, (node) => node !== announcer);
    });
    expect(pinged).toMatchObject({ failed: 0 });
    // Among drained nodes the usual order holds again.
    await drain("--all", "=true");
    await env.announcer(address, (node) => node === announcer);
    expect(await env.lan.answerer(address)).toBe(announcer);
    await drain("node2", "-");
    await env.announcer(address, (node) => node === "node2");
  });

  test("a node that fails repeatedly is elected last until it has been stable", async () => {
    const served = await env.serve("flapping", wonBy("node3"));
    await failAndReturn(served);
    await env.untilRecorded(served.name, served.announcer);
    await failAndReturn(served);
    await expectHeldBack(served, await failAndReturn(served));
  });
});
