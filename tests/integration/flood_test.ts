import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { memoryOf } from "../bench/measure.ts";
import { eventually } from "../support/eventually.ts";
import { FloodLab } from "./harness/flood/lab.ts";
import { type FloodName, floodNames, floods } from "./harness/flood/stranger.ts";
import { cannotRun } from "./harness/netns_pair.ts";

/** Each flood lasts until the speaker has shown that it still works. `bun run bench flood` prints how late it is. */
const skipReason = cannotRun("bird", "kubectl");
setDefaultTimeout(180_000);

const growthMaxMB = 150;
const logLinesMax = 150;
const progress = ["bgp_keepalives_sent", "bfd_control_packet_input", "bfd_control_packet_output"];
const restarts = ["bgp_opens_sent", "bfd_session_down_events"];

const until = (what: string, look: () => unknown) =>
  eventually(what, async () => Boolean(await look()), 120_000, 100);

describe.skipIf(skipReason !== undefined)(`A flooded speaker${skipReason ? `: ${skipReason}` : ""}`, () => {
  let lab: FloodLab;

  beforeAll(async () => {
    lab = new FloodLab();
    await lab.start();
  });
  afterAll(() => lab?.remove());

  const logs = (text: string) => () => lab.log.some((line) => line.includes(text));
  const counts = (name: string, isRight: (value: number) => boolean) => async () =>
    (await lab.readOfStranger(name)).every(isRight);
  /** Shows that a flood reaches the code that it is meant for. */
  const effects: Partial<Record<FloodName, () => unknown>> = {
    "BFD with a wrong key": logs("BFD port 3784 is flooded"),
    "heartbeats with a wrong key": logs("Heartbeat port 7947 is flooded"),
    "gossip with a wrong key": logs("cannot be decrypted"),
    "half-open HTTP connections": () => lab.descriptors > 500,
    "a BGP peer that sends byte by byte": counts("bgp_updates_total_received", (count) => count > 10),
    "a BGP peer that lies about lengths": counts("bgp_notifications_sent", (count) => count > 100),
    // The count stops at its limit.
    "a BGP peer with a million routes": counts("bgp_received_prefixes_total", (count) => count === 200_000),
  };

  test.each(floodNames)("goes on within its bounds: %s", async (name) => {
    const before = {
      ...(await memoryOf(lab.pid)),
      lines: lab.log.length,
      descriptors: lab.descriptors,
      restarts: await lab.read(...restarts),
    };
    await lab.during(name, async (sent) => {
      await until("the flood begins", sent);
      const start = await lab.read(...progress);
      await until("the flood is sent", async () => (await sent()) >= floods[name].least);
      if (effects[name]) await until("the flood has its effect", effects[name]);
      await until(
        "ARP is answered",
        async () => (await lab.client.time(lab.owned.slice(1, 2), 10))[0]?.tookUs.length,
      );
      await until("BGP and BFD go on", async () =>
        (await lab.read(...progress)).every((count, index) => count > Number(start[index])),
      );
      expect((await memoryOf(lab.pid)).nowMB - before.nowMB).toBeLessThan(growthMaxMB);
    });
    await until("its connections are closed", () => lab.descriptors < before.descriptors + 20);
    expect(await lab.read("bgp_session_up", "bfd_session_up", ...restarts)).toEqual([
      1,
      1,
      ...before.restarts,
    ]);
    expect(lab.log.length - before.lines).toBeLessThan(logLinesMax);
  });
});
