import { describe, expect, test } from "bun:test";
import { lanSettings } from "#core/membership/memberlist/mod.ts";
import { SimulatedRing } from "./memberlist/ring.ts";
import { randomFrom } from "./random.ts";

/**
 * A seed gives a whole history: the number of members, the quality of the network, the events.
 * `MLBT_GOSSIP_SEEDS` runs more of them.
 */
const seeds = Number(process.env.MLBT_GOSSIP_SEEDS ?? 24);
/** Seeds that found a bug, in the ring or in a test's assumption. */
const onceBroken = [1125];
const minuteMs = 60_000;

function each(name: string, share: number, run: (seed: number, random: () => number) => void): void {
  test(name, () => {
    const count = Math.max(1, Math.round(seeds * share));
    for (const seed of [...Array.from({ length: count }, (_, index) => index + 1), ...onceBroken]) {
      try {
        run(seed, randomFrom(seed));
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
  }, 600_000);
}

const between = (random: () => number, low: number, high: number) =>
  low + Math.floor(random() * (high - low + 1));
const names = (ring: SimulatedRing) => ring.members.map(({ name }) => name).sort();
/** The members that a member considers alive, itself included. */
const viewOf = (ring: SimulatedRing, at: number) =>
  [
    ring.at(at).name,
    ...ring
      .at(at)
      .machine.members()
      .flatMap(({ name, state }) => (state === "alive" ? [name] : [])),
  ].sort();

function expectAgreement(ring: SimulatedRing): void {
  for (let at = 0; at < ring.members.length; at++) expect(viewOf(ring, at)).toEqual(names(ring));
}

describe("a memberlist ring on virtual time", () => {
  each(
    "members join through one seed and find each other: at once by gossip, at the latest by full exchanges",
    0.5,
    (seed, random) => {
      const members = between(random, 2, 15);
      const ring = new SimulatedRing({ members, seed, loss: 0, isJoined: false });
      for (let at = 1; at < members; at++) ring.at(at).join(ring.at(0));
      ring.run(5000);
      // Gossip is random: most members know most others (in a ring of six, four in 36 once did not).
      const known = ring.members.reduce((sum, _, at) => sum + viewOf(ring, at).length, 0);
      expect(known).toBeGreaterThan(0.8 * members * members);
      ring.run(2 * lanSettings.pushPullIntervalMs);
      expectAgreement(ring);
    },
  );

  each("nobody is held for dead who lives, at up to 5 % loss", 1, (seed, random) => {
    const ring = new SimulatedRing({ members: between(random, 2, 12), seed, loss: random() * 0.05 });
    const wrong: string[] = [];
    ring.onMember = (_, { name, state }) => void (state === "dead" && wrong.push(name));
    ring.run(minuteMs);
    expect(wrong).toEqual([]);
  });

  each("whoever is wrongly held for dead at 40 % loss is back when the network is", 0.3, (seed, random) => {
    const ring = new SimulatedRing({ members: between(random, 3, 10), seed, loss: 0.4 });
    ring.keepJoining();
    ring.run(minuteMs);
    ring.loss = 0;
    ring.run(minuteMs);
    expectAgreement(ring);
  });

  each(
    "a crash is known everywhere, not sooner than the formula allows and within the longest suspicion",
    1,
    (seed, random) => {
      const members = between(random, 2, 12);
      const ring = new SimulatedRing({ members, seed, loss: 0 });
      ring.run(between(random, 1000, 10_000));
      const killedAt = ring.now;
      const knowing = new Set<string>();
      ring.onMember = (at, { name, state }) =>
        void (name === "node1" && state === "dead" && knowing.add(at.name));
      ring.at(0).kill();
      // A round of probes until the last notices, then the longest suspicion of so few.
      const latest = killedAt + members * 1000 * 2 + 6 * 4000 * Math.max(1, Math.log10(members)) + 2000;
      expect(ring.runUntil(() => knowing.size === members - 1, latest)).toBe(true);
      expect(ring.now - killedAt).toBeGreaterThan(4000);
    },
  );

  each("a goodbye is known to all within a second, and is no death", 0.5, (seed, random) => {
    const ring = new SimulatedRing({ members: between(random, 2, 30), seed, loss: random() * 0.05 });
    ring.run(3000);
    const states = new Map<string, string>();
    ring.onMember = (at, { name, state }) => void (name === "node1" && states.set(at.name, state));
    ring.at(0).do(ring.at(0).machine.leave(ring.now));
    ring.run(1000);
    ring.at(0).kill();
    ring.run(10_000);
    expect([...states.values()]).toEqual(new Array(ring.members.length - 1).fill("left"));
    expect(ring.at(0).notes.some(({ type }) => type === "left")).toBe(true);
  });

  each(
    "a restarted member with its name and address is alive for all, before or after it was found dead",
    0.5,
    (seed, random) => {
      const members = between(random, 3, 10);
      const ring = new SimulatedRing({ members, seed, loss: 0 });
      ring.run(2000);
      ring.at(0).kill();
      ring.run(between(random, 100, 15_000));
      ring.at(0).restart();
      ring.at(0).join(ring.at(1));
      ring.run(40_000);
      expectAgreement(ring);
    },
  );

  each("after a partition one join makes one ring of two", 0.4, (seed, random) => {
    const members = between(random, 4, 12);
    const border = between(random, 1, members - 1);
    const ring = new SimulatedRing({ members, seed, loss: 0 });
    const side = (member: { name: string }) => Number(member.name.slice(4)) <= border;
    ring.run(2000);
    ring.isCut = (from, to) => side(from) !== side(to);
    ring.run(between(random, 1000, 90_000));
    ring.isCut = () => false;
    ring.at(0).join(ring.at(members - 1));
    ring.run(40_000);
    expectAgreement(ring);
  });

  each("a member with blocked UDP is reached by TCP, and never found dead", 0.3, (seed, random) => {
    const ring = new SimulatedRing({ members: 2, seed, loss: 0 });
    ring.loss = 0;
    const original = ring.datagram.bind(ring);
    ring.datagram = (from, to, bytes) => void (to !== ring.at(1).address && original(from, to, bytes));
    const wrong: string[] = [];
    ring.onMember = (_, { name, state }) => void (state === "dead" && wrong.push(name));
    ring.run(between(random, 10_000, 30_000));
    expect(wrong).toEqual([]);
    expect(ring.at(0).notes.some(({ type }) => type === "tcp-only")).toBe(true);
  });

  each(
    "an external verdict reaches all within seconds; a wrong one is refuted, and all are alive again",
    0.5,
    (seed, random) => {
      const ring = new SimulatedRing({ members: between(random, 3, 30), seed, loss: random() * 0.05 });
      ring.run(3000);
      const knowing = new Set<string>();
      ring.onMember = (at, { name, state }) =>
        void (name === "node1" && state === "dead" && knowing.add(at.name));
      const isTrue = random() < 0.5;
      if (isTrue) ring.at(0).kill();
      ring.at(1).do(ring.at(1).machine.declareDead("node1", ring.now));
      ring.run(3000);
      // Gossip is random: sometimes a member receives nothing, and detects the failure itself.
      if (isTrue) expect(knowing.size).toBeGreaterThan(0.8 * (ring.members.length - 1));
      ring.run(minuteMs);
      if (isTrue) expect(knowing.size).toBe(ring.members.length - 1);
      else expectAgreement(ring);
    },
  );

  each("a suspect that the ring of watchers confirms stays alive, however long probes fail", 0.2, (seed) => {
    const settings = { ...lanSettings, disableTcpPings: true };
    const ring = new SimulatedRing({ members: 3, seed, loss: 0, settings });
    const wrong: string[] = [];
    const original = ring.datagram.bind(ring);
    // No member receives node3's answers, but node3 receives the suspicion against it.
    ring.datagram = (from, to, bytes) => void (from.name !== "node3" && original(from, to, bytes));
    ring.onMember = (_, { name, state }) => void (state === "dead" && wrong.push(name));
    for (let second = 0; second < 60; second++) {
      ring.run(1000);
      for (const at of [0, 1]) ring.at(at).do(ring.at(at).machine.confirmAlive("node3", ring.now));
    }
    expect(wrong.filter((name) => name === "node3")).toEqual([]);
  });

  test("a seed repeats a history to the last packet", () => {
    const history = () => {
      const ring = new SimulatedRing({ members: 8, seed: 42, loss: 0.1 });
      ring.run(20_000);
      ring.at(0).kill();
      ring.run(20_000);
      return ring.traffic;
    };
    expect(history()).toEqual(history());
  });
});
