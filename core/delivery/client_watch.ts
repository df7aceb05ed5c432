/*
 * Tells from the frames on a node's interfaces how real clients fare. The checks of a speaker see only what happens to the nodes'
 * own packets, and a network policy or a lost gateway can stop those while clients are served.
 *
 * A watch waits for one frame and then ends, so a busy Service costs the speaker no more than an idle one.
 */
import {
  addressInField,
  formatAddress,
  isInPrefixes,
  type Mac,
  type PrefixText,
  prefixOfText,
} from "#core/net/mod.ts";
import { hopLimit, type Segment, tcpFlag } from "./segment.ts";

/** The TCP segments that a watch can wait for. A segment matches if the bits in `mask` have the value `flags`. */
export const clientSegments = {
  /** A client tries to connect. */
  request: { isFromClient: true, mask: tcpFlag.syn | tcpFlag.ack, flags: tcpFlag.syn },
  /** The Service accepts a client's connection. */
  accepted: { isFromClient: false, mask: tcpFlag.syn | tcpFlag.ack, flags: tcpFlag.syn | tcpFlag.ack },
  /** The Service sends a client anything but a reset, which it also does on an older connection. */
  sent: { isFromClient: false, mask: tcpFlag.reset, flags: 0 },
} as const;
export type ClientSegment = keyof typeof clientSegments;

export interface ClientWatch {
  /** Names the subject of the watch in the event that ends it. */
  readonly subject: string;
  readonly segment: ClientSegment;
  /** The Services' addresses. They all have one IP family. */
  readonly addresses: readonly string[];
  /** The Service's ports. By default, every port counts. */
  readonly ports?: readonly number[];
  /** If this field is set, only the clients in this subnet count. */
  readonly clientsIn?: PrefixText;
}

/** All watches of one part of the speaker. They replace that part's earlier ones. */
export interface ClientWatches {
  readonly part: "delivery-check" | "network-check";
  readonly watches: readonly ClientWatch[];
  /** The MAC addresses of all nodes. The packets of the checks come from them, and the replies go to them. */
  readonly nodeMacs: readonly Mac[];
}

/** Clients start with a hop limit of 64, or of at least 128. */
const usualHopLimit = 64;

/** Returns whether the segment is the one for which the watch waits. */
export function endsWatch(segment: Segment, watch: ClientWatch, nodeMacs: readonly Mac[]): boolean {
  const { isFromClient, mask, flags } = clientSegments[watch.segment];
  const { sourceMac, destinationMac, source, destination, sourcePort, destinationPort, hops = 0 } = segment;
  const [clientMac, client, service, port] = isFromClient
    ? [sourceMac, source, destination, destinationPort]
    : [destinationMac, destination, source, sourcePort];
  const isRoutedCheck = isFromClient && hops > usualHopLimit && hops <= hopLimit;
  if ((segment.flags & mask) !== flags || isRoutedCheck || nodeMacs.includes(clientMac)) return false;
  if (watch.ports && !watch.ports.includes(port)) return false;
  if (watch.clientsIn && !isInPrefixes(textOf(client), [prefixOfText(watch.clientsIn)])) return false;
  return watch.addresses.includes(textOf(service));
}

function textOf(field: Uint8Array): string {
  return formatAddress(addressInField(field));
}
