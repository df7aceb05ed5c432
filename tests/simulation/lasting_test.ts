// @lane background
/** The promises of docs/promises.md, on virtual time. tests/lasting/README.md explains the rounds. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { mistakes } from "../lasting/mistakes.ts";
import { isAll } from "../run_all/runs.ts";
import { limitMs, simCommand } from "./sim_command.ts";

setDefaultTimeout(limitMs);
const { sim } = simCommand("lasting.ts");

async function expectPassed(flags: string): Promise<void> {
  const { output } = await sim(...flags.split(" "));
  expect(output).toMatch(/^[1-9]\d* played, 0 failed\n$/);
}

test("an address leaves a node whose second card has lost its VLAN", () =>
  expectPassed("--shape second-card --only no-vlan"));

test("an ingress and cluster IPs avoid the Pods of the only server when it loses power", () =>
  expectPassed("--shape one-server --only node-off"));

test("a stream that fills a link moves only the quiet addresses", () =>
  expectPassed("--shape flat --load load --seed 9"));

test("a node without power does no more harm than in safe mode", () =>
  expectPassed("--compare --shape two-nodes --seed 11"));

test("with the default settings, a lost gateway resets no connection of a client in the subnet", () =>
  expectPassed("--compare default --shape flat --seed 17"));

test("the report agrees with the client about a new Service with a wrong port", () =>
  expectPassed("--report new-wrong-port --shape two-nodes"));

test("a harmful remedy breaks rule 6", async () => {
  const { output } = await sim(..."--compare --shape two-nodes --seed 11 --harmful-remedy".split(" "));
  expect(output).toContain("✗ rule 6: cluster");
});

if (isAll)
  describe("the longer rounds", () => {
    test.each(["no-carrier", "cannot-receive", "no-gateway", "packet-loss"])(
      "an address leaves a node whose second card has the fault %s",
      (fault) => expectPassed(`--shape second-card --only ${fault}`),
    );

    test("an ingress and cluster IPs avoid the Pods of the server that led kube-controller-manager", () =>
      expectPassed("--shape three-servers --only node-off"));

    test("a node whose first card has no carrier gives way on its second", () =>
      expectPassed("--shape second-card --only no-carrier --seed 2"));

    test("an address that all nodes serve leaves a second card without a carrier in time", () =>
      expectPassed("--shape second-card --only no-carrier --seed 10"));

    test("no speaker stands in for a node whose first card has no carrier", () =>
      expectPassed("--shape second-card --only no-carrier --seed 89"));

    test("a node that receives nothing does not keep taking the clients away", () =>
      expectPassed("--shape flat edge-nodes --only cannot-receive"));

    test("a full node that the other rack reaches only through a relay never counts as dead", () =>
      expectPassed("--shape two-racks --only no-gateway --full-nodes --seed 142"));

    test.each(["gateway", "switch", "cables"])("nothing moves when all nodes lose their %s", (part) =>
      expectPassed(`--shape second-card --shared ${part}`),
    );

    test.each(["load", "load-and-fault", "load-and-drain", "load-and-update", "slow-links"])(
      "the rounds %s keep their rules in every shape",
      (name) => expectPassed(`--load ${name}`),
    );

    test("a flooded node stays in the ring after memberlist has lost it", () =>
      expectPassed("--shape flat two-nodes --load load --seed 6"));

    test("a flooded node that stops receiving does not take the load back", () =>
      expectPassed("--shape two-racks hypervisor --load --seed 12"));

    test("a flood that its node reports only after a path is blocked resets no connection", () =>
      expectPassed("--shape two-racks --load --seed 1005"));

    test("a fault in a subnet without a gateway is found before the old node gets the load back", () =>
      expectPassed("--shape edge-nodes --load --seed 44"));

    test("an isolated node does not take the load back from a node that loses its requests", () =>
      expectPassed("--shape second-card --load --seed 20"));

    test("the load stays on one of two nodes when facts or heartbeats are lost", async () => {
      for (const seed of [11, 23, 92]) await expectPassed(`--shape two-nodes --load --seed ${seed}`);
    });

    test.each(["two-nodes --seed 37", "edge-nodes --seed 214"])(
      "the network check leaves the clients some of a port's limited ARP rate: %s",
      (round) => expectPassed(`--compare --shape ${round}`),
    );

    test.each(["flat --seed 45", "second-card --seed 32"])(
      "a node behind a bridge that rewrites MACs keeps its addresses: %s",
      (round) => expectPassed(`--compare --shape ${round}`),
    );

    test.each([
      ["serve-from avoids a node that keeps going deaf", "flat --seed 122"],
      ["the facts of a flooded node reach the others", "flat --seed 40"],
      ["a flooded node trusts a speaker that restarts", "edge-nodes --seed 48"],
      ["a full link gets no address from a lossy node", "second-card --seed 211"],
      ["a card that cannot send loses its addresses although it receives traffic", "second-card --seed 506"],
      ["BFD ends the session of a node that loses nine of ten packets", "two-nodes --seed 4023"],
    ])("%s", (_, round) => expectPassed(`--compare --shape ${round}`));

    test.each([
      ["packet loss", "flat --seed 5"],
      ["a fault of 8 s", "second-card --seed 23"],
      ["a port that limits ARP", "flat --seed 4"],
      ["a deaf node that announces all addresses", "flat --seed 3039"],
      ["a lost gateway beside a flooded node", "two-nodes --seed 2013"],
      ["a node that cannot send again and again", "two-racks --seed 6"],
      ["a gateway that answers for one second in nine", "edge-nodes --seed 3036"],
      ["a deaf node that hears again just after it has lost the others", "two-nodes --seed 2037"],
      ["a flood that BFD notices", "two-nodes --seed 4023"],
      ["an isolated node whose second card cannot send", "second-card --seed 4030"],
      ["a dead node beside one whose gateway comes and goes", "edge-nodes --seed 4040"],
      ["an isolated node that takes its addresses back on its second card", "second-card --seed 7031"],
      ["a failover after which safe mode elects a node in the other rack", "two-racks --seed 7039"],
      ["a node that returns for one second in nine", "flat --seed 3036"],
    ])("with the default settings, %s does no more harm than in safe mode", (_, round) =>
      expectPassed(`--compare default --shape ${round}`),
    );

    test.each(Object.keys(mistakes))("the report agrees with the client about the mistake %s", (name) =>
      expectPassed(`--report ${name} --shape flat`),
    );

    test.each([
      ["a node that only the other rack cannot reach", "two-racks --seed 21"],
      ["a new Service beside a lossy node", "flat --seed 5"],
      ["a Service that is created again while the controller is cut off", "one-node --seed 19"],
      ["a BGP session that outlives its card's carrier", "one-node --seed 23"],
      ["a node that has lost only its heartbeats", "second-card --seed 101"],
      ["a speaker that restarts after it was stuck", "second-card --seed 321"],
      ["a router whose hold timer expires last", "two-nodes --seed 111"],
      ["a corrected port on a single node", "one-node --seed 111"],
      ["a new Service that inherits an address", "hypervisor --seed 4"],
      ["a new Service that only an isolated node could check", "two-nodes --seed 431"],
      ["a new Service that only a deaf node could check", "edge-nodes --seed 421"],
      ["a new Service whose address a returning node still announces", "two-racks --seed 405"],
      ["a lossy card in a subnet without a layer 2 pool", "second-card --seed 410"],
      ["one dead path of eight, which its requests miss", "hypervisor --seed 720"],
    ])("the report agrees with the client about %s", (_, round) => expectPassed(`--shape ${round} --report`));

    test("a reboot fails no request in any shape", () => expectPassed("--only reboot"));

    test("a healthy cluster of each shape has no warning and no move", () => expectPassed("--healthy 2"));

    test("a product without failover breaks rule 1", async () => {
      const { output } = await sim("--shape", "flat", "--only", "node-off", "--without-failover");
      expect(output).toContain("✗ rule 1: local");
    });
  });
