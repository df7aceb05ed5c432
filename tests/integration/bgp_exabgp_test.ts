import { afterEach, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { BgpLab } from "./harness/bgp_lab.ts";
import type { ChildPeer } from "./harness/bgp_speaker.ts";
import { ExaBgp } from "./harness/exabgp.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const reason = cannotRun("exabgp");
const group = reason ? `BGP against ExaBGP: skipped, ${reason}` : "BGP against ExaBGP";

setDefaultTimeout(60_000);

let lab: BgpLab<ExaBgp>;
beforeEach(() => {
  if (reason) return;
  lab = new BgpLab<ExaBgp>("exabgp");
  // External sessions between .8 and .3, internal ones between .9 and .4.
  for (const [side, last] of [
    ["speaker", 9],
    ["router", 4],
  ] as const)
    for (const address of [`10.99.0.${last}/24`, `fd99::${last}/64`])
      lab.ip(side, "addr", "add", address, "dev", "eth0", "nodad");
});
afterEach(async () => {
  await lab?.end();
  lab?.remove();
});

const ours = 4_200_000_100;
const theirs = 4_200_000_006;

const neighbor = (theirAddress: string, address: string, options: string, route: string) => `
neighbor ${address} {
  router-id 10.99.0.3; local-address ${theirAddress}; local-as ${theirs}; ${options}
  hold-time 9; passive true; listen 179;
  capability { asn4 enable; graceful-restart 60; route-refresh enable; }
  api { processes [ heard ]; neighbor-changes; receive { parsed; update; } }
  family { ${address.includes(":") ? "ipv6" : "ipv4"} unicast; }
  static { route ${route} next-hop self community [ 65006:7 ] large-community [ ${theirs}:1:2 ]; }
}`;

const external = `peer-as ${ours}; md5-password "s3cret";`;
const internal = `peer-as ${theirs};`;
const configuration = [
  neighbor("10.99.0.3", "10.99.0.8", external, "172.16.0.0/16"),
  neighbor("fd99::3", "fd99::8", external, "2001:db8:1::/48"),
  neighbor("10.99.0.4", "10.99.0.9", internal, "172.17.0.0/16"),
  neighbor("fd99::4", "fd99::9", internal, "2001:db8:2::/48"),
].join("\n");

const outside = { myASN: ours, peerASN: theirs, password: "s3cret", connectTimeMs: 1_000 };
const inside = { myASN: theirs, peerASN: theirs, connectTimeMs: 1_000 };
const all: (ChildPeer & { sourceAddress: string })[] = [
  { ...outside, name: "external4", address: "10.99.0.3", sourceAddress: "10.99.0.8" },
  { ...outside, name: "external6", address: "fd99::3", sourceAddress: "fd99::8" },
  { ...inside, name: "internal4", address: "10.99.0.4", sourceAddress: "10.99.0.9" },
  { ...inside, name: "internal6", address: "fd99::4", sourceAddress: "fd99::9" },
];
const peers = all.map((peer) => ({ ...peer, enableGracefulRestart: true }));

const startsMax = 3;

const firsts: Record<string, string> = {
  external4: "192.168.1.16",
  internal4: "192.168.1.32",
  external6: "2001:db8::10",
  internal6: "2001:db8::20",
};
const first = (name: string) => firsts[name] ?? "";

async function announce(count: number): Promise<void> {
  for (const { name, myASN } of peers) {
    const localPref = myASN === theirs ? { localPref: 150 } : {};
    const communities = ["65100:9", "large:4200000100:1:2"];
    const routes = [{ first: first(name), count, communities, ...localPref }];
    await lab.speaker.send({ do: "routes", peer: name, routes });
  }
}

const pathsInExaBgp = (wanted: number, withinMs = 20_000) =>
  eventually(
    `${wanted} paths of each peer`,
    () => peers.every(({ sourceAddress }) => lab.router.paths(sourceAddress).size === wanted),
    withinMs,
    30,
  );

/**
 * An ExaBGP that gets a connection during its start may keep treating a closed one as open, and close every
 * later one of that neighbour unread. This is a fault of ExaBGP, so it is restarted and needs its routes
 * again.
 */
async function pathsInFreshExaBgp(wanted: number): Promise<void> {
  for (let start = 1; start < startsMax; start++) {
    if (await pathsInExaBgp(wanted, 8_000).catch(() => false)) return;
    await lab.router.end();
    await lab.startRouter((namespace) => new ExaBgp(namespace, configuration));
  }
  await pathsInExaBgp(wanted);
}

async function start(count: number): Promise<void> {
  await lab.startRouter((namespace) => new ExaBgp(namespace, configuration));
  await lab.startSpeaker(peers);
  await announce(count);
  await pathsInFreshExaBgp(count);
}

describe.skipIf(reason !== undefined)(group, () => {
  test("IPv4 and IPv6, eBGP with MD5 and iBGP, four-octet AS numbers and large communities both ways, withdrawals", async () => {
    await start(2);
    for (const { name, myASN, sourceAddress } of peers) {
      const bits = sourceAddress.includes(":") ? 128 : 32;
      expect(lab.router.paths(sourceAddress).get(`${first(name)}/${bits}`)).toEqual({
        nextHop: sourceAddress,
        attribute: {
          origin: "igp",
          community: [[65100, 9]],
          "large-community": [[ours, 1, 2]],
          ...(myASN === ours ? { "as-path": [ours], "confederation-path": [] } : { "local-preference": 150 }),
        },
      });
      await eventually(
        `${name} hears its network`,
        async () => (await lab.metrics(name)).prefixesReceived === 1,
      );
    }
    const messages = (await lab.speaker.look()).messages.flat().join("\n");
    for (const network of ["172.16.0.0/16", "172.17.0.0/16", "2001:db8:1::/48", "2001:db8:2::/48"])
      expect(messages).toContain(network);
    expect(messages).toContain(`LARGE_COMMUNITY large:${theirs}:1:2`);
    await announce(1);
    await pathsInExaBgp(1);
    expect((await lab.speaker.look()).messages.flat().join()).not.toContain("NOTIFICATION");
  });

  // ExaBGP has no table to keep routes in; of a restart it sees a new session and its End-of-RIB.
  test("after a kill every session comes back, and sends End-of-RIB after its routes", async () => {
    await start(2);
    await lab.speaker.end();
    await eventually("it sees the end", () => !lab.router.session("fd99::9").isUp);
    await lab.startSpeaker(peers);
    await announce(1);
    for (const { sourceAddress } of peers) {
      const family = sourceAddress.includes(":") ? "ipv6" : "ipv4";
      await eventually(
        `End-of-RIB to ${sourceAddress}`,
        () => lab.router.session(sourceAddress).ups === 2 && lab.router.endOfRibs(sourceAddress).length > 0,
      );
      expect(lab.router.endOfRibs(sourceAddress)).toEqual([family]);
    }
    await pathsInExaBgp(1);
  });

  test("ExaBGP gets every route again after a restart and after a link failure", async () => {
    await start(2);
    await lab.router.end();
    for (const { name } of peers)
      await eventually("the loss", async () => (await lab.session(name)).state !== "Established");
    // A hold time below ExaBGP's 9 s keeps the test short. It changes now, because ExaBGP can get stuck when a session restarts at once.
    await lab.speaker.send({ do: "peers", peers: peers.map((peer) => ({ ...peer, holdTimeMs: 3_000 })) });
    await lab.startRouter((namespace) => new ExaBgp(namespace, configuration));
    await pathsInFreshExaBgp(2);
    for (const { name } of peers)
      await eventually("the hold time", async () => (await lab.session(name)).holdTimeMs === 3_000);
    lab.ip("router", "link", "set", "eth0", "down");
    for (const { name } of peers) await lab.trouble("Hold Timer Expired", name);
    for (const { sourceAddress } of peers)
      await eventually("ExaBGP sees it too", () => !lab.router.session(sourceAddress).isUp);
    lab.ip("router", "link", "set", "eth0", "up");
    for (const last of [3, 4])
      lab.ip("router", "addr", "replace", `fd99::${last}/64`, "dev", "eth0", "nodad");
    for (const { sourceAddress } of peers)
      await eventually("a session", () => lab.router.session(sourceAddress).isUp, 20_000);
    await pathsInExaBgp(2);
  });
});
