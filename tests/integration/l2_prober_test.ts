// @lane quiet
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { run } from "#sandbox/lab/mod.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const skipReason = cannotRun();
const program = `${import.meta.dir}/harness/prober_child.ts`;
setDefaultTimeout(60_000);

interface Answer {
  status: number;
  body: {
    answers?: { mac: string; interface: string }[];
    sent?: number;
    connected?: boolean;
    why?: string;
    error?: string;
  };
}

describe.skipIf(skipReason !== undefined)(
  `POST /api/v1/probe on a real LAN${skipReason ? `: ${skipReason}` : ""}`,
  () => {
    let lan: L2Lan;
    beforeAll(() => {
      lan = new L2Lan(["node1", "node2", "client"]);
    });
    afterAll(() => lan?.remove());

    function ask(request: object): Answer {
      const [link] = JSON.parse(lan.ip("node1", "-j", "link", "show", "dev", "eth0"));
      const argv = [process.execPath, program, JSON.stringify(request), `${link.ifindex}`];
      return JSON.parse(run(lan.command("node1", ...argv)));
    }
    const macs = ({ body }: Answer) => body.answers?.map(({ mac }) => mac).sort();

    test.each(["arp", "ndp"] as const)(
      "%s: an address with one host, with none, and with two at once",
      (kind) => {
        const [free, shared] = kind === "arp" ? ["10.77.0.99", "10.77.0.200"] : ["fd77::99", "fd77::200"];
        const address = kind === "arp" ? lan.address("client") : lan.address6("client");
        const found = ask({ kind, address });
        expect(found).toMatchObject({ status: 200, body: { sent: 1, answers: [{ interface: "eth0" }] } });
        expect(macs(found)).toEqual([lan.mac("client")]);
        expect(ask({ kind, address: free }).body).toEqual({ answers: [], sent: 3 });
        for (const host of ["node2", "client"]) lan.ip(host, "addr", "add", shared, "dev", "eth0");
        expect(macs(ask({ kind, address: shared }))).toEqual([lan.mac("node2"), lan.mac("client")].sort());
      },
    );

    test.each(["10.77.0.", "fd77::"])(
      "scan: finds the used ones among 11 addresses from %s101",
      (start) => {
        const addresses = Array.from({ length: 11 }, (_, index) => `${start}${101 + index}`);
        const used = [`${start}101`, `${start}105`, `${start}111`];
        for (const address of used) lan.ip("client", "addr", "add", address, "dev", "eth0");
        expect(ask({ kind: "scan", addresses })).toEqual({ status: 200, body: { used } });
      },
      30_000,
    );

    test("tcp: an open port, a closed one, and a missing host", async () => {
      const address = lan.address("client");
      const listen = `Bun.listen({ hostname: "${address}", port: 80, socket: { data() {} } }); console.log("ready")`;
      const server = Bun.spawn(lan.command("client", process.execPath, "-e", listen), { stdout: "pipe" });
      try {
        await server.stdout.getReader().read();
        expect(ask({ kind: "tcp", address, port: 80 }).body).toMatchObject({ connected: true });
        expect(ask({ kind: "tcp", address, port: 81 }).body).toMatchObject({ connected: false });
        expect(ask({ kind: "tcp", address: "10.77.0.99", port: 80 }).body).toMatchObject({
          ...{ connected: false, why: "no answer within 2 s" },
        });
      } finally {
        server.kill("SIGKILL");
        await server.exited;
      }
    });

    test.each<[string, object, string]>([
      [
        "an address outside the pools",
        { kind: "arp", address: "10.1.1.1" },
        "10.1.1.1 is in no IPAddressPool",
      ],
      ["an address of the other family", { kind: "arp", address: "fd77::1" }, '"fd77::1" is no IPv4 address'],
      [
        "an interface that is not there",
        { kind: "arp", address: "10.77.0.1", interface: "eth9" },
        "usable: eth0",
      ],
      [
        "a scan outside the node's subnets",
        { kind: "scan", addresses: ["10.77.0.1", "10.77.1.1"] },
        "in one subnet",
      ],
      ["a scan of too many", { kind: "scan", addresses: Array(12).fill("10.77.0.1") }, "1 to 11 addresses"],
      ["a port that is none", { kind: "tcp", address: "10.77.0.1", port: 0 }, "the request must be"],
    ])("refuses %s", (_, request, error) => {
      const answer = ask(request);
      expect(answer.status).toBe(422);
      expect(answer.body.error).toContain(error);
    });
  },
);
