// @lane quiet
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

const patienceMs = 30_000;

describe.skipIf(lacking !== undefined)(`one announcer${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  // Each test has its own cluster, because two short outages of one node count as packet loss, which moves its addresses.
  beforeEach(async () => {
    env = await FailoverEnvironment.start();
    await env.untilSettled();
  }, 150_000);
  afterEach(() => env?.stop(), 30_000);

  test("after a partition one node answers, and announces itself again", async () => {
    const { address, announcer } = await env.serve("partitioned");
    await env.cluster.sandbox("cut", announcer);
    const deputy = await eventually("another node answers", async () => {
      const answerer = await env.lan.answerer(address);
      return answerer !== announcer && answerer;
    });
    // The other side of the partition does not know about it.
    expect((await env.announced(address)).sort()).toEqual([announcer, deputy].sort());
    const healedAt = Date.now();
    await env.cluster.sandbox("heal", announcer);
    const left = await env.announcer(address);
    const announcement = await env.witness.first(
      healedAt,
      (frame) => frame.address === address && frame.by === left,
      patienceMs,
    );
    expect(announcement).toBeDefined();
    console.log(
      `the partition healed: ${left} announces again after ${(announcement?.atMs ?? 0) - healedAt} ms`,
    );
    await eventually("one answers", async () => (await env.lan.answerer(address)) === left);
    // The other node may have announced once more before it knew; neighbours believe the last announcement.
    await eventually("its word is the last", () => {
      return env.witness.since(healedAt).findLast((frame) => frame.address === address)?.by === left;
    });
  }, 60_000);

  test("after a short outage the newest nodeAssigned names the node that answers", async () => {
    const { address, announcer } = await env.serve("blink");
    /** The events of the last second that has any. */
    const newest = async () => {
      const selector = "involvedObject.name=blink,reason=nodeAssigned";
      const { items } = JSON.parse(
        await env.cluster.kubectl("get", "events", "--field-selector", selector, "-o", "json"),
      );
      const times = items.map(({ lastTimestamp }) => lastTimestamp).sort();
      return items
        .filter(({ lastTimestamp }) => lastTimestamp === times.at(-1))
        .map(({ source }) => source.host);
    };
    await eventually("the first event", async () => (await newest()).length > 0);
    await env.cluster.sandbox("cut", announcer);
    await eventually("another node has it", async () => (await newest()).some((node) => node !== announcer));
    await env.cluster.sandbox("heal", announcer);
    await env.announcer(address, (node) => node === announcer);
    await eventually("the newest event names it", async () => (await newest()).join() === announcer);
  }, 60_000);

  test("an address that two Services share has one announcer, whatever happens to the pods of one", async () => {
    await env.deploy("one", { "kubernetes.io/hostname": "node1" });
    await env.deploy("two", { "kubernetes.io/hostname": "node2" });
    const annotations = { "metallb.io/allow-shared-ip": "shared" };
    const first = await env.serve("shared-a", { app: "one", annotations });
    const second = await env.serve("shared-b", {
      app: "two",
      port: 8080,
      annotations: { ...annotations, "metallb.io/loadBalancerIPs": first.address },
    });
    expect(second).toMatchObject({ address: first.address, announcer: first.announcer });
    const assigned = `announcing from node "${first.announcer}" with protocol "layer2"`;
    await eventually("both events name the same node", async () => {
      const messagesOfBoth = [
        await env.events("shared-a", "nodeAssigned"),
        await env.events("shared-b", "nodeAssigned"),
      ];
      return messagesOfBoth.every((messages) => messages.includes(assigned));
    });
    const since = Date.now();
    await env.cluster.kubectl("delete", "pod", "-l", "app=two", "--wait=true");
    await env.cluster.kubectl("rollout", "status", "deployment/two", "--timeout=20s");
    await env.cluster.kubectl("scale", "deployment/one", "--replicas=0");
    await env.delete("shared-a");
    expect(new Set(await env.lan.answerers(first.address, 10))).toEqual(new Set([first.announcer]));
    const others = env.witness
      .since(since)
      .filter((frame) => frame.address === first.address && frame.by !== first.announcer);
    expect(others).toEqual([]);
  }, 60_000);
});
