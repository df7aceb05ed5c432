import { describe, expect, test } from "bun:test";
import { decodeSegment, encodeSegment, endsWatch, tcpFlag } from "#core/delivery/mod.ts";
import { addressOfText, addressToBytes } from "#core/net/mod.ts";
import { runBpf } from "./bpf.ts";
import { clientFilter } from "./client_filter.ts";

const { syn, ack, reset } = tcpFlag;
const [ownMac, nodeMac, clientMac] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:64"];

describe.each([
  ["IPv4", "192.0.2.", "192.0.2.0/24", "198.51.100.1"],
  ["IPv6", "2001:db8::", "2001:db8::/64", "2001:db8:1::1"],
])("a watch of clients over %s", (_, network, subnet, remote) => {
  const service = { mac: ownMac, address: `${network}200`, port: 80 };
  const client = { mac: clientMac, address: `${network}100`, port: 40_000 };

  // biome-ignore format: a table
  test.each([
    ["ends with a client's SYN", { segment: "request" }, [client, service, syn], "ends"],
    ["does not get a client's data", { segment: "request" }, [client, service, ack], "filtered"],
    ["ignores a node's SYN", { segment: "request" }, [{ ...client, mac: nodeMac }, service, syn], "ignored"],
    ["ignores a check that a router has forwarded", { segment: "request" }, [client, service, syn, 76], "ignored"],
    ["ignores a SYN for another port", { segment: "request", ports: [443] }, [client, service, syn], "ignored"],
    ["ends with a SYN-ACK", { segment: "accepted", ports: [80] }, [service, client, syn | ack], "ends"],
    ["ignores the answer to a node", { segment: "accepted" }, [service, { ...client, mac: nodeMac }, syn | ack], "ignored"],
    ["ends with the Service's data", { segment: "sent", clientsIn: subnet }, [service, client, ack], "ends"],
    ["does not get a reset", { segment: "sent" }, [service, client, reset | ack], "filtered"],
    ["does not get the node's own traffic", { segment: "sent" }, [{ ...service, address: `${network}11` }, client, ack], "filtered"],
    ["ignores an address between its own", { segment: "sent" }, [{ ...service, address: `${network}201` }, client, ack], "ignored"],
    ["ignores a client beyond the gateway", { segment: "sent", clientsIn: subnet }, [service, { ...client, address: remote }, ack], "ignored"],
  ])("%s", (_, given, [from, to, flags, hops = 64], expected) => {
    const [source, destination] = [from, to].map(({ address }) => addressToBytes(addressOfText(address)));
    const frame = encodeSegment({
      ...{ sourceMac: from.mac, destinationMac: to.mac, source, destination, hops },
      ...{ sourcePort: from.port, destinationPort: to.port, sequence: 1, acknowledgment: 1, flags },
    });
    const watch = { subject: "web", addresses: [service.address, `${network}202`], ...given };
    const otherFamily = { ...watch, addresses: [network.includes(":") ? "203.0.113.1" : "fd00::1"] };
    const isPassed = runBpf(clientFilter(2, [otherFamily, watch]), frame, { 4: 0, 8: 2 }) > 0;
    const outcome = endsWatch(decodeSegment(frame), watch, [ownMac, nodeMac]) ? "ends" : "ignored";
    expect(isPassed ? outcome : "filtered").toBe(expected);
  });
});
