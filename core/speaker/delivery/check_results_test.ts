import { describe, expect, test } from "bun:test";
import { CheckTable } from "#core/delivery/mod.ts";
import { problemListsOf, reportedResultOf } from "./check_results.ts";

const toNode = {
  address: "192.0.2.2",
  port: 7946,
  from: "eth0",
  macs: ["02:00:00:00:00:fe"],
  isRouter: true,
};
const first = "203.0.113.1";

/** node1, which announces. `reply` says how a SYN is answered. */
class Node {
  readonly requests = new Map();
  reply = (_way, _target) => "answered";
  macs = ["02:00:00:00:00:01"];
  ports = [{ port: 80 }];
  now = 0;
  syns = [];
  publishes = 0;
  readonly table = new CheckTable();
  readonly proofs = new Map();

  constructor(private readonly hasRouter = false) {
    this.announce("default/web", first);
  }

  announce(service, address) {
    const paths = [{ path: "node" }, ...(this.hasRouter ? [{ path: "router", peer: "tor" }] : [])];
    this.table.set(
      service,
      address ? paths.map((path) => ({ ...path, address, role: "leading" })) : [],
      this.now,
    );
    this.table.hurry(service, "changed", this.now);
    if (!address) this.proofs.delete(service);
  }

  ask(request) {
    this.requests.set("default/web", request);
    this.table.hurry("default/web", "asked", this.now);
  }

  get lists() {
    return problemListsOf([...this.table.targets], () => "pool");
  }

  run(forMs) {
    const { table } = this;
    const endsAt = this.now + forMs;
    while (table.nextDeadline() <= endsAt) {
      this.now = Math.max(this.now + 1, table.nextDeadline());
      for (const { id, by, packets } of table.tick(this.now, this.#planOf)) {
        const replies = packets.map((each) => this.#send(by, each));
        table.result(id, replies, this.now + (replies.every(({ answered }) => answered) ? 1 : 250));
      }
      for (const service of table.attempted) this.#prove(service);
      table.attempted.clear();
    }
    this.now = Math.max(this.now, endsAt);
    return [...this.proofs.values()].filter(Boolean);
  }

  readonly #planOf = ({ path, address }) => {
    const checker = { node: "node2", destination: { address, port: 80, from: "eth0", macs: this.macs } };
    return path === "router"
      ? { toNode, checker }
      : { ports: this.ports, checkers: [checker], comparisons: [], podNodes: [] };
  };

  #prove(service) {
    const before = this.proofs.get(service);
    const now = { steadyMs: this.now, wallMs: this.now };
    const proof = reportedResultOf(this.table.of(service), {
      before,
      now,
      isOnLink: !this.hasRouter,
      request: this.requests.get(service),
    });
    if (!Bun.deepEquals({ ...before, at: 0 }, { ...proof, at: 0 })) this.publishes++;
    this.proofs.set(service, proof);
  }

  #send(by, { destination, syns }) {
    const reply = this.reply(
      by ? "direct" : destination.address === toNode.address ? "to-node" : "router",
      destination,
    );
    this.syns.push(...Array(syns).fill(destination.address));
    return { sent: syns, answered: 0, refused: 0, elsewhere: 0, ...(reply && { [reply]: syns }) };
  }
}

