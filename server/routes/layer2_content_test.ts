import { describe, expect, test } from "bun:test";
import { page, seen } from "#tests/console/client.ts";
import { makeWorld, smallSize } from "#tests/console/world/mod.ts";

describe("transient states of layer 2", () => {
  const middle = () => makeWorld({ nodes: 6, pools: 1, poolSize: 40, services: 30, peers: 1 });
  const row = async (index: number) => {
    const world = middle();
    const { address } = world.layer2.filter((one) => one.leaders.length === 1)[index] ?? { address: "" };
    const { html } = await page(`/layer2?search=${address}`, {}, world);
    return { html, text: seen(html) };
  };

  test("shows an address in use by another host with both MACs and the time", async () => {
    const { html, text } = await row(1);
    expect(html).toContain('data-state="conflict"');
    expect(text).toContain("Conflict: another host 00:11:32:a4:5b:6c on eth0, for 4 min");
    expect(text).toContain("announces the address on eth0 with MAC 02:42:c0:a8:01:");
  });

  test("an address that is still probed is not called announced", async () => {
    const { html, text } = await row(2);
    expect(text).toContain("Checking for conflicts");
    expect(html).not.toContain('data-tone="good"><i aria-hidden="true"></i><a href="/speakers/');
  });

  test("a handover is no conflict, and names the next node", async () => {
    const { html, text } = await row(3);
    expect(html).toContain('data-state="led"');
    expect(text).toMatch(/Handover to node\d/);
  });

  test("shows the backup, and the numbers of requests and responses", async () => {
    const { text } = await row(0);
    expect(text).toMatch(/1,204 node\d \+4/);
    expect(text).toContain("1,204 / 1,204");
  });
});

describe("speakers", () => {
  const large = () => makeWorld({ nodes: 70, pools: 1, poolSize: 40, services: 30, peers: 1 });

  test("a blocked ring port is a warning with its consequences", async () => {
    const text = seen((await page("/speakers", {}, large())).html);
    expect(text).toContain(
      "1 node receives heartbeats from few or no other speakers on UDP port 7947. Only memberlist detects its failure, so a failover takes 6–14 s instead of 0.6 s.",
    );
    expect(text).toContain("have no effect. 1 live speaker does not support them");
    expect(seen((await page("/speakers")).html)).toContain(
      "Failover without a delay: The nodes forward packets to each other",
    );
  });

  test("a speaker's page has its watchers, the failures it found, and the command to drain it", async () => {
    const text = seen((await page("/speakers/node3", {}, large())).html);
    expect(text).toContain("Watched by node1 , node2 , node4");
    expect(text).toContain("node2 604 ms node4, node5");
    expect(text).toContain("kubectl annotate node node3 metallb.io/drain=true");
    expect(text).toContain("Failed node2");
    expect(text).toContain("19 more");
    const drained = seen((await page("/speakers/node4", {}, large())).html);
    expect(drained).toContain("kubectl annotate node node4 metallb.io/drain-");
  });

  test("a speaker that does not exist is reported as missing", async () => {
    const { html, status } = await page("/speakers/elsewhere");
    expect(status).toBe(404);
    expect(seen(html)).toContain("There is no speaker on node elsewhere.");
  });
});

test("a node with a network fault does not count as working", async () => {
  const world = makeWorld(smallSize);
  expect(seen((await page("/", {}, world)).html)).toContain("3 of 3 nodes work");
  const params = { node: "node1", interface: "eth1", subnet: "192.0.2.0/24" };
  const networkFault = { why: { code: "network.no-carrier", params } };
  Object.assign(world.speakers[0], { condition: "faulty", networkFault });
  expect(seen((await page("/", {}, world)).html)).toContain("2 of 3 nodes work 1 with a network fault");
  expect(seen((await page("/speakers", {}, world)).html)).toContain("Network fault");
});

test("nodes that the controller cannot read count neither as working nor as failed", async () => {
  const world = makeWorld(smallSize);
  Object.assign(world.speakers[0], { condition: "unknown", answers: false });
  expect(seen((await page("/", {}, world)).html)).toContain("2 of 2 nodes work 1 unknown");
  for (const speaker of world.speakers) Object.assign(speaker, { condition: "unknown", answers: false });
  expect(seen((await page("/", {}, world)).html)).toContain("The nodes' state is unknown 3 unknown");
});
