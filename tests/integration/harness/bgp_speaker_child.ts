/**
 * The real BGP driver as its own process inside a network namespace. Reads one JSON command per line on
 * stdin, answers each with one JSON line on stdout.
 */
import { parseCommunity, type Route } from "#core/bgp/mod.ts";
import { familyBits, type IpAddress, type Prefix, parseAddress } from "#core/net/mod.ts";
import { BgpSpeaker, type PeerSettings } from "#speaker/bgp/mod.ts";
import type { ChildCommand, ChildPeer, ChildRoutes } from "./bgp_speaker.ts";

const log: string[] = [];
const speaker = new BgpSpeaker({
  nodeName: "speaker",
  // The sessions write through shared sockets, as in a speaker. bfd_bgp_child.ts also has the worker.
  keepAlive() {},
  log: (level, peer, message) => log.push(`${level} ${peer}: ${message}`),
});

function address(text: string): IpAddress {
  const parsed = parseAddress(text);
  if (!parsed) throw new Error(`Not an address: ${text}`);
  return parsed;
}

function peer({ address: peerAddress, sourceAddress, routerID, ...rest }: ChildPeer): PeerSettings {
  return {
    port: 179,
    ...rest,
    ...(peerAddress && { address: address(peerAddress) }),
    ...(sourceAddress && { sourceAddress: address(sourceAddress) }),
    ...(routerID && { routerID: address(routerID) }),
  };
}

/** `count` prefixes of one address each, starting at `first`. */
function prefixes({ first, count }: ChildRoutes): Prefix[] {
  const { family, value } = address(first);
  return Array.from({ length: count }, (_, index) => ({
    address: { family, value: value + BigInt(index) },
    length: familyBits(family),
  }));
}

function routes(given: ChildRoutes): Route[] {
  const communities = (given.communities ?? []).map((text) => {
    const community = parseCommunity(text);
    if (!community) throw new Error(`Not a community: ${text}`);
    return community;
  });
  const { localPref } = given;
  return prefixes(given).map((prefix) =>
    localPref === undefined ? { prefix, communities } : { prefix, communities, localPref },
  );
}

async function obey(command: ChildCommand): Promise<unknown> {
  switch (command.do) {
    case "peers":
      return speaker.setPeers(command.peers.map(peer));
    case "routes":
      return speaker.setRoutes(command.peer, command.routes.flatMap(routes));
    case "change":
      return speaker.changeRoutes(command.peer, {
        announce: (command.announce ?? []).flatMap(routes),
        withdraw: (command.withdraw ?? []).flatMap(prefixes),
      });
    case "drain":
      return speaker.setDraining(command.isDraining);
    case "bfd":
      return speaker.bfdChanged(command.address, "", command.state);
    case "look":
      return {
        sessions: speaker.sessions(),
        metrics: speaker.metrics(),
        messages: speaker
          .sessions()
          .map(({ log = [] }) => log.map(({ direction, text }) => `${direction} ${text}`)),
        log,
        memoryBytes: process.memoryUsage().rss,
      };
    case "busy": {
      // Blocks the main thread with other work.
      const end = performance.now() + command.ms;
      while (performance.now() < end);
      return undefined;
    }
    case "stop":
      await speaker.stop(command.text, { isRestart: true });
      return undefined;
  }
}

for await (const line of console) {
  const started = performance.now();
  const result = await obey(JSON.parse(line) as ChildCommand);
  process.stdout.write(`${JSON.stringify({ result, tookMs: performance.now() - started })}\n`);
}
