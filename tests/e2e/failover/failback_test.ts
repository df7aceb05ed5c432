// @lane quiet
import { afterAll, afterEach, beforeAll, describe, expect, test } from "bun:test";
import { withoutStandIns } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { whilePinging } from "../support/http_pinger.ts";
import { l2Advertisement } from "../support/manifests.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

const statusNodes = 'jsonpath={.items[?(@.status.serviceName=="staying")].status.node}';

describe.skipIf(lacking !== undefined)(`failback and drain${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(3, withoutStandIns);
  }, 90_000);
  afterEach(async () => {
    await env?.cleanUp();
    await env?.cluster.apply(l2Advertisement);
  }, 60_000);
  afterAll(() => env?.stop());

  /** The pool's only advertisement, with its election settings. */
  async function failback(value: string): Promise<void> {
    const annotated = l2Advertisement.replace(
      "metadata:\n",
      `$&  annotations:\n    metallb.io/failback: ${value}\n`,
    );
    await env.cluster.apply(annotated);
  }

  test("a node that comes back takes no address until it was stable for the configured time", async () => {
    await failback("4s");
    // The speakers have just started. Until all are stable, the address may move by itself.
    await Bun.sleep(4_000);
    const { address, announcer } = await env.serve("delayed");
    await env.cluster.sandbox("kill", "speaker", announcer);
    const deputy = await env.announcer(address, (node) => node !== announcer);
    const startedAt = Date.now();
    await env.startSpeaker(announcer);
    const isBack = (frame: { address: string; by: string }) =>
      frame.address === address && frame.by === announcer;
    const back = await env.witness.first(startedAt, isBack, 30_000);
    expect(back).toBeDefined();
    // The stability time starts with the process; a tenth allows for rounding to seconds.
    expect((back?.atMs ?? 0) - startedAt).toBeGreaterThan(3_000);
    expect(await env.announcer(address, (node) => node === announcer)).toBe(announcer);
    expect(deputy).not.toBe(announcer);
  }, 60_000);

  test("with failback never a returning node does not take the address back", async () => {
    await failback("never");
    const { address, announcer } = await env.serve("staying");
    await env.cluster.sandbox("kill", "speaker", announcer);
    const deputy = await env.announcer(address, (node) => node !== announcer);
    // The ServiceL2Status names the announcer; it is written a moment after the takeover.
    await eventually("the takeover is written down", async () => {
      const named = await env.cluster.kubectl("get", "servicel2statuses", "-A", "-o", statusNodes);
      return named.trim() === deputy;
    });
    const since = Date.now();
    await env.startSpeaker(announcer);
    await Bun.sleep(3_000);
    const claims = env.witness
      .since(since)
      .filter((frame) => frame.address === address && frame.by === announcer);
    expect(claims).toEqual([]);
    expect(await env.announced(address)).toEqual([deputy]);
    expect(await env.lan.answerer(address)).toBe(deputy);
  }, 60_000);

  test("a drained node hands over without a gap, and a cluster of drained nodes keeps announcing", async () => {
    const { address, announcer } = await env.serve("drained");
    const drain = (node: string, value: string) =>
      env.cluster.kubectl("annotate", "node", node, `metallb.io/drain${value}`, "--overwrite");
    const pinged = await whilePinging(env.lan, address, async () => {
      await drain(announcer, "=true");
      await env.announcer(address, (node) => node !== announcer);
    });
    expect(pinged).toMatchObject({ failed: 0 });
    for (const node of ["node1", "node2", "node3"]) await drain(node, "=true");
    await Bun.sleep(1_000);
    const last = await env.announcer(address);
    expect(await env.lan.answerer(address)).toBe(last);
    for (const node of ["node1", "node2", "node3"]) await drain(node, "-");
    await env.announcer(address, (node) => node === announcer);
  }, 60_000);

  test("a node that fails repeatedly is elected last until it has been stable", async () => {
    const { address, announcer } = await env.serve("flapping");
    const isFirst = (node: string) => node === announcer;
    // Losses in earlier tests count, too: after at most three the node is damped.
    for (let loss = 1; loss <= 3; loss++) {
      await env.cluster.sandbox("kill", "speaker", announcer);
      await env.announcer(address, (node) => !isFirst(node));
      await env.startSpeaker(announcer);
      await Bun.sleep(3_000);
      if (!isFirst(await env.announcer(address))) return;
    }
    throw new Error(`${announcer} took the address back after its third loss`);
  }, 60_000);
});
