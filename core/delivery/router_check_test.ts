import { expect, test } from "bun:test";
import { RouterCheck } from "./router_check.ts";

const toNode = {
  address: "192.0.2.2",
  port: 7946,
  from: "eth0",
  macs: ["02:00:00:00:00:fe"],
  isRouter: true,
};
const asker = {
  node: "node2",
  target: { address: "203.0.113.1", port: 80, from: "eth0", macs: ["02:00:00:00:00:01"] },
};
const passing = (address = "203.0.113.1") => ({
  port: 80,
  check: { service: "default/web", address, askers: [asker], routers: [{ key: "tor", peer: "tor", toNode }] },
});

/** Returns the number of SYNs. `lost` says which get no reply. */
function play(check, lost, { from = 0, forMs = 20_000, services = [passing()] } = {}) {
  let syns = 0;
  for (let now = from; now < from + forMs; now += 1_250) {
    for (const { by, tries, record } of check.begin(services, now)) {
      const name = by ? "direct" : tries.target.address;
      record({ sent: tries.syns, answered: 0, refused: 0, elsewhere: lost.includes(name) ? 0 : 1 });
      syns += tries.syns;
    }
    check.end(now);
  }
  return syns;
}

test("a router that forwards to a node, but not to a Service that answers, is reported until it does", () => {
  const check = new RouterCheck();
  play(check, ["203.0.113.1"]);
  expect(check.notForwarded).toEqual([{ peer: "tor", service: "default/web", address: "203.0.113.1" }]);
  play(check, [], { from: 20_000, forMs: 5_000 });
  expect(check.notForwarded).toEqual([]);
});

test.each([
  ["the router does not route within the LAN", ["203.0.113.1", "192.0.2.2"], [passing()]],
  ["the Service has stopped answering", ["203.0.113.1", "direct"], [passing()]],
  ["another address of the pool is forwarded", ["203.0.113.1"], [passing(), passing("203.0.113.2")]],
])("nothing is reported if %s", (_, lost, services) => {
  const check = new RouterCheck();
  play(check, lost, { forMs: 200_000, services });
  expect(check.notForwarded).toEqual([]);
});

test("a router that forwards is checked once a minute", () => {
  expect(play(new RouterCheck(), [], { forMs: 180_000 })).toBe(3 * 9);
});

test("the report ends with the pool's last Service", () => {
  const check = new RouterCheck();
  play(check, ["203.0.113.1"]);
  check.begin([], 20_000);
  expect(check.notForwarded).toEqual([]);
});
