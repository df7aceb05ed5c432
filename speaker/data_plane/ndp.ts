import {
  announcedMac,
  etherTypeIpv6,
  foreignAdvertisement,
  foreignDetection,
  ndpFaults,
  ndpFrameBytes,
  ndpProbe,
  ndpSolicitation,
  nonceBytes,
  respondNdp,
  solicitedNodeGroup,
  unsolicitedAdvertisement,
} from "#core/l2/mod.ts";
import { addressInField } from "#core/net/mod.ts";
import { ndpFilter } from "#io/mod.ts";
import { type PortProtocol, selfCheckMac } from "./port_protocol.ts";

/** One nonce for all probes of this process is enough to recognize them (RFC 7527 §4.1). */
const ownNonce = crypto.getRandomValues(new Uint8Array(nonceBytes));

/**
 * How the worker answers and announces IPv6 addresses by NDP. Solicitations go to the solicited-node multicast group, and
 * announcements come from the link-local address.
 */
export const ndp: PortProtocol = {
  family: "ipv6",
  etherType: etherTypeIpv6,
  frameBytes: ndpFrameBytes,
  serves: (link) => link.linkLocal !== undefined,
  filter: (interfaceIndex, owned) =>
    ndpFilter(interfaceIndex, owned === "all" ? owned : owned.map(({ bytes }) => bytes)),
  widened: (interfaceIndex) => ndpFilter(interfaceIndex, "all"),
  group: ({ bytes }) => solicitedNodeGroup(bytes),
  respond: (frame, length, link, owned, reply) => {
    const outcome = respondNdp(frame, length, link, owned, reply);
    if (typeof outcome !== "string") return outcome;
    return outcome in ndpFaults ? "invalid" : "unanswered";
  },
  claim: (frame, link, owned, ownMacs) => foreignAdvertisement(frame, link.name, owned, ownMacs),
  rivalProbe: (frame, link, owned, ownMacs) => foreignDetection(frame, link.name, owned, ownMacs, ownNonce),
  announcement: [
    (link, owned, into) => unsolicitedAdvertisement(link, owned.bytes, into, announcedMac(owned, link)),
  ],
  probe: (link, { bytes }) => ndpProbe(link.macText, bytes, ownNonce),
  selfCheckRequest: (link, { bytes }) => ndpSolicitation(selfCheckMac, addressInField(link.linkLocal), bytes),
};
