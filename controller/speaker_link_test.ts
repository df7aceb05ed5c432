import { describe, expect, test } from "bun:test";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { speakerState } from "#core/cluster/testing/mod.ts";
import { ManualClock, settle } from "#k8s/testing/mod.ts";
import { pollSpeaker } from "./speaker_link.ts";

type Answer = Response | Error | "never";

/** Follows one speaker with scripted answers. */
function follow(answers: Answer[], token: string | undefined = "t0ken") {
  const clock = new ManualClock();
  const abort = new AbortController();
  const asked: { url: string; authorization: string | undefined; at: number }[] = [];
  const states: SpeakerState[] = [];
  const problems: string[] = [];
  const refusals: string[] = [];
  const done = pollSpeaker({
    podIP: "192.0.2.11",
    clock,
    token: async () => token,
    waitSeconds: () => 10,
    doubt: () => new AbortController().signal,
    answered: (state) => states.push(state),
    refused: (why) => refusals.push(why),
    silent: (problem) => problems.push(problem),
    signal: abort.signal,
    fetch: (url, { headers, signal }) => {
      asked.push({ url, authorization: headers.Authorization, at: clock.now() - 1_000_000 });
      const answer = answers.shift() ?? "never";
      if (answer instanceof Response) return Promise.resolve(answer);
      if (answer instanceof Error) return Promise.reject(answer);
      return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    },
  });
  return { clock, abort, asked, states, problems, refusals, done };
}

const state = (version: number) => Response.json(speakerState({ version }));
const refused = () => Object.assign(new Error("Unable to connect"), { code: "ECONNREFUSED" });

describe("pollSpeaker()", () => {
  test("requests the state at once, then waits for a newer one, with the controller's token", async () => {
    const { clock, asked, states, abort, done } = follow([state(4), state(5)]);
    await clock.advance(0);
    await clock.advance(100);
    await clock.advance(100);
    expect(asked).toEqual([
      { url: "http://192.0.2.11:7472/api/v1/state", authorization: "Bearer t0ken", at: 0 },
      { url: "http://192.0.2.11:7472/api/v1/state?after=4&wait=10", authorization: "Bearer t0ken", at: 100 },
      { url: "http://192.0.2.11:7472/api/v1/state?after=5&wait=10", authorization: "Bearer t0ken", at: 200 },
    ]);
    expect(states.map(({ version }) => version)).toEqual([4, 5]);
    abort.abort();
    await done;
    expect(clock.nextMs()).toBeUndefined();
  });

  test("an unchanged answer is not reported again", async () => {
    const { clock, states } = follow([state(4), state(4)]);
    await clock.advance(200);
    expect(states).toHaveLength(1);
  });

  test("an unchanged state need not be sent", async () => {
    const { clock, states, problems, asked } = follow([
      state(4),
      new Response(null, { status: 304 }),
      state(5),
    ]);
    await clock.advance(100);
    await clock.advance(100);
    expect([states.map(({ version }) => version), problems]).toEqual([[4, 5], []]);
    expect(asked.at(2)?.url).toContain("after=4");
  });

  test("a refused connection is reported, retried within two seconds, and its end is reported", async () => {
    const { clock, states, problems } = follow([state(4), refused(), refused(), state(4)]);
    await clock.advance(100);
    expect(problems).toEqual(["connection refused: nothing listens on 192.0.2.11 port 7472"]);
    await clock.advance(250 + 500);
    expect(states).toHaveLength(2);
  });

  test("a speaker without an answer counts as silent five seconds after the poll's limit", async () => {
    const { clock, problems } = follow([state(4), "never", "never"]);
    await clock.advance(100 + 14_999);
    expect(problems).toEqual([]);
    await clock.advance(1);
    expect(problems).toEqual(["it did not answer within 15 s"]);
  });

  test("a late speaker has five seconds for each retry, because each one asks for its whole state", async () => {
    const { clock, problems, asked } = follow(["never", "never"]);
    await clock.advance(1_000);
    await clock.advance(250);
    await clock.advance(4_000);
    expect([problems, asked.length]).toEqual([["it did not answer within 1 s"], 2]);
    await clock.advance(1_000);
    expect(problems.at(-1)).toBe("it did not answer within 5 s");
  });

  test.each([
    [() => Response.json({ error: "API away" }, { status: 503 }), "it answered HTTP 503: API away"],
    [() => Response.json({ version: "new" }), "cannot read the speaker's state"],
  ])("an unusable answer is reported as a sentence", async (answer, words) => {
    const { problems } = follow([answer()]);
    await settle();
    expect(problems[0]).toStartWith(words);
  });

  test.each([401, 403, 429])(
    "status %d is a refusal and no silence, and is retried slowly",
    async (status) => {
      const { clock, problems, refusals, states } = follow([Response.json({}, { status }), state(4)]);
      await clock.advance(14_999);
      expect([refusals, problems, states]).toEqual([["token-refused"], [], []]);
      await clock.advance(1);
      expect(states).toHaveLength(1);
    },
  );

  test("without a token it sends none, and reports what is missing", async () => {
    const { refusals, asked } = follow([Response.json({}, { status: 401 })], "");
    await settle();
    expect(asked[0]?.authorization).toBeUndefined();
    expect(refusals).toEqual(["token-missing"]);
  });
});
