/**
 * BGP and BFD as in a speaker: sessions with routers on the main thread, BFD in the data-plane worker, and
 * the code that connects them, as a process inside a network namespace. Reads one JSON command per line on
 * stdin, answers each with one JSON line on stdout.
 */
import type { BfdProfile, BgpPeer } from "#core/config/mod.ts";
import { familyBits, maskAddress, parseAddress } from "#core/net/mod.ts";
import { LonePart } from "#core/speaker/testing/mod.ts";
import { BgpSpeaker } from "#speaker/bgp/mod.ts";
import { peerSettings } from "#speaker/bgp/peer_settings.ts";
import { DataPlane } from "#speaker/data_plane/mod.ts";
import { kernelTables } from "#speaker/kernel/mod.ts";
import type { BfdBgpCommand, BfdBgpState } from "./bfd_bgp_speaker.ts";

const log: string[] = [];
const dataPlane = new DataPlane({
  node: "speaker",
  heartbeatAddress: "127.0.0.1",
  heartbeatPort: 7947,
  heartbeatKey: new Uint8Array(32),
  heartbeatIntervalMs: 150,
  gratuitousRefreshMs: 60_000,
  excludedInterfaces: [],
});
const part = new LonePart("bfd", { tables: kernelTables });
const bfd = part.instance;
const bgp = new BgpSpeaker({
  nodeName: "speaker",
  keepAlive: (order) => dataPlane.keepBgpAlive(order),
  onChange: (sessions) => withBfd(() => part.tick({ bgp: { sessions } })),
  log: (level, peer, message) => log.push(`${level} ${peer}: ${message}`),
});
dataPlane.onEvent((report) => {
  if (report.type === "bfd") withBfd(() => part.play(report));
  else if (report.type === "problem") log.push(report.message);
});

function withBfd(change: () => void): void {
  change();
  for (const action of part.actions.splice(0)) {
    if (action.do === "set-bfd-sessions") dataPlane.send(action);
    else if (action.do === "set-bfd-state") bgp.bfdChanged(action.address, action.vrf, action.state);
    else if (action.do === "log") log.push(JSON.stringify([action.message, action.fields]));
  }
}

function address(text: string) {
  const parsed = parseAddress(text);
  if (!parsed) throw new Error(`Not an address: ${text}`);
  return parsed;
}

function busy(ms: number): void {
  for (const end = performance.now() + ms; performance.now() < end; );
}

/** As the speaker does when it ends. */
async function stop(isRestart: boolean): Promise<void> {
  await Promise.all([
    dataPlane.stop(2_000),
    bgp.stop("the test ends", { isRestart }).then(() => withBfd(() => part.tick({ peers: [] }))),
  ]);
}

async function obey(command: BfdBgpCommand): Promise<BfdBgpState> {
  if (command.do === "peers") {
    const peers = command.peers.map(
      ({ peerAddress, ...peer }): BgpPeer => ({
        myASN: 65_100,
        peerASN: 65_003,
        peerPort: 179,
        nodeSelectors: [],
        enableGracefulRestart: false,
        ebgpMultiHop: false,
        dualStackAddressFamily: false,
        ...peer,
        ...(peerAddress !== undefined && { peerAddress: address(peerAddress) }),
      }),
    );
    const profiles = command.profiles.map(
      (profile): BfdProfile => ({
        receiveIntervalMs: 100,
        transmitIntervalMs: 100,
        echoIntervalMs: 50,
        detectMultiplier: 10,
        minimumTtl: 254,
        echoMode: false,
        passiveMode: false,
        ...profile,
      }),
    );
    bgp.setPeers(peerSettings(peers));
    withBfd(() => part.tick({ peers, config: { bfdProfiles: profiles, pools: [] } }));
  } else if (command.do === "churn") {
    // Services are created and deleted while other work blocks the main thread.
    for (let each = 0; each < command.changes; each++) {
      const { family, value } = address("172.20.0.0");
      const route = {
        prefix: maskAddress({ family, value: value + BigInt(each % 500) }, familyBits(family)),
        communities: [],
      };
      bgp.changeRoutes(command.peer, each % 2 === 0 ? { announce: [route] } : { withdraw: [route.prefix] });
      if (each % 50 === 0) busy(command.busyMs);
      if (each % 10 === 0) await Bun.sleep(0);
    }
  } else if (command.do === "stop") await stop(command.isRestart);
  return { sessions: bgp.sessions(), bfd: bfd.list(), log };
}

for await (const line of console) {
  process.stdout.write(`${JSON.stringify(await obey(JSON.parse(line) as BfdBgpCommand))}\n`);
}
