// @lane quiet
import { afterEach, describe, expect, test } from "bun:test";
import { lanSettings } from "#core/membership/memberlist/mod.ts";
import { createLogger } from "#io/mod.ts";
import { AesGcm, Gossip, gossipCipher, gossipKey } from "#speaker/members/mod.ts";
import { eventually } from "../support/eventually.ts";

const isLinux = process.platform === "linux";
/** Ten times as fast as on a LAN, so that a failure is found within a second or two. */
const quick = {
  ...lanSettings,
  probeIntervalMs: 200,
  probeTimeoutMs: 100,
  gossipIntervalMs: 50,
  pushPullIntervalMs: 2000,
  tcpTimeoutMs: 2000,
};
const patienceMs = 30_000;
const port = 17_946;
/** Used by this process alone: Linux answers on all of 127.0.0.0/8. */
const addressOf = (node: string) =>
  `127.${1 + (process.pid % 250)}.${(process.pid >> 8) & 255}.${node.slice(-1)}`;

const running: Gossip[] = [];
const lines: string[] = [];

async function member(
  node: string,
  secret: string | AesGcm,
  seeds: string[] = [],
  settings = quick,
): Promise<Gossip> {
  const gossip = new Gossip({
    node,
    address: addressOf(node),
    port,
    settings,
    cipher: typeof secret === "string" ? gossipCipher(Buffer.from(secret)) : secret,
    fastPort: 7947,
    log: createLogger({ level: "info", component: node, write: (line) => void lines.push(line) }),
  });
  running.push(gossip);
  await gossip.start();
  gossip.setSeeds(seeds.map(addressOf));
  return gossip;
}

const stateOf = (gossip: Gossip, node: string) =>
  gossip.members().find((found) => found.node === node)?.state;
const sees = (gossip: Gossip, node: string, state: string) =>
  eventually(`${node} is ${state}`, () => stateOf(gossip, node) === state, patienceMs);

async function ringOfThree(settings = quick): Promise<[Gossip, Gossip, Gossip]> {
  const node1 = await member("node1", "the secret of three", [], settings);
  const node2 = await member("node2", "the secret of three", ["node1"], settings);
  const node3 = await member("node3", "the secret of three", ["node1"], settings);
  const all = [node1, node2, node3] as const;
  for (const [at, gossip] of all.entries())
    for (const other of ["node1", "node2", "node3"].filter((_, index) => index !== at))
      await sees(gossip, other, "alive");
  return [...all];
}

afterEach(() => {
  for (const gossip of running.splice(0)) gossip.stop();
  lines.length = 0;
});

