import { describe, expect, test } from "bun:test";
import { view } from "#core/ipam/testing/mod.ts";
import { electOne } from "#core/l2/election/testing/mod.ts";
import { nodeFacts } from "./nodes.ts";

const subnet = "192.168.1.0/24";
const addresses = Array.from({ length: 60 }, (_, at) => `192.168.1.${100 + at}`);
const advertisement = {
  name: "l2",
  pools: new Set(["p"]),
  nodeSelectors: [],
  serviceSelectors: [],
  interfaces: [],
  preferredNodeSelectors: [],
};

/** The facts of a speaker whose card has this state in the subnet. */
function speaker(network = {}, facts = {}) {
  return {
    interfaces: [{ name: "eth0", connected: [] }],
    ...{ stableSince: 0, flaps: 0, isAnswering: true, keepsConnections: true },
    ...{ failingAddresses: [], level: 1 },
    networks: [{ subnet, interface: "eth0", ...network }],
    ...facts,
  };
}

/** Elects every address among node1, node2 and so on. */
function elections(speakers: object[], drained?: string) {
  const views = speakers
    .map((_, at) => `node${at + 1}`)
    .map((name) => ({
      name,
      labels: {},
      annotations: name === drained ? { "metallb.io/drain": "true" } : {},
    }));
  const nodes = nodeFacts(views, (name) => ({
    hasSpeaker: true,
    facts: speakers[Number(name.slice(4)) - 1],
  }));
  return addresses.map((address) => {
    const service = {
      view: view("web", { ingress: [address] }),
      pool: "p",
      endpoints: [{ addresses: ["10.0.0.1"], nodeName: "node1", canServe: true }],
    };
    return electOne([service], address, [advertisement], { nodes, ignoreExcludeLabel: false }, {}, 0);
  });
}

const winners = (speakers: object[], drained?: string) =>
  elections(speakers, drained).map(({ winner }) => winner);
const healthy = speaker();
const lossy = speaker({ fault: "packet-loss" });
const home = winners([healthy, healthy, healthy]);
const whyNode1Lost = (speakers: object[], at: number) =>
  elections(speakers)[at].ranking.find(({ node }) => node === "node1").why.code;

describe("a full link", () => {
  const [busyAt, quietAt] = [home.indexOf("node1"), home.lastIndexOf("node1")];
  const full = speaker({ loadFault: "packet-loss" }, { busyAddresses: [addresses[busyAt]] });

  test("keeps the address that fills it, and loses the quiet ones", () => {
    const after = winners([full, healthy, healthy]);
    expect(addresses.filter((_, at) => after[at] === "node1")).toEqual([addresses[busyAt]]);
    expect(after.filter((node, at) => home[at] !== "node1" && node !== home[at])).toEqual([]);
    expect(whyNode1Lost([full, healthy, healthy], quietAt)).toBe("announce.overloaded");
  });

  test.each([
    ["the busy addresses are unknown", [speaker({ loadFault: "packet-loss" }), healthy, healthy]],
    ["a move would break connections", [full, healthy, speaker({}, { cutsConnections: true })]],
    ["a speaker of 0.8.0 runs", [full, healthy, speaker({}, { level: 0 })]],
  ])("loses no address if %s", (_, speakers) => {
    expect(winners(speakers)).toEqual(home);
  });

  test("neither gets addresses from a node with flap damping, nor sends it any", () => {
    const damped = speaker({}, { flaps: 3 });
    expect(new Set(winners([healthy, damped]))).toEqual(new Set(["node1"]));
    const after = winners([speaker({ loadFault: "packet-loss" }, { busyAddresses: [] }), damped]);
    expect(after).toEqual(winners([healthy, healthy]));
  });

  test("does not send its quiet addresses to a drained node", () => {
    expect(new Set(winners([full, healthy], "node2"))).toEqual(new Set(["node1"]));
  });
});

describe("a fault that follows its addresses", () => {
  const [address] = addresses.filter((_, at) => home[at] === "node1");
  const kinds = [
    ["network", subnet, { fault: "packet-loss" }, {}],
    ["node-check", undefined, {}, { failsCheck: true }],
    ["address-check", address, {}, { failingAddresses: [address] }],
  ];

  test.each(kinds)("moves them only once: %s", (kind, scope, network, facts) => {
    const moved = winners([speaker(network, facts), healthy, healthy]);
    const next = moved[addresses.indexOf(address)];
    const following = speaker(network, { ...facts, takeovers: [{ from: "node1", kind, scope }] });
    const speakers = ["node1", "node2", "node3"].map((name) => (name === next ? following : healthy));
    expect(next).not.toBe("node1");
    expect(winners(speakers)).toEqual(moved);
    expect(whyNode1Lost(speakers, addresses.indexOf(address))).toBe("announce.fault-followed");
    expect(winners(speakers, next)[addresses.indexOf(address)]).toBe("node1");
  });

  test("keeps them on a node that loses requests, before its verdict", () => {
    const takeovers = [{ from: "node1", kind: "network", scope: subnet }];
    expect(winners([healthy, speaker({ link: "lossy" }, { takeovers })])).not.toContain("node1");
    expect(winners([healthy, speaker({ link: "works" }, { takeovers })])).toContain("node1");
  });

  test("keeps them if the loss also fails the delivery check of an address", () => {
    const takeovers = [{ from: "node1", kind: "network", scope: subnet }];
    const failing = (link: string) => speaker({ link }, { takeovers, failingAddresses: addresses });
    expect(winners([healthy, failing("lossy"), healthy])).toEqual(winners([lossy, healthy, healthy]));
    expect(winners([healthy, failing("works"), healthy])).not.toContain("node2");
  });

  test("does not excuse a node without a carrier", () => {
    const takeovers = [{ from: "node1", kind: "network", scope: subnet }];
    expect(winners([healthy, speaker({ fault: "no-carrier" }, { takeovers }), healthy])).not.toContain(
      "node2",
    );
  });
});

describe("the share of excluded nodes", () => {
  const announcing = (speakers: object[]) => [...new Set(winners(speakers))].sort();

  test("is at most half for packet loss", () => {
    expect(announcing([lossy, healthy])).toEqual(["node2"]);
    expect(announcing([lossy, lossy, healthy])).toEqual(["node2", "node3"]);
    expect(announcing([lossy, lossy, lossy, healthy])).toEqual(["node3", "node4"]);
  });

  test("leaves a further node with a full link its own addresses, and gives it no others", () => {
    const full = speaker({ loadFault: "packet-loss" }, { busyAddresses: [] });
    expect(winners([lossy, full, healthy])).toEqual(home.map((node) => (node === "node1" ? "node3" : node)));
    expect(winners([lossy, full])).toEqual(winners([healthy, healthy]));
  });

  test("does not move an address again when its new node loses packets too", () => {
    const failing = speaker({ fault: "packet-loss" }, { failingAddresses: addresses });
    for (const next of [lossy, failing])
      expect(winners([lossy, next, healthy])).toEqual(winners([lossy, healthy, healthy]));
  });

  test("leaves a full link the busy address that it has taken over", () => {
    const at = winners([lossy, healthy, healthy]).findIndex(
      (node, at) => node === "node2" && home[at] === "node1",
    );
    const full = speaker({ loadFault: "packet-loss" }, { busyAddresses: [addresses[at]] });
    expect(winners([lossy, full, healthy])[at]).toBe("node2");
  });

  test("has no limit for nodes that are cut off", () => {
    expect(
      announcing([speaker({ fault: "no-carrier" }), speaker({ fault: "unreachable" }), healthy]),
    ).toEqual(["node3"]);
  });
});
