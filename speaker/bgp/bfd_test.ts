import { afterEach, beforeEach, describe, expect, jest, test } from "bun:test";
import type { BfdState } from "#core/speaker/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import type { PeerSettings } from "./mod.ts";
import { FakeRouter } from "./testing/fake_router.ts";
import { pass, peer, speakerFor, words } from "./testing/virtual_time.ts";

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

async function establish(settings: Partial<PeerSettings> = { bfdProfile: "fast" }) {
  const router = new FakeRouter(64513);
  const { speaker } = speakerFor(router);
  speaker.setPeers([peer("tor", settings)]);
  await settle();
  const reportBfd = (...states: BfdState[]) => {
    for (const state of states) speaker.bfdChanged("10.99.0.3", "", state);
  };
  return { router, speaker, reportBfd, state: () => speaker.sessions()[0]?.state };
}

describe("bfdChanged() (RFC 5882 §4.2, RFC 9384)", () => {
  test("ends an Established session at once when BFD goes down, with Cease, BFD Down", async () => {
    const { router, speaker, reportBfd, state } = await establish();
    reportBfd("down", "up");
    expect([state(), speaker.sessions()[0]?.bfd]).toEqual(["Established", "up"]);
    reportBfd("down");
    expect(words(router.last.received).at(-1)).toBe("NOTIFICATION Cease, BFD Down");
    expect(speaker.sessions()[0]).toMatchObject({
      state: "Idle",
      bfd: "down",
      flaps: 1,
      lastError: { text: "NOTIFICATION sent: Cease, BFD Down" },
    });
    await pass(1_000);
    expect(state()).toBe("Established");
  });

  test.each([
    ["BFD that never came up", ["down"]],
    ["the peer's administrator who switches BFD off", ["up", "adminDown"]],
    ["what follows when it was switched off", ["up", "adminDown", "down"]],
  ] as [string, BfdState[]][])("leaves the session alone for %s", async (_, states) => {
    const { reportBfd, state } = await establish();
    reportBfd(...states);
    expect(state()).toBe("Established");
  });

  test("concerns only the peer at that address in that VRF, and only with a profile", async () => {
    const { speaker, state } = await establish();
    speaker.bfdChanged("10.99.0.3", "red", "up");
    speaker.bfdChanged("10.99.0.3", "red", "down");
    speaker.bfdChanged("10.99.0.4", "", "up");
    speaker.bfdChanged("10.99.0.4", "", "down");
    expect([state(), speaker.sessions()[0]?.bfd]).toEqual(["Established", undefined]);
    const unwatched = await establish({});
    unwatched.reportBfd("up", "down");
    expect(unwatched.state()).toBe("Established");
  });

  test("still ends a session that was replaced while BFD stayed up, under the same name or another", async () => {
    const { router, speaker, reportBfd, state } = await establish();
    reportBfd("up");
    speaker.setPeers([peer("tor", { bfdProfile: "fast", holdTimeMs: 30_000 })]);
    await settle();
    reportBfd("down");
    expect([speaker.sessions()[0]?.bfd, words(router.last.received).at(-1)]).toEqual([
      "down",
      "NOTIFICATION Cease, BFD Down",
    ]);
    reportBfd("up");
    speaker.setPeers([peer("renamed", { bfdProfile: "fast" })]);
    await pass(1_000);
    expect(state()).toBe("Established");
    reportBfd("down");
    expect(words(router.last.received).at(-1)).toBe("NOTIFICATION Cease, BFD Down");
  });

  test("another profile, or none, does not affect the session", async () => {
    const { router, speaker, reportBfd, state } = await establish();
    reportBfd("up");
    speaker.setPeers([peer("tor", { bfdProfile: "slow" })]);
    speaker.setPeers([peer("tor")]);
    reportBfd("down");
    await settle();
    expect([state(), router.connections.length, speaker.sessions()[0]?.bfd]).toEqual([
      "Established",
      1,
      undefined,
    ]);
  });
});
