import { describe, expect, test } from "bun:test";
import { DeliveryCheck } from "./delivery_check.ts";
import { replyWithinMs } from "./sender.ts";
import type { ServiceCheck, Tally, Target, Tries } from "./types.ts";

type Reply = "answered" | "refused" | "elsewhere" | undefined;
/** `through` is the node that the packet passes. */
type Network = (packet: { through: string; target: Target; isSyn: boolean; by: string }) => Reply;

function checkOf(service: string, more: Partial<ServiceCheck> = {}): ServiceCheck {
  const { address = "192.0.2.1" } = more;
  const path = (node: string, through: string) => ({
    node,
    target: { address, port: 80, from: service, macs: [through] },
    nodePort: { address: through, port: 30_080, from: service, macs: [] },
  });
  const others = ["b", "c"];
  return {
    ...{ service, address, port: 80, isLocal: false, hasOwnPods: false, revision: 0 },
    askers: others.map((node) => path(node, "own")),
    references: others.map((node) => path(node, node)),
    ...more,
  };
}

/** A node's check on virtual time. */
class Node {
  readonly check = new DeliveryCheck();
  now = 0;
  packets = 0;
  failures = 0;
  network: Network = () => "answered";
  losesMessage = (): boolean => false;

  constructor(checks: ServiceCheck[]) {
    this.check.set(checks, 0);
  }

  get state() {
    return this.check.state(this.now);
  }

