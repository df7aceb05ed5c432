import { expect, test } from "bun:test";
import { LineProcess } from "../support/line_process.ts";
import { cannotRun, NetnsPair, run } from "./harness/netns_pair.ts";

const skipReason = cannotRun();
const harness = `${import.meta.dir}/harness`;

test.skipIf(skipReason !== undefined)(
  `a speaker that is held up during a delivery check counts the replies that have arrived${skipReason ? `: ${skipReason}` : ""}`,
  async () => {
    const pair = new NetnsPair("sender", ["10.77.0.1/24"], ["10.77.0.2/24"]);
    const server = new LineProcess(pair.router, `${harness}/traffic_child.ts`);
    try {
      await server.ask({ do: "serve", name: "node2" });
      const [own, other] = [pair.speaker, pair.router].map(
        (namespace) => JSON.parse(run("ip", "-n", namespace, "-j", "link", "show", "eth0"))[0],
      );
      const link = {
        name: "eth0",
        index: own.ifindex,
        mac: own.address,
        connected: ["10.77.0.0/24"],
        addresses: ["10.77.0.1"],
      };
      // More replies than one turn reads.
      const packets = [7, 8, 9, 10, 11].map((port) => ({
        destination: { address: "10.77.0.2", port, from: "eth0", macs: [other.address] },
        syns: 16,
        acks: 0,
      }));
      const child = [
        process.execPath,
        `${harness}/held_up_sender_child.ts`,
        JSON.stringify(link),
        JSON.stringify(packets),
      ];
      const { replies } = JSON.parse(run("ip", "netns", "exec", pair.speaker, ...child));
      expect(replies).toEqual([
        { sent: 16, answered: 16, refused: 0, elsewhere: 0 },
        ...Array(4).fill({ sent: 16, answered: 0, refused: 16, elsewhere: 0 }),
      ]);
    } finally {
      await server.end();
      pair.remove();
    }
  },
  60_000,
);
