import { afterAll, afterEach, describe, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "#clock/mod.ts";
import type { Members } from "#core/speaker/mod.ts";
import { testSpeaker } from "#core/speaker/testing/mod.ts";
import { createLogger } from "#io/mod.ts";
import type { PodView } from "#k8s/mod.ts";
import { carryOut, type Outputs } from "#speaker/actions.ts";
import { Inbox, runLoop } from "#speaker/loop.ts";
import type { Gossip } from "#speaker/members/mod.ts";
import { openMemberlist } from "#speaker/members/open.ts";
import { Version } from "#speaker/status.ts";
import { eventually } from "../support/eventually.ts";

const log = createLogger({ level: "none", component: "test" });
const patienceMs = 30_000;
const addressOf = (node: string) =>
  `127.${1 + (process.pid % 250)}.${(process.pid >> 8) & 255}.1${node.slice(-1)}`;
const pod = (nodeName: string): PodView => ({
  namespace: "metallb-system",
  name: `speaker-${nodeName}`,
  uid: nodeName,
  nodeName,
  podIP: addressOf(nodeName),
  ready: true,
});

const directory = mkdtempSync(join(tmpdir(), "mlbt-gossip-"));
const settingsFile = join(directory, "config.json");
const quick = {
  ...{ TCPTimeout: "2s", IndirectChecks: 3, RetransmitMult: 4, SuspicionMult: 4, SuspicionMaxTimeoutMult: 6 },
  ...{ PushPullInterval: "2s", ProbeTimeout: "100ms", ProbeInterval: "200ms", AwarenessMaxMultiplier: 8 },
  ...{ GossipNodes: 3, GossipInterval: "50ms", GossipToTheDeadTime: "30s", QueueCheckInterval: "30s" },
  ...{ GossipVerifyIncoming: true, GossipVerifyOutgoing: true, UDPBufferSize: 1400 },
};

interface Node {
  members: Members;
  gossip: Gossip | undefined;
  inbox: Inbox;
  /** Each state that the other node had. */
  states: (string | undefined)[];
}
const running: Node[] = [];

async function start(
  nodeName: string,
  options: { isMemberlistDisabled?: boolean; keepsFile?: boolean } = {},
): Promise<Node> {
  if (!options.keepsFile) writeFileSync(settingsFile, JSON.stringify(quick));
  const { isMemberlistDisabled = false } = options;
  const speaker = testSpeaker({ nodeName, isMemberlistDisabled });
  const gossip = await openMemberlist(
    {
      nodeName,
      podName: `speaker-${nodeName}`,
      host: "127.0.0.1",
      port: 0,
      memberlistAddress: addressOf(nodeName),
      memberlistPort: 17_947,
      memberlistSettingsFile: settingsFile,
      isMemberlistDisabled,
      loadBalancerClass: "",
      ignoreExcludeLabel: false,
      recordOnly: false,
      logLevel: "none",
      version: "test",
    },
    log,
    new TextEncoder().encode("abcdefghijklmnopqrstuv"),
  );
  const node: Node = { members: speaker.view.members, gossip, inbox: new Inbox(), states: [] };
  running.push(node);
  const outputs = { gossip, log, version: new Version() } as Outputs;
  gossip?.onChange(({ member }) => node.inbox.send({ type: "gossip", member }));
  void runLoop(speaker, node.inbox, systemClock, (action) => {
    carryOut(action, outputs);
    const state = speaker.view.members.list()[0]?.state;
    if (state !== node.states.at(-1)) node.states.push(state);
  });
  node.inbox.send({ type: "pods", pods: ["node1", "node2"].map(pod) });
  return node;
}

afterEach(async () => {
  await Promise.all(
    running.splice(0).map(({ gossip, inbox }) => {
      inbox.close();
      return gossip?.leave();
    }),
  );
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe.skipIf(process.platform !== "linux")("memberlist beside the ring", () => {
  test("speakers are found by their Pods, and memberlist's verdict counts while the ring has none", async () => {
    const [one, two] = [await start("node1"), await start("node2")];
    for (const [node, other] of [
      [one, "node2"],
      [two, "node1"],
    ] as const) {
      await eventually(
        `${other} is known`,
        () => node.members.get(other)?.by === "memberlist" && node.members.isAlive(other),
        patienceMs,
      );
      expect(node.members.isCapable(other)).toBe(true);
    }
    expect(one.gossip?.state()).toMatchObject({ isListening: true, isEncrypted: true, port: 17_947 });
    await two.gossip?.leave();
    await eventually("its leave is known", () => one.members.get("node2")?.state === "left", patienceMs);
    expect(one.states).toEqual(["alive", "left"]);
  }, 60_000);

  test("the ring's verdict is sent to memberlist; a wrong one is refuted, and the node returns from the dead", async () => {
    const [one] = [await start("node1"), await start("node2")];
    await eventually("node2 is known", () => one.members.get("node2")?.by === "memberlist", patienceMs);
    carryOut({ do: "declare-dead", node: "node2" }, one as unknown as Outputs);
    await eventually("node2 denied", () => one.states.length > 2, patienceMs);
    expect(one.states).toEqual(["alive", "dead", "alive"]);
  }, 60_000);

  test("disabled as in MetalLB: there is no memberlist, and every node counts as having a speaker", async () => {
    const one = await start("node1", { isMemberlistDisabled: true });
    expect(one.gossip).toBeUndefined();
    expect([one.members.isAlive("node2"), one.members.isAlive("node9")]).toEqual([true, true]);
  });

  test("an invalid settings file stops the start, and the error names the key and the allowed values", async () => {
    writeFileSync(settingsFile, JSON.stringify({ ...quick, ProbeInterval: "soon" }));
    const failure = await start("node3", { keepsFile: true }).catch((error: Error) => error.message);
    expect(failure).toContain(
      'ProbeInterval must be a duration from "0s" to "24h", such as "500ms" or "1m30s", not "soon"',
    );
  });
});
