import { expect, test } from "bun:test";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { speakerState } from "#core/cluster/testing/mod.ts";
import { silentSpeakers } from "#core/report/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { EventLoop } from "./event_loop.ts";
import { SpeakerPolls } from "./speaker_polls.ts";

/** Two speakers that hold each poll as long as it asks. One without a state hangs. */
async function poll() {
  const clock = new ManualClock();
  const states = new Map(["node1", "node2"].map((node) => [node, speakerState({ node })]));
  const answers = new Map<string, () => void>();
  const polls: string[] = [];
  const runtime = { spawn() {}, clock, log: keptLog(), signal: new AbortController().signal };
  const loop = new EventLoop(runtime, { loadBalancerClass: "" });
  const fetch = (url, { signal }) =>
    new Promise((resolve, reject) => {
      const { hostname: node, searchParams } = new URL(url);
      const answer = () => states.has(node) && resolve(Response.json(states.get(node)));
      polls.push(
        searchParams.has("hold") && searchParams.get("wait") !== "0"
          ? `${node} holds ${searchParams.get("hold")}`
          : node,
      );
      answers.set(node, answer);
      clock.after(Number(searchParams.get("wait")) * 1_000, answer);
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  const speakers = new SpeakerPolls({ ...runtime, loop }, fetch, async () => "token");
  for (const name of states.keys())
    loop.send({ type: "speakerPod", pod: name, view: { name, nodeName: name, podIP: name, ready: true } });
  await clock.advance(0);
  await clock.advance(500);
  const report = async (state: SpeakerState): Promise<void> => {
    states.set(state.node, state);
    answers.get(state.node)?.();
    await clock.advance(0);
  };
  return {
    clock,
    states,
    polls,
    speakers,
    report,
    silent: () => silentSpeakers(loop.state).map(({ node }) => node),
  };
}

const node2Failed = speakerState({
  version: 2,
  members: [{ node: "node2", address: "", state: "dead", since: 0 }],
});

test("at rest each speaker is asked once in ten seconds", async () => {
  const { clock, polls, silent } = await poll();
  polls.length = 0;
  await clock.advance(61_000);
  expect([polls.length, silent()]).toEqual([12, []]);
});

test("a speaker that hangs is silent two seconds after another reports it dead", async () => {
  const { clock, states, report, silent } = await poll();
  states.delete("node2");
  await report(node2Failed);
  await clock.advance(2_000);
  expect(silent()).toEqual(["node2"]);
});

test("beside packet loss, a speaker that the others hear is silent only after half a minute, or when they lose it", async () => {
  const lossy = speakerState({ version: 2, overloadedNodes: ["node2"] });
  const patient = await poll();
  patient.states.delete("node2");
  await patient.report(lossy);
  await patient.clock.advance(40_000);
  expect(patient.silent()).toEqual([]);
  await patient.clock.advance(15_000);
  expect(patient.silent()).toEqual(["node2"]);

  const { clock, states, report, silent } = await poll();
  states.delete("node2");
  await report({ ...lossy, members: node2Failed.members });
  await clock.advance(2_000);
  expect(silent()).toEqual(["node2"]);
});

test("a speaker that is reported dead and still answers is asked once, and never counts as silent", async () => {
  const { clock, polls, report, silent } = await poll();
  polls.length = 0;
  await report(node2Failed);
  expect(silent()).toEqual([]);
  await clock.advance(5_000);
  // The question, and the next long poll.
  expect([polls.filter((node) => node === "node2").length, silent()]).toEqual([2, []]);
});

test("while a console is open, a speaker that hangs is silent within three seconds without any report", async () => {
  const { clock, states, speakers, silent } = await poll();
  speakers.watched(true);
  await clock.advance(0);
  await clock.advance(1_500);
  states.delete("node2");
  await clock.advance(3_000);
  expect(silent()).toEqual(["node2"]);
});

test("after a change of one row the next answer waits a second", async () => {
  const { clock, polls, report } = await poll();
  const routes = [{ prefix: "192.0.2.1/32", services: [], peers: [], since: 0 }];
  polls.length = 0;
  await report(Object.assign(speakerState({ version: 2, routes }), { removed: {} }));
  await clock.advance(100);
  expect(polls).toEqual(["node1 holds 0.9"]);
});

test("after a change of many rows the next answer waits longer, until a console is opened", async () => {
  const { clock, polls, speakers, report } = await poll();
  const routes = Array.from({ length: 100 }, (_, host) => ({
    prefix: `192.0.2.${host}/32`,
    services: [],
    peers: [],
    since: 0,
  }));
  polls.length = 0;
  await report(Object.assign(speakerState({ version: 2, routes }), { removed: {} }));
  await clock.advance(1_500);
  expect(polls).toEqual(["node1 holds 2.9"]);
  speakers.watched(true);
  await clock.advance(0);
  expect(polls).toContain("node1");
});
