import { describe, expect, test } from "bun:test";
import { keptLog } from "#k8s/testing/mod.ts";
import { Rollout } from "./rollout_gate.ts";

/** A new speaker with the BGPPeer `tor`, whose gate has stopped. */
function withoutGate({ state = "Established", pending = 0, accepted = ["tor"] }) {
  const pod = { skipsSessionWait: false };
  const sessions = accepted.map((peer) => ({ peer, state, pending }));
  const connection = {
    options: { podName: "speaker-1" },
    namespace: "metallb-system",
    cluster: {
      speakers: new Map([["metallb-system/speaker-1", pod]]),
      peers: new Map([["metallb-system/tor", { metadata: { name: "tor" } }]]),
    },
    log: keptLog(),
    version: { bump() {} },
  };
  const config = { l2Advertisements: [], peers: accepted.map((name) => ({ name })) };
  const rollout = new Rollout(connection, { view: { config } }, { sessions: () => sessions });
  return { rollout, pod, sessions };
}

describe("while the rollout gate is stopped", () => {
  test.each([
    ["a session that is down", { state: "Active" }],
    ["routes that are not sent yet", { pending: 3 }],
    ["a BGPPeer that it rejects", { accepted: [] }],
  ])("a new speaker waits for %s, until its Pod is annotated", (_, situation) => {
    const { rollout, pod } = withoutGate(situation);
    expect(rollout.waitingWithoutGate()).toEqual(["the BGP session with tor is not established yet"]);
    expect(rollout.state).toEqual({ isDone: false, awaitedPeers: ["tor"] });
    pod.skipsSessionWait = true;
    expect(rollout.waitingWithoutGate()).toEqual([]);
  });

  test("a speaker that has had its sessions stays ready when it loses one", () => {
    const { rollout, sessions } = withoutGate({});
    expect(rollout.waitingWithoutGate()).toEqual([]);
    sessions[0].state = "Active";
    expect(rollout.waitingWithoutGate()).toEqual([]);
  });
});
