import { expect, test } from "bun:test";
import fc from "fast-check";
import { type Config, formatMark, parseConfig, type Resource, withMark } from "./mod.ts";
import { none } from "./testing/mod.ts";

/** All pools are created within one second. */
function pool(name: string, blocks: readonly (number | string)[], generation = 1): Resource {
  return {
    kind: "IPAddressPool",
    metadata: { name, generation, creationTimestamp: "2026-01-01T00:00:00Z" },
    spec: { addresses: blocks.map((block) => `10.0.${block}.0/24`) },
  };
}

const parse = (pools: readonly Resource[], previous?: Config) => parseConfig({ ...none, pools }, previous);
const inForce = ({ pools }: Config) =>
  pools.map(({ name, ranges }) => `${name} ${ranges.map(({ first }) => (first.value >> 8n) & 255n)}`);

/** The objects with the marks of a leader that has checked them. */
function lead(pools: readonly Resource[], previous?: Config): { config: Config; pools: Resource[] } {
  const { config, issues } = parse(pools, previous);
  const isRejected = ({ metadata }: Resource) => issues.some(({ name }) => name === metadata.name);
  return {
    config,
    pools: pools.map((each) => withMark(each, isRejected(each) ? formatMark(each, config) : null)),
  };
}

test("a speaker that saw b first follows a controller that chose a", () => {
  const [a, b] = [pool("a", [1]), pool("b", [1])];
  const speaker = parse([a, b], parse([b]).config);
  expect(inForce(speaker.config)).toEqual(["b 1"]);
  const followed = parse(lead([a, b]).pools, speaker.config);
  expect(inForce(followed.config)).toEqual(["a 1"]);
  expect(followed.issues.map(({ name }) => name)).toEqual(["b"]);
});

test("a version that only a speaker remembers serves on, until an accepted object needs its place", () => {
  const { config } = parse([pool("a", [1])]);
  const typo = pool("a", ["x"], 2);
  expect(inForce(parse(lead([typo]).pools, config).config)).toEqual(["a 1"]);
  expect(inForce(parse(lead([typo, pool("b", [1])]).pools, config).config)).toEqual(["b 1"]);
});

test("an earlier version with a password keeps its place, though the mark does not have it", () => {
  const peer = (name: string, generation: number, peerAddress: string): Resource => ({
    kind: "BGPPeer",
    metadata: { name, generation },
    spec: { myASN: 1, peerASN: 2, peerAddress, password: "secret" },
  });
  const { config } = parseConfig({ ...none, peers: [peer("tor", 1, "10.0.0.1")] });
  const typo = peer("tor", 2, "10.0.0.");
  const mark = formatMark(typo, config);
  expect(mark).not.toContain("secret");
  const after = parseConfig({ ...none, peers: [withMark(typo, mark), peer("new", 1, "10.0.0.1")] }, config);
  expect(after.config).toEqual(config);
});

test("without a controller, a marked object comes into force when the conflict ends", () => {
  const { config, pools } = lead([pool("a", [1]), pool("b", [1])]);
  expect(inForce(parse(pools.slice(1), config).config)).toEqual(["b 1"]);
});

test("a process without a past rejects the object that was edited last", () => {
  const edited = { ...pool("a", [1, 2], 2), editedAt: "2026-03-01T00:00:00Z" };
  expect(inForce(parse([edited, pool("b", [2])]).config)).toEqual(["b 2"]);
});

test("a harmless edit is accepted beside a simultaneous one that conflicts with it", () => {
  const { config } = parse([pool("a", [1]), pool("b", [2])]);
  const after = parse([pool("a", [1, 2], 2), pool("b", [2, 3], 2)], config);
  expect(inForce(after.config)).toEqual(["a 1", "b 2,3"]);
});

const write = fc.record({
  name: fc.constantFrom("a", "b", "c", "d"),
  blocks: fc.uniqueArray(fc.constantFrom<number | string>(1, 2, 3, 4, "x"), { maxLength: 2 }),
  leader: fc.constantFrom("sees it", "misses it", "misses it", "restarts"),
  speaker: fc.constantFrom("sees it", "sees it", "misses it", "restarts"),
});

test("whatever a speaker has seen, it ends with what the leader accepts and rejects", () => {
  fc.assert(
    fc.property(fc.array(write, { maxLength: 20, size: "max" }), (writes) => {
      let pools: Resource[] = [];
      let config: Config | undefined;
      let remembered: Config | undefined;
      for (const { name, blocks, leader, speaker } of writes) {
        const before = pools.find(({ metadata }) => metadata.name === name);
        const written = pool(name, blocks, (before?.metadata.generation ?? 0) + 1);
        const metadata = { ...before?.metadata, ...written.metadata };
        pools = pools.filter((each) => each !== before);
        if (blocks.length > 0) pools.push({ ...written, metadata });
        if (speaker === "sees it") remembered = parse(pools, remembered).config;
        if (speaker === "restarts") remembered = undefined;
        if (leader === "sees it") ({ config, pools } = lead(pools, config));
        if (leader === "restarts") config = undefined;
      }
      // Each mark that is written makes the leader check again.
      for (const _ of [0, ...pools]) ({ config, pools } = lead(pools, config));
      const [leader, speaker] = [parse(pools, config), parse(pools, remembered)];
      const rejected = ({ issues }: typeof leader) => new Set(issues.map(({ name }) => name));
      expect(rejected(speaker)).toEqual(rejected(leader));
      expect(inForce(speaker.config)).toEqual(expect.arrayContaining(inForce(leader.config)));
    }),
    { numRuns: 1_000 },
  );
});
