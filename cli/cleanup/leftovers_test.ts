import { expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { MemoryApi } from "#k8s/testing/mod.ts";
import { findLeftovers } from "./leftovers.ts";

test("the ConfigMap of safe mode is a leftover, because the next installation would start in safe mode", async () => {
  const [client, namespace] = [new MemoryApi(), "metallb-system"];
  for (const name of ["metallb-safe-mode", "other"])
    client.put(resources.configMaps, { metadata: { name, namespace } });
  const leftovers = await findLeftovers(client, namespace);
  expect(leftovers.map(({ object }) => object)).toEqual(["ConfigMap metallb-system/metallb-safe-mode"]);
});
