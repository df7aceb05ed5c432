/**
 * A DHCP client (RFC 2131, 2132, 4361) for an address that no interface has: that of a Service.
 *
 * ```ts
 * const client = new DhcpClient({ mac, hostName: "web", random }, now);
 * const request = client.tick(now); // again at client.nextDeadline(), and after each reply
 * if (request) send(encodeDhcpRequest(request, macOfTheInterface));
 * const reply = decodeDhcpReply(frame);
 * if (typeof reply !== "string") client.receive(reply, now); // then see client.lease and client.failure
 * ```
 */
export { type ClientLease, DhcpClient } from "./client.ts";
export {
  type DhcpReply,
  type DhcpRequest,
  decodeDhcpReply,
  dhcpClientPort,
  encodeDhcpRequest,
} from "./message.ts";
