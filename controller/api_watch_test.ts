import { expect, test } from "bun:test";
import { keptLog, ManualClock, settle } from "#k8s/testing/mod.ts";
import { ApiWatch } from "./api_watch.ts";

test("an API server that hangs is noticed within 3 s, and so is its return", async () => {
  const clock = new ManualClock();
  const answers: PromiseWithResolvers<void>[] = [];
  const sent = [];
  const watch = new ApiWatch(
    { clock, log: keptLog(), signal: new AbortController().signal },
    { send: ({ contact }) => sent.push(contact.hangsSince) },
  );
  const cache = { connected: true, onConnection() {} };
  watch.start({ services: cache, communities: cache }, () => {
    const answer = Promise.withResolvers<void>();
    answers.push(answer);
    return answer.promise;
  });
  const pass = async (ms: number) => {
    clock.advance(ms);
    await settle();
  };
  await pass(4_000);
  expect(answers).toHaveLength(0);

  watch.watched(true);
  answers[0]?.resolve();
  await settle();
  const hangsSince = clock.now();
  await pass(1_000);
  await pass(1_500);
  expect(sent.at(-1)).toBeGreaterThanOrEqual(hangsSince);
  expect([answers.length, sent.length]).toEqual([2, 2]);

  answers[1]?.resolve();
  await settle();
  expect([sent.at(-1), sent.length]).toEqual([undefined, 3]);

  watch.watched(false);
  await pass(1_000);
  await pass(4_000);
  expect(answers).toHaveLength(2);
});