  run(ms: number, isDone = () => false): number {
    const startedAt = this.now;
    while (this.check.nextDeadline() <= startedAt + ms && !isDone()) {
      const wasFailing = this.state?.failure;
      this.now = Math.max(this.now, this.check.nextDeadline());
      const results = this.check
        .tick(this.now)
        .map(({ id, by, tries }) => ({ id, by, tallies: tries.map((each) => this.#send(each, by)) }));
      if (this.state?.failure && !wasFailing) this.failures++;
      const isWaiting = results
        .flatMap(({ tallies }) => tallies)
        .some((each) => each.answered + each.refused + each.elsewhere < each.sent);
      for (const { id, by, tallies } of results)
        if (by === undefined || !this.losesMessage())
          this.check.result(id, tallies, this.now + (isWaiting ? replyWithinMs : 1));
    }
    if (!isDone()) this.now = startedAt + ms;
    return this.now - startedAt;
  }

  untilFailing(): number {
    return this.run(60_000, () => this.state?.failure !== undefined);
  }

  #send({ target, syns, acks }: Tries, by = "own"): Tally {
    const tally = { sent: syns + acks, answered: 0, refused: 0, elsewhere: 0 };
    this.packets += tally.sent;
    for (let index = 0; index < tally.sent; index++) {
      const reply = this.network({
        through: target.macs[0] ?? target.address,
        target,
        isSyn: index < syns,
        by,
      });
      if (reply) tally[reply]++;
    }
    return tally;
  }
}

function working(checks = [checkOf("web")]): Node {
  const node = new Node(checks);
  node.run(20_000);
  return node;
}

/** Park and Miller's generator. */
function chance(probability: number): () => boolean {
  let state = 12_345;
  return () => {
    state = (state * 48_271) % 0x7fff_ffff;
    return state / 0x7fff_ffff < probability;
  };
}

const ownDrops: Network = ({ through }) => (through === "own" ? undefined : "answered");
const local = { isLocal: true, hasOwnPods: true };
const hourMs = 3_600_000;

describe("a node fails within 3 s", () => {
  const half = chance(0.5);
  test.each<[string, Partial<ServiceCheck>, Network]>([
    ["if it drops", {}, ownDrops],
    ["if it drops, under the policy Local", local, ownDrops],
    ["if it rejects", {}, ({ through }) => (through === "own" ? "refused" : "answered")],
    [
      "if half of the Pods are on it",
      {},
      ({ through }) => (through !== "own" && half() ? "answered" : undefined),
    ],
    ["if one reference has the same fault", {}, ({ through }) => (through === "c" ? "answered" : undefined)],
    [
      "if it passes packets on to the announcer",
      {},
      ({ through, target }) =>
        through !== "own" ? "answered" : target.port === 80 ? "elsewhere" : "refused",
    ],
    [
      "if it passes packets on under the policy Local",
      local,
      ({ through }) => (through === "own" ? "elsewhere" : "answered"),
    ],
  ])("%s", (_, more, network) => {
    const node = working([checkOf("web", more)]);
    node.network = network;
    expect(node.untilFailing()).toBeLessThan(3_000);
    expect(node.state?.failure).toMatchObject({ service: "web", by: expect.stringMatching(/^[bc]$/) });
  });

  test("if only IPv6 fails, among many Services", () => {
    const checks = Array.from({ length: 16 }, (_, index) =>
      checkOf(`s${index}`, { address: index === 9 ? "2001:db8::1" : "192.0.2.1" }),
    );
    const node = working(checks);
    node.network = (packet) => (packet.target.address.includes(":") ? ownDrops(packet) : "answered");
    expect(node.untilFailing()).toBeLessThan(3_000);
  });

  test("if it has missed the change of one Service among many", () => {
    const checks = Array.from({ length: 16 }, (_, index) => checkOf(`s${index}`));
    const node = working(checks);
    node.network = (packet) => (packet.target.from === "s2" ? ownDrops(packet) : "answered");
    node.check.set(checks.with(2, checkOf("s2", { revision: 1 })), node.now);
    expect(node.untilFailing()).toBeLessThan(3_000);
  });
});

describe("a node does not fail in an hour", () => {
  const [lost, half, most] = [chance(0.05), chance(0.5), chance(0.8)];
  test.each<[string, Partial<ServiceCheck>, Network, boolean]>([
    ["with 5 % loss", {}, () => (lost() || lost() ? undefined : "answered"), false],
    ["with half of the Pods down", {}, () => (half() ? undefined : "answered"), false],
    ["with Pods that drop most SYNs", {}, () => (most() ? undefined : "answered"), false],
    ["with a crashed application", {}, () => "refused", true],
    ["with a policy that drops everywhere", {}, () => undefined, true],
    ["with its own Pod crashed", local, ({ through }) => (through === "own" ? "refused" : "answered"), true],
    [
      "with its own Pod overloaded",
      local,
      ({ through, isSyn }) => (through !== "own" ? "answered" : isSyn || lost() ? undefined : "refused"),
      true,
    ],
    ["with no node to compare it with", { references: [] }, () => undefined, true],
    [
      "with direct server return",
      {},
      ({ through, target }) => (through === "own" && target.port === 80 ? "elsewhere" : "answered"),
      false,
    ],
    [
      "with one node whose frames do not arrive",
      {},
      ({ by }) => (by === "b" ? undefined : "answered"),
      false,
    ],
  ])("%s", (_, more, network, isUnanswered) => {
    const node = working([checkOf("web", more)]);
    node.network = network;
    node.losesMessage = lost;
    node.run(hourMs);
    expect(node.failures).toBe(0);
    expect(node.state?.unanswered).toEqual(
      isUnanswered ? [{ service: "web", address: "192.0.2.1", port: 80 }] : [],
    );
  });
});

describe("DeliveryCheck", () => {
  test("has no state until the first sample was checked, which may fail at once", () => {
    const node = new Node([checkOf("web")]);
    node.network = ownDrops;
    node.run(300);
    expect(node.state).toBeUndefined();
    node.run(3_000, () => node.state !== undefined);
    expect(node.state?.failure).toBeDefined();
  });

  test("gives a slow proxy 15 s for a new Service", () => {
    const node = working();
    node.network = (packet) => (packet.target.from === "new" ? ownDrops(packet) : "answered");
    node.check.set([checkOf("web"), checkOf("new")], node.now);
    expect(node.untilFailing()).toBeWithin(15_000, 18_000);
  });

  test("wants 5 s of passing, and twice as much after each relapse", () => {
    const node = working();
    const holds = Array.from({ length: 3 }, () => {
      node.network = ownDrops;
      node.untilFailing();
      node.run(5_000);
      node.network = () => "answered";
      return Math.floor(node.run(60_000, () => !node.state?.failure) / 5_000) * 5;
    });
    expect(holds).toEqual([5, 10, 20]);
  });

  test("clears a node whose failed Service is gone", () => {
    const node = working();
    node.network = ownDrops;
    node.untilFailing();
    node.check.set([], node.now);
    node.run(7_000);
    expect([node.state?.failure, node.check.nextDeadline()]).toEqual([undefined, Infinity]);
  });

  test("finds a node that stays broken when the application is back", () => {
    const node = working();
    node.network = () => undefined;
    node.run(30_000);
    node.network = ownDrops;
    expect(node.untilFailing()).toBeLessThan(3_000);
  });

  test.each<[string, Network]>([
    ["that answer", () => "answered"],
    ["that do not", () => undefined],
  ])("sends a few packets a second for any number of Services %s", (_, network) => {
    const node = working(Array.from({ length: 16 }, (_, index) => checkOf(`s${index}`)));
    node.network = network;
    node.run(60_000);
    node.packets = 0;
    node.run(100_000);
    expect(node.packets).toBeWithin(100, 310);
  });
});