describe("an announced address", () => {
  test("is proved at once, and at rest again without waking a reader", () => {
    const node = new Node();
    expect(node.run(100)).toMatchObject([{ address: first, result: "answers", by: "node2", port: 80 }]);
    const [{ at, since }] = node.run(600_000);
    expect([node.publishes, since < 100, at > 569_000]).toEqual([1, true, true]);
    expect(node.syns.length).toBeWithin(480, 485);
  });

  test("keeps its proof if a SYN is lost, loses it if none is answered, and gets it back", () => {
    const node = new Node();
    node.run(100);
    let count = 0;
    node.reply = () => (count++ % 20 > 0 ? "answered" : undefined);
    node.run(300_000);
    expect(node.publishes).toBe(1);
    node.reply = () => undefined;
    expect(node.run(34_000)).toMatchObject([{ result: "silent" }]);
    node.reply = () => "answered";
    expect(node.run(20_000)).toMatchObject([{ result: "answers" }]);
  });

  test("is proved anew after it has moved away and back", () => {
    const node = new Node();
    node.run(100);
    node.announce("default/web");
    expect(node.run(1_000)).toEqual([]);
    node.reply = () => "refused";
    node.announce("default/web", first);
    expect(node.run(5_000)).toMatchObject([{ result: "rejected" }]);
  });

  test("answers by its second port, but not by a node port", () => {
    const node = new Node();
    node.ports = [{ port: 80 }, { port: 443 }];
    node.reply = (_, { port }) => (port === 443 ? "answered" : "refused");
    expect(node.run(1_000)).toMatchObject([{ result: "answers", port: 443 }]);
    node.macs = [];
    expect(node.run(40_000)).toMatchObject([{ result: "node-port" }]);
  });

  test("does not wait for a tenant's thousand silent ones", () => {
    const node = new Node();
    node.reply = (_, { address }) => (address.startsWith("10.") ? undefined : "answered");
    node.ports = Array.from({ length: 8 }, (_, index) => ({ port: 80 + index }));
    for (let n = 0; n < 1_000; n++) node.announce(`tenant/s${n}`, `10.0.${n >> 8}.${n & 255}`);
    node.run(2_000);
    node.announce("shop/new", "203.0.113.9");
    expect(node.run(3_000).find(({ service }) => service === "shop/new")?.result).toBe("answers");
  });

  test("loses its proof also while another Service changes all the time", () => {
    const node = new Node();
    node.run(100);
    node.reply = () => undefined;
    for (let count = 0; count < 80; count++) {
      node.announce("tenant/busy", "10.0.0.1");
      node.run(500);
    }
    expect(node.run(0)[0]).toMatchObject({ address: first, result: "silent" });
  });

  test("is tried for a user, but once a second at most", () => {
    const node = new Node();
    node.run(5_000);
    node.syns = [];
    for (let n = 0; n < 100; n++) {
      node.ask(`request ${n}`);
      node.run(100);
    }
    expect(node.run(1_500)).toMatchObject([{ probe: { request: "request 99" } }]);
    expect(node.syns.length).toBeWithin(8, 13);
  });

  test("that has just stopped gives a user the new result, not the old one", () => {
    const node = new Node();
    node.run(5_000);
    node.reply = () => undefined;
    node.ask("now");
    expect(node.run(500)[0].probe).toBeUndefined();
    expect(node.run(4_000)).toMatchObject([{ result: "silent", probe: { request: "now" } }]);
  });
});

describe("a router", () => {
  const dropping = (way, { address }) => (way === "router" && address === first ? undefined : "answered");
  const results = (proofs) => proofs.map(({ routers }) => routers[0].result);

  test("that forwards to a node, but not to an address that answers, is reported until it does", () => {
    const node = new Node(true);
    node.reply = dropping;
    expect(results(node.run(12_000))).toEqual(["drops"]);
    expect(node.lists.notForwarded).toEqual([{ peer: "tor", service: "default/web", address: first }]);
    node.reply = () => "answered";
    expect(results(node.run(6_000))).toEqual(["forwards"]);
    expect(node.lists.notForwarded).toEqual([]);
  });

  test("that drops one address is not blamed for the pool", () => {
    const node = new Node(true);
    node.reply = dropping;
    node.announce("default/other", "203.0.113.2");
    expect(results(node.run(12_000))).toEqual(["drops", "forwards"]);
    expect(node.lists.notForwarded).toEqual([]);
  });

  test("may take 6 s to install a route", () => {
    const node = new Node(true);
    node.reply = (way, destination) => (node.now < 6_000 ? dropping(way, destination) : "answered");
    expect([results(node.run(6_000)), results(node.run(2_000))]).toEqual([[], ["forwards"]]);
  });

  test.each([
    ["it does not route within the LAN", (way) => (way === "direct" ? "answered" : undefined)],
    ["its firewall resets the SYN", (way) => (way === "direct" ? "answered" : "refused")],
    ["the Service does not answer", (way) => (way === "to-node" ? "answered" : undefined)],
  ])("is neither proof nor cause if %s", (_, reply) => {
    const node = new Node(true);
    node.reply = reply;
    expect(results(node.run(200_000))).toEqual(["unknown"]);
    expect(node.publishes).toBe(1);
  });
});
