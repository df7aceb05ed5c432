import { expect, test } from "bun:test";
import type { EndpointView } from "#core/ipam/mod.ts";
import { EndpointIndex } from "./endpoint_index.ts";
import type { InformerHandler } from "./informer.ts";
import { countedSliceView, type EndpointSliceView } from "./views/mod.ts";

const endpoint = (address: string): EndpointView => ({
  addresses: [address],
  nodeName: "node1",
  canServe: true,
});

test("EndpointIndex reports existing slices before its constructor returns", () => {
  const slices: EndpointSliceView[] = ["10.0.0.1", "10.0.0.2"].map((address, index) => ({
    namespace: "shop",
    name: `web-${index}`,
    service: "shop/web",
    endpoints: [endpoint(address)],
  }));
  const synced = {
    subscribe(handler: InformerHandler<EndpointSliceView>) {
      for (const slice of slices) handler.changed(slice, undefined, slice.name);
      return () => {};
    },
  };
  const reported = new Map<string, string[]>();
  const index = new EndpointIndex(synced, (service, endpoints) =>
    reported.set(
      service,
      endpoints.flatMap(({ addresses }) => addresses),
    ),
  );
  expect(reported.get("shop/web")).toEqual(["10.0.0.1", "10.0.0.2"]);
  expect(index.of("shop/web")).toHaveLength(2);
});

test("servingAddresses().size counts each Pod that can serve once, although only one endpoint is kept for a node", () => {
  const pod = (address: string, ready = true) => ({
    addresses: [address],
    nodeName: "node1",
    conditions: { ready },
  });
  const labels = { "kubernetes.io/service-name": "web" };
  const slices = [
    [pod("10.0.0.1"), pod("10.0.0.2"), pod("10.0.0.3")],
    [pod("10.0.0.3")],
    [pod("10.0.0.4", false)],
  ].map((endpoints, index) =>
    countedSliceView({ metadata: { namespace: "shop", name: `web-${index}`, labels }, endpoints }),
  );
  const subscribe = (handler: InformerHandler<EndpointSliceView>): void => {
    for (const slice of slices) handler.changed(slice, undefined, slice.name);
  };
  const index = new EndpointIndex({ subscribe }, () => {});
  expect(slices.map(({ endpoints }) => endpoints.length)).toEqual([1, 1, 1]);
  expect([index.servingAddresses("shop/web").size, index.servingAddresses("shop/other").size]).toEqual([
    3, 0,
  ]);
});
