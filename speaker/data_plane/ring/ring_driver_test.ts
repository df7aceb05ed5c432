import { afterEach, describe, expect, test } from "bun:test";
import { encodeDatagram } from "#core/membership/ring/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { MemoryBlock, UdpSocket, udpDestination } from "#io/mod.ts";
import { Problems } from "../problems.ts";
import { Authenticator } from "./authenticator.ts";
import { RingDriver } from "./ring_driver.ts";

const host = "127.0.0.1";
const key = new Uint8Array(32).fill(7);

interface Speaker {
  driver: RingDriver;
  reports: DataPlaneEvent[];
}

/** Real sockets on loopback, and a clock that only the test advances; sent data arrives before the next turn. */
class Loopback {
  now = 1_000;
  readonly speakers = new Map<string, Speaker>();
  #boots = 0;

  start(node: string, withKey = key): Speaker {
    const reports: DataPlaneEvent[] = [];
    const clock = { steady: () => this.now, now: () => 1e12 + this.now };
    const options = {
      node,
      heartbeatAddress: host,
      heartbeatPort: 0,
      heartbeatKey: withKey,
      heartbeatIntervalMs: 150,
      gratuitousRefreshMs: 60_000,
      excludedInterfaces: [],
    };
    const report = (each: DataPlaneEvent) => void reports.push(each);
    // There is no gateway on loopback, whatever this machine has.
    const dependencies = { random: () => 0.5, gateways: () => [] };
    const driver = new RingDriver(options, ++this.#boots, clock, report, new Problems(report), dependencies);
    const speaker = { driver, reports };
    this.speakers.set(node, speaker);
    return speaker;
  }

  /** Makes all speakers known to each other, with the given additional nodes. */
  introduce(...strangers: { node: string; port: number }[]): void {
    const all = [...this.speakers].map(([node, { driver }]) => ({ node, port: driver.port }));
    for (const { driver } of this.speakers.values())
      driver.setPeers(
        [...all, ...strangers].map((each) => ({ ...each, address: host })),
        this.now,
      );
  }

  run(forMs: number): void {
    for (const end = this.now + forMs; this.now < end; this.now += 5)
      for (let turn = 0; turn < 3; turn++)
        for (const { driver } of this.speakers.values()) {
          driver.serve(this.now);
          if (driver.nextDeadline() <= this.now) driver.tick(this.now);
        }
  }

  close(): void {
    for (const { driver } of this.speakers.values()) driver.close();
    this.speakers.clear();
  }
}

const of = <Type extends DataPlaneEvent["type"]>({ reports }: Speaker, type: Type) =>
  reports.filter((each): each is Extract<DataPlaneEvent, { type: Type }> => each.type === type);
const states = (speaker: Speaker) => of(speaker, "member").map(({ node, state }) => `${node} ${state}`);

let lan = new Loopback();
afterEach(() => {
  lan.close();
  lan = new Loopback();
});

function pair(): [Speaker, Speaker] {
  const both: [Speaker, Speaker] = [lan.start("node1"), lan.start("node2")];
  lan.introduce();
  lan.run(1_200);
  return both;
}

/** Sends bytes to a speaker from a socket of its own. */
function inject({ driver }: Speaker, bytes: Uint8Array): void {
  const socket = new UdpSocket(host, 0);
  const region = new MemoryBlock(2_000).carve(bytes.length);
  region.bytes.set(bytes);
  const to = udpDestination(host, driver.port);
  if (to) socket.send(region, bytes.length, to);
  socket.close();
}

function sealed(payload: Uint8Array, withKey = key): Uint8Array {
  const bytes = new Uint8Array(payload.length + 32);
  return bytes.slice(0, new Authenticator(withKey).seal(payload, bytes));
}
const probe = encodeDatagram({
  node: "node2",
  boot: 77,
  receiverBoot: 1,
  sequence: 1,
  message: { kind: "probe", token: 1, digest: 0 },
});

describe("RingDriver", () => {
  test("at rest its only deadlines are the heartbeats, and it reports every ten seconds", () => {
    const [one] = pair();
    lan.run(3_000);
    one.reports.length = 0;
    const deadlines = new Set<number>();
    for (let step = 0; step < 240; step++) {
      lan.run(50);
      deadlines.add(one.driver.nextDeadline());
    }
    expect(deadlines.size).toBeLessThanOrEqual(12_000 / 150 + 1);
    expect(one.reports.map(({ type }) => type)).toEqual(["ring"]);
  });

  test("two speakers find each other over UDP, settle, and show the ring", () => {
    const [one, two] = pair();
    expect([states(one), states(two)]).toEqual([["node2 alive"], ["node1 alive"]]);
    expect(of(one, "ring-ready")).toHaveLength(1);
    lan.run(2_000);
    expect(of(one, "ring").at(-1)?.ring).toMatchObject({
      isSettled: true,
      watchers: ["node2"],
      targets: ["node2"],
      members: [{ node: "node2", state: "alive", awareness: 0 }],
    });
    expect(of(one, "problem")).toEqual([]);
  });

  test("the ring's state is reported on changes, and no more than twice a second", () => {
    const [one] = pair();
    lan.run(1_000);
    const before = of(one, "ring").length;
    lan.run(5_000);
    expect(of(one, "ring").length - before).toBeLessThanOrEqual(1);
  });

  test("a death calls the handlers first and is reported after, with its last sign of life", () => {
    const [one, two] = pair();
    const order: string[] = [];
    one.driver.onVerdict = (node, why) => order.push(`${node} ${why}, ${states(one).length} reports`);
    two.driver.close();
    lan.speakers.delete("node2");
    lan.run(2_000);
    expect(order).toEqual(["node2 dead, 1 reports"]);
    const report = of(one, "member").at(-1);
    expect(report?.state).toBe("dead");
    expect((report?.at ?? 0) - (report?.lastHeardAt ?? 0)).toBeWithin(600, 700);
  });

  test("a goodbye is reported at once, even if the socket closes right after it", () => {
    const [one, two] = pair();
    two.driver.leave(lan.now);
    two.driver.close();
    lan.speakers.delete("node2");
    lan.run(10);
    expect(states(one)).toEqual(["node2 alive", "node2 left"]);
  });

  test("facts and messages arrive; own facts are reported, and unchanged facts are not reported again", () => {
    const [one, two] = pair();
    const received: string[] = [];
    two.driver.onMessage = (node, kind, payload) =>
      received.push(`${node} ${kind} ${new TextDecoder().decode(payload)}`);
    const facts = Uint8Array.of(1, 2, 3);
    one.driver.setFacts(facts, lan.now);
    one.driver.setFacts(facts.slice(), lan.now);
    one.driver.send("node2", 9, new TextEncoder().encode("offer"), lan.now);
    lan.run(10);
    expect(of(one, "facts")).toEqual([{ type: "facts", node: "node1", facts }]);
    expect(of(two, "facts")).toEqual([{ type: "facts", node: "node1", facts }]);
    expect(received).toEqual(["node1 9 offer"]);
  });

  test("a peer whose port is closed costs no datagram to the others (100 of 100 arrive)", () => {
    const [one, two] = pair();
    const closed = new UdpSocket(host, 0);
    const { port } = closed;
    closed.close();
    lan.introduce({ node: "node3", port });
    lan.run(500);
    const received: number[] = [];
    two.driver.onMessage = (_, kind) => received.push(kind);
    for (let kind = 0; kind < 100; kind++) {
      // node3 sends a greeting first: its run is still unknown, so no message can be sent to it.
      inject(
        one,
        sealed(
          encodeDatagram({
            node: "node3",
            boot: 5,
            receiverBoot: 0,
            sequence: kind + 1,
            message: { kind: "probe", token: 1, digest: 0 },
          }),
        ),
      );
      one.driver.serve(lan.now);
      one.driver.send("node2", kind, new Uint8Array(1), lan.now);
      two.driver.serve(lan.now);
      lan.now += 40;
    }
    lan.run(10);
    expect(received).toEqual(Array.from({ length: 100 }, (_, kind) => kind));
  });

  test.each<[string, Uint8Array, RegExp]>([
    ["another key", sealed(probe, new Uint8Array(32)), /made with another key/],
    ["no proof", probe, /made with another key/],
    ["another version", sealed(probe.with(2, 1)), /cannot be read: other-version/],
    ["a cut body", sealed(probe.subarray(0, -1)), /cannot be read: short/],
  ])("reports a datagram with %s once, and ignores it", (_, bytes, message) => {
    const [one] = pair();
    for (let count = 0; count < 20; count++) inject(one, bytes);
    lan.run(20);
    expect(of(one, "problem").map((each) => each.message)).toEqual([expect.stringMatching(message)]);
    expect(states(one)).toEqual(["node2 alive"]);
  });

  test("a kind of a newer speaker is no problem, and a stranger's word is nothing", () => {
    const [one] = pair();
    inject(one, sealed(probe.with(3, 200)));
    inject(
      one,
      sealed(
        encodeDatagram({
          node: "stranger",
          boot: 5,
          receiverBoot: 1,
          sequence: 1,
          message: { kind: "welcome", flaps: 9 },
        }),
      ),
    );
    lan.run(20);
    expect(of(one, "problem")).toEqual([]);
    expect(one.driver.core.flaps).toBe(0);
  });

  test("a speaker that returns on another port must prove itself again", () => {
    const [one, two] = pair();
    // The kernel cannot give the port to the new socket while the old one is open.
    lan.start("node2");
    two.driver.close();
    lan.introduce();
    lan.run(2_500);
    expect(states(one)).toEqual(["node2 alive", "node2 alive"]);
  });
});
