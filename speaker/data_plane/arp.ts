import {
  announcedMac,
  arpFrameBytes,
  arpOffsets,
  arpProbe,
  etherTypeArp,
  foreignClaim,
  foreignProbe,
  gratuitousOperations,
  type Owned,
  type Rival,
  respond,
  senderMac,
  writeGratuitous,
} from "#core/l2/mod.ts";
import { arpFilter, widenedArpFilter } from "#io/mod.ts";
import { type PortProtocol, selfCheckMac } from "./port_protocol.ts";

/** These frames are reused, so each is overwritten by the next call. */
const selfCheckRequest = arpProbe(selfCheckMac, 0);
const probe = arpProbe(selfCheckMac, 0);

/**
 * How the worker answers and announces IPv4 addresses by ARP. Requests are broadcast, so there is no multicast group to
 * join.
 */
export const arp: PortProtocol = {
  family: "ipv4",
  etherType: etherTypeArp,
  frameBytes: arpFrameBytes,
  serves: () => true,
  filter: (interfaceIndex, owned) =>
    arpFilter(interfaceIndex, owned === "all" ? owned : owned.map(({ key }) => key)),
  widened: widenedArpFilter,
  group: () => undefined,
  respond: (frame, length, link, owned, reply) => {
    const outcome = respond(frame, length, link, owned, reply);
    if (typeof outcome !== "string") return outcome;
    return outcome === "malformed" ? "invalid" : "unanswered";
  },
  claim: (frame, link, owned, ownMacs) => rival(frame, foreignClaim(frame, link.name, owned, ownMacs)),
  rivalProbe: (frame, link, owned, ownMacs) => rival(frame, foreignProbe(frame, link.name, owned, ownMacs)),
  announcement: gratuitousOperations.map(
    (operation) => (link, owned, into) =>
      writeGratuitous(operation, link.mac, owned.bytes, into, announcedMac(owned, link)),
  ),
  probe: ({ mac }, { bytes }) => {
    probe.set(mac, arpOffsets.source);
    probe.set(mac, arpOffsets.senderMac);
    probe.set(bytes, arpOffsets.targetAddress);
    return probe;
  },
  selfCheckRequest: (_, { bytes }) => {
    selfCheckRequest.set(bytes, arpOffsets.targetAddress);
    return selfCheckRequest;
  },
};

function rival(frame: Uint8Array, entry: Owned | undefined): Rival | undefined {
  const isToGroup = ((frame[arpOffsets.destination] as number) & 1) === 1;
  return entry && { entry, mac: senderMac(frame), isAnswer: !isToGroup };
}
