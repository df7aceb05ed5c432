import { expect, test } from "bun:test";
import { acceptedSession, type Event, newSession, type Session, transition } from "./mod.ts";
import { context, examples, parameters, run, sessions } from "./testing/mod.ts";

const { TcpConnectionFails, ConnectRetryTimer_Expires, HoldTimer_Expires, IdleHoldTimer_Expires } = examples;
/** Without jitter. */
const at = (now: number, session: Session, event: Event): Session =>
  transition(session, event, { now, random: () => 1 })[0];
const pausing = run(sessions.Established, TcpConnectionFails);

test("the peer has the time of an attempt for its OPEN, and at most four minutes (RFC 4271 §8.2.2)", () => {
  expect(sessions.OpenSent.timers).toEqual({ HoldTimer: context.now + 10_000 });
  expect(run(sessions.OpenSent, HoldTimer_Expires).lastError?.text).toContain("no OPEN for 10 s");
  const patient = { ...sessions.Connect, parameters: { ...parameters, connectRetryTimeMs: 3_600_000 } };
  expect(at(0, patient, examples.Tcp_CR_Acked).timers).toEqual({ HoldTimer: 240_000 });
});

test("an attempt without an answer is reported, and the time in Connect goes on", () => {
  const retrying = at(11_000, sessions.Connect, ConnectRetryTimer_Expires);
  expect(retrying.lastError).toEqual({
    at: 11_000,
    text: "TCP connection: no answer within 10 s",
    why: { code: "session.no-answer", params: {} },
  });
  expect(retrying.since).toBe(context.now);
  expect(at(12_000, retrying, examples.Tcp_CR_Acked).since).toBe(12_000);
});

test("a TCP failure in Active keeps its reason", () => {
  expect(run(sessions.Active, { type: "TcpConnectionFails", reason: "reset" }).lastError?.text).toBe("reset");
});

test("a router that closes before its OPEN is tried quickly for 2 s, slowly for 8 s, then with damping", () => {
  let session = sessions.OpenSent;
  const pausesMs = Array.from({ length: 48 }, () => {
    const waiting = at(0, session, TcpConnectionFails);
    session = run(waiting, ConnectRetryTimer_Expires, examples.Tcp_CR_Acked);
    return waiting.timers.ConnectRetryTimer;
  });
  expect(pausesMs).toEqual([...Array(25).fill(80), ...Array(20).fill(400), 250, 500, 1_000]);
});

test.each([
  ["Established", 9_999, 4],
  ["Established", 10_000, 1],
  ["Connect", 10_000, 4],
] as const)("after three failures, losing %s after %d ms counts as failure %d", (state, lastedMs, count) => {
  const session = { ...sessions[state], ConnectRetryCounter: 3 };
  expect(at(session.since + lastedMs, session, TcpConnectionFails).ConnectRetryCounter).toBe(count);
});

test("a stop ends the pause after a failure, and a late message does not", () => {
  expect(run(pausing, examples.ManualStop).timers).toEqual({});
  expect(run(pausing, examples.KeepAliveMsg)).toEqual(pausing);
});

test("a timer that a state ignores stops all the same", () => {
  expect(run({ ...sessions.Idle, timers: { HoldTimer: 1 } }, HoldTimer_Expires).timers).toEqual({});
});

test.each([IdleHoldTimer_Expires, examples.ManualStart])(
  "a passive session has no timer after $type",
  (event) => {
    const passive = run(newSession({ ...parameters, isPassive: true }, 0), examples.ManualStart);
    expect(run(passive, TcpConnectionFails, event).timers).toEqual({});
  },
);

test("a restart before the peer's OPEN stops the session", () => {
  const restart: Event = { type: "ManualStop", cease: "Administrative Shutdown", isRestart: true };
  expect(run(sessions.OpenSent, restart).state).toBe("Idle");
});

test("a second connection keeps the counters, but not the timers or the agreement (RFC 4271 §8.2.1)", () => {
  const second = acceptedSession({ ...sessions.OpenConfirm, flaps: 2 }, 5_000);
  expect(second).toMatchObject({ state: "Active", since: 5_000, flaps: 2 });
  expect([second.timers, second.negotiated]).toEqual([{}, undefined]);
});
