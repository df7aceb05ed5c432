/**
 * A member of a hashicorp/memberlist v0.5.1 ring: SWIM with Lifeguard, in its wire format. No I/O here: UDP, TCP,
 * time, randomness and AES-GCM come from the driver.
 *
 * ```ts
 * const wire = new Wire({ cipher, isCompressing: true, verifiesIncoming: true, verifiesOutgoing: true });
 * const member = new Memberlist({ name: "node1", address: "192.168.1.11", port: 7946, settings: lanSettings, wire, … });
 * member.start(now); // then, as they come:
 * member.join({ address: "192.168.1.12", port: 7946 }); // [{ type: "stream", purpose: "join", … }]
 * member.packetReceived(datagram, from, now); // [{ type: "datagram", to, bytes }, { type: "member", … }]
 * member.tick(member.nextDeadline()); // probes, suspicions, gossip
 * ```
 */
export type { MemberlistAction, MemberView } from "./actions.ts";
export type { Cipher } from "./encryption.ts";
export { type FaultCode, WireError, WireFault } from "./fault.ts";
export type { NodeState } from "./fields.ts";
export { pushPullIntervalMs } from "./formulas.ts";
export { Keyring } from "./keyring.ts";
export { Memberlist } from "./memberlist.ts";
export * from "./messages.ts";
export { capabilityVersion, decodeMetadata, encodeMetadata } from "./metadata.ts";
export { lanSettings, type MemberlistSettings, wanSettings } from "./settings.ts";
export { readSettings } from "./settings_file.ts";
export { Wire } from "./wire.ts";
