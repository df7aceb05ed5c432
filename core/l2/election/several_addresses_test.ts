import { expect, test } from "bun:test";
import fc from "fast-check";
import type { NodeFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { asks, view } from "#core/ipam/testing/mod.ts";
import { LoneAnnouncements } from "#core/speaker/testing/mod.ts";
import { momentOf } from "#core/time/testing/mod.ts";
import { ElectionGroup, Electorate, elect } from "./mod.ts";

const facts = { interfaces: [], isTruncated: true, stableSince: 0, flaps: 0, isAnswering: true };
const endpoints = [{ addresses: ["10.244.0.2"], canServe: true }];

/** Speakers with one Service. The returned function decides with some of them dead, and checks that all agree. */
function cluster(nodeCount: number, ingress: string[], policy: Record<string, string> = {}, hasFacts = true) {
  const { config } = parseConfig({
    ...none,
    pools,
    l2Advertisements: [annotated("L2Advertisement", policy, {})],
  });
  const addresses = `${ingress.filter((address) => !address.includes(":")).length}`;
  const service = view("web", { ingress, ...asks({ addresses, "ip-allocated-from-pool": "v4" }) });
  const speakers = Array.from({ length: nodeCount }, (_, index) => {
    const name = `node${index}`;
    const election = new LoneAnnouncements({ node: name, ignoreExcludeLabel: false });
    election.setConfig(config);
    election.setService("default/web", service);
    election.setEndpoints("default/web", endpoints);
    election.setIncumbent("default/web", "node0");
    return { name, election };
  });
  return (dead?: string) => {
    const nodes = speakers.map(
      ({ name }): NodeFacts => ({
        name,
        labels: {},
        networkUnavailable: false,
        hasSpeaker: name !== dead,
        ...(hasFacts && { facts }),
      }),
    );
    const entries = speakers.flatMap(({ name, election }) => {
      election.setNodes(nodes);
      election.decide(momentOf(1_000));
      return [...election.layer2()].map((entry) => ({ ...entry, name }));
    });
    const at = (rank: string) =>
      ingress.map((address) =>
        entries
          .filter((each) => each.address === address && each.rank === rank)
          .map(({ name }) => name)
          .join(),
      );
    const services = [{ view: service, pool: "v4", endpoints }];
    const members = { addresses: ingress, firstAddress: ingress[0] ?? "", services, incumbent: "node0" };
    const group = new ElectionGroup(members, config.l2Advertisements);
    const elections = elect(group, new Electorate({ nodes, ignoreExcludeLabel: false }), 1_000);
    const winnerOf = (address: string) =>
      elections.find((each) => each.addresses.includes(address))?.ranking[0]?.node;
    expect(at("first")).toEqual(ingress.map((address) => winnerOf(address) ?? "none"));
    return { announcers: at("first"), backups: at("second") };
  };
}

test("addresses are on different nodes, and a failure moves only those of the failed node, to their backups", () => {
  const hosts = fc.uniqueArray(fc.integer({ min: 1, max: 254 }), { minLength: 2, maxLength: 5 });
  const policies = fc.constantFrom<Record<string, string>>(
    {},
    { "metallb.io/failback": "never" },
    { "metallb.io/spread": "bounded" },
  );
  fc.assert(
    fc.property(fc.integer({ min: 2, max: 6 }), hosts, policies, fc.nat(), (nodes, hosts, policy, victim) => {
      const decide = cluster(
        nodes,
        hosts.map((host) => `10.0.0.${host}`),
        policy,
      );
      const dead = `node${victim % nodes}`;
      const [before, during, after] = [decide(), decide(dead), decide()];
      expect(new Set(before.announcers).size).toBe(Math.min(nodes, hosts.length));
      expect(new Set(during.announcers).size).toBe(Math.min(nodes - 1, hosts.length));
      expect(during.announcers).toEqual(
        before.announcers.map((node, at) => (node === dead ? (before.backups[at] ?? "") : node)),
      );
      expect(after).toEqual(before);
    }),
  );
});

test("beside MetalLB's speakers all addresses have the announcer of the first", () => {
  const [announcer = ""] = cluster(3, ["10.0.0.1"], {}, false)().announcers;
  expect(cluster(3, ["10.0.0.1", "10.0.0.2"], {}, false)().announcers).toEqual([announcer, announcer]);
});

test("the nth addresses of both families have one announcer, also in a former prefix", () => {
  const { announcers } = cluster(6, ["10.0.0.1", "10.0.0.2", "fd0b::1", "fd0b::2", "fd0a::1", "fd0a::2"])();
  const [one = "", other = ""] = announcers;
  expect(one).not.toBe(other);
  expect(announcers).toEqual([one, other, one, other, one, other]);
});
