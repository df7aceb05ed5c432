import { expect, test } from "bun:test";
import { encodeDatagram } from "#core/membership/ring/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { MemoryBlock, PollSet, type UdpDestination, UdpSocket, udpDestination } from "#io/mod.ts";
import { Problems } from "../problems.ts";
import { Authenticator } from "./authenticator.ts";
import { RingDriver } from "./ring_driver.ts";

const boot = 0xa1b2_c3d4_e5f6;
const options = {
  node: "node1",
  heartbeatAddress: "127.0.0.1",
  heartbeatPort: 0,
  heartbeatKey: new Uint8Array(32),
  heartbeatIntervalMs: 150,
  gratuitousRefreshMs: Infinity,
  excludedInterfaces: [],
};

test("a datagram of a speaker arrives behind more invalid and empty ones than the socket holds", () => {
  const reports: DataPlaneEvent[] = [];
  const clock = { now: () => 0, steady: () => 0 };
  const ring = new RingDriver(options, boot, clock, (report) => reports.push(report), new Problems(() => {}));
  const socket = new UdpSocket("127.0.0.1", 0);
  const to = udpDestination("127.0.0.1", ring.port) as UdpDestination;
  const region = new MemoryBlock(0).carve(128);
  for (let count = 0; count < 20_000; count++) {
    socket.send(region, count % 2 === 0 ? 64 : 0, to);
    // The worker sees only the start of the flood.
    if (count < 2_000) ring.serve(0);
  }
  const message = { kind: "probe", token: 1, digest: 0 } as const;
  const probe = encodeDatagram({ node: "node2", boot: 1, receiverBoot: boot, sequence: 1, message });
  socket.send(region, new Authenticator(options.heartbeatKey).seal(probe, region.bytes), to);
  const poll = new PollSet();
  poll.watch([ring.fd]);
  for (poll.wait(100); poll.isReady(0); poll.wait(100)) ring.serve(0);
  ring.tick(0);
  ring.close();
  socket.close();
  expect(reports).toMatchObject([{ type: "ring", ring: { received: 1 } }]);
});
