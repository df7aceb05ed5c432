import { expect, test } from "bun:test";
import { configOf } from "#core/cluster/testing/mod.ts";
import { resources } from "#k8s/mod.ts";
import { AddressRecordKeeper } from "./address_record.ts";
import { testContext } from "./testing/mod.ts";

async function start({ leads = true } = {}) {
  const { context, client, clock, cluster } = await testContext();
  const leadership = { leads, client };
  const keeper = new AddressRecordKeeper(context, leadership);
  cluster.configure(configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.99"] }));
  cluster.send({ type: "role", role: leads ? "leader" : "standby" });
  const metadata = { name: "metallb-addresses", namespace: "metallb-system" };
  return {
    ...{ client, clock, cluster, keeper, leadership },
    stored: () => client.all(resources.configMaps)[0]?.data["format-1"],
    async restore(text) {
      client.put(resources.configMaps, { metadata, data: { "format-1": text } });
      await clock.advance(0);
    },
    addressOf: (name) => cluster.state.allocations.decision(`default/${name}`)?.addresses.join(),
  };
}

test("many allocations become one write, and nothing is written at rest", async () => {
  const { client, clock, cluster, stored } = await start();
  await clock.advance(60_000);
  for (let n = 1; n <= 50; n++) cluster.service(`s${n}`);
  await clock.advance(60_000);
  expect(client.writes).toHaveLength(1);
  expect(stored()).toContain("192.0.2.50 default/s50 in-use\n");
});

test("a restored backup is merged with the addresses in use", async () => {
  const { clock, cluster, stored, restore, addressOf } = await start();
  cluster.service("early");
  await clock.advance(5_000);
  await restore("192.0.2.1 default/web in-use\n192.0.2.7 default/shop in-use\n");
  cluster.service("shop").service("web");
  expect(["early", "shop", "web"].map(addressOf)).toEqual(["192.0.2.1", "192.0.2.7", "192.0.2.2"]);
  await clock.advance(5_000);
  expect(stored()).toContain("192.0.2.1 default/early in-use");
});

test("a deleted line stays deleted, and a deleted record returns with the addresses in use", async () => {
  const { client, clock, cluster, stored, restore } = await start();
  cluster.service("web").service("old").service("older");
  for (const name of ["older", "old"]) cluster.send({ type: "service", service: `default/${name}` });
  await clock.advance(5_000);
  await restore(stored().replace(/.*older.*\n/, ""));
  await clock.advance(5_000);
  expect(stored().match(/default\S+/g)).toEqual(["default/old", "default/web"]);
  client.drop(resources.configMaps, "metallb-addresses", "metallb-system");
  await clock.advance(5_000);
  expect(stored()).toBe("192.0.2.1 default/web in-use\n");
});

test("a standby writes nothing, and uses the leader's record once it leads", async () => {
  const { client, clock, cluster, leadership, restore, addressOf } = await start({ leads: false });
  await restore("192.0.2.7 default/shop released 2027-01-09T12:00:00Z\n");
  await clock.advance(60_000);
  expect(client.writes).toEqual([]);
  leadership.leads = true;
  cluster.lead().service("shop");
  expect(addressOf("shop")).toBe("192.0.2.7");
});

test("a controller that stops writes what is still unwritten", async () => {
  const { cluster, keeper, stored } = await start();
  cluster.service("web");
  await keeper.flush();
  expect(stored()).toBe("192.0.2.1 default/web in-use\n");
});