describe.skipIf(!isLinux)("a memberlist ring of three drivers, encrypted", () => {
  test("an accused member refutes its death only when it has proved that it works", async () => {
    const [node1, node2] = await ringOfThree();
    const proof = Promise.withResolvers<void>();
    node2.refuteAfter(() => proof.promise);
    node1.declareDead("node2");
    await eventually("node2 knows", () => node2.state().refutations > 0, patienceMs);
    // Twenty rounds of gossip.
    await Bun.sleep(1_000);
    expect(stateOf(node1, "node2")).toBe("dead");
    proof.resolve();
    await sees(node1, "node2", "alive");
  }, 60_000);

  test("all members find each other through one seed, with capability, port and round trip", async () => {
    const [node1] = await ringOfThree();
    const found = await eventually(
      "node3 was probed",
      () => node1.members().find(({ node, rttMs }) => node === "node3" && rttMs !== undefined),
      patienceMs,
    );
    expect(found).toMatchObject({ address: addressOf("node3"), port, capability: 1, fastPort: 7947 });
    expect(found?.protocol).toEqual([1, 5, 2]);
    expect(node1.state()).toMatchObject({ isListening: true, isEncrypted: true });
  }, 60_000);

  test("a killed member is found dead, and returns with the same name and address", async () => {
    const [node1, node2, node3] = await ringOfThree();
    node3.stop();
    await Promise.all([sees(node1, "node3", "dead"), sees(node2, "node3", "dead")]);
    expect(stateOf(node1, "node2")).not.toBe("dead");
    const again = await member("node3", "the secret of three", ["node1", "node2"]);
    await Promise.all([sees(node1, "node3", "alive"), sees(node2, "node3", "alive")]);
    await sees(again, "node2", "alive");
    // Its old record had priority over its first message: only a higher incarnation made it alive again.
    expect(node1.members().find(({ node }) => node === "node3")?.incarnation).toBeGreaterThan(1);
  }, 90_000);

  test("a member that leaves is removed at once everywhere, as left and not as dead", async () => {
    const [node1, node2, node3] = await ringOfThree();
    await node3.leave();
    await Promise.all([sees(node1, "node3", "left"), sees(node2, "node3", "left")]);
  }, 60_000);

  test("an external verdict counts everywhere without a probe", async () => {
    const [node1, node2, node3] = await ringOfThree({ ...quick, probeIntervalMs: 3_600_000 });
    node3.stop();
    node1.declareDead("node3");
    expect(stateOf(node1, "node3")).toBe("dead");
    await sees(node2, "node3", "dead");
  }, 60_000);

  test("a wrong verdict is refuted by its member", async () => {
    const [node1, node2, node3] = await ringOfThree();
    node1.declareDead("node3");
    // The refutation may reach node2 before the verdict does.
    await eventually(
      "node2 received the refutation",
      () =>
        node2
          .members()
          .some(({ node, state, incarnation }) => node === "node3" && state === "alive" && incarnation > 1),
      patienceMs,
    );
    await sees(node1, "node3", "alive");
    expect(node3.state().refutations).toBeGreaterThan(0);
  }, 60_000);

  const oldKey = new AesGcm(gossipKey(Buffer.from("abc")));
  // The SHA-256 of "abc", from FIPS 180-2.
  const newKey = new AesGcm(
    Buffer.from("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", "hex"),
  );
  const pings = (gossip: Gossip, node: string) =>
    eventually(
      `${node} answers a datagram`,
      () => gossip.members().some((each) => each.node === node && each.state === "alive" && each.rttMs >= 0),
      patienceMs,
    );

  test.each([
    ["the new key, and then by the old one", newKey, oldKey],
    ["the old key, and then by the new one", oldKey, newKey],
  ])(
    "a peer is reached by %s when its program is replaced",
    async (_, first, second) => {
      const peer = await member("node1", first);
      const ours = await member("node2", "abc", ["node1"]);
      await Promise.all([pings(ours, "node1"), pings(peer, "node2")]);
      expect(lines.filter((line) => line.includes("refuses this node"))).toEqual([]);
      await peer.leave();
      await sees(ours, "node1", "left");
      await pings(await member("node1", second, ["node2"]), "node2");
      await sees(ours, "node1", "alive");
    },
    60_000,
  );

  test("peers with the old and with the new key are reached at the same time", async () => {
    const peers = [await member("node1", oldKey), await member("node2", newKey)];
    const ours = await member("node3", "abc", ["node1", "node2"]);
    await Promise.all([
      pings(ours, "node1"),
      pings(ours, "node2"),
      ...peers.map((peer) => pings(peer, "node3")),
    ]);
  }, 60_000);

  test("a member with another key stays outside, and both sides report it", async () => {
    const node1 = await member("node1", "the right secret");
    const stranger = await member("node2", "another secret", ["node1"]);
    const complaint = await eventually(
      "node1 complains",
      () => node1.state().complaints.find(({ peer }) => peer.startsWith("127.")),
      patienceMs,
    );
    expect(complaint?.code).toBe("cannot-decrypt");
    const warning = await eventually(
      "the stranger complains",
      () => stranger.state().complaints.find(({ code }) => code === "cannot-decrypt"),
      patienceMs,
    );
    expect(warning).toMatchObject({ peer: addressOf("node1") });
    expect(warning?.text).toContain("its secret key is another one than this node's (Secret memberlist");
    expect(node1.members()).toEqual([]);
    expect(lines.some((line) => line.includes("cannot be decrypted"))).toBe(true);
  }, 60_000);

  test("a port in use is reported, and used once it is free", async () => {
    const squatter = await Bun.udpSocket({ hostname: addressOf("node4"), port });
    const late = await member("node4", "secret");
    expect(late.state().isListening).toBe(false);
    expect(late.state().complaints[0]?.text).toContain(`cannot listen on port ${port}`);
    squatter.close();
    await eventually("it listens", () => late.state().isListening, patienceMs);
  }, 60_000);
});
