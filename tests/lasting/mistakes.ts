/** The mistakes that users make with one Service, its pool or its workload. Each returns the function that corrects it. */
import { addressesIn, type Shape } from "../network/shapes.ts";
import { configObject } from "../simulation/objects.ts";
import type { Site } from "./site.ts";
import { lanAddresses, serviceObject, type WatchedService } from "./workload.ts";

type Correction = () => Promise<unknown>;
type Mistake = (site: Site, service: WatchedService, shape: Shape) => Promise<Correction>;

const wrongSelector = { selector: { app: "wbe" } };
const wrongPort = { ports: [{ name: "http", port: 80, targetPort: 8080 }] };

function edited(spec: object): Mistake {
  return async ({ user }, service) => {
    const right = serviceObject(service);
    await user.patch(right, { spec });
    return () => user.patch(right, { spec: { selector: right.spec.selector, ports: right.spec.ports } });
  };
}

async function replace({ user }: Site, object: object): Promise<void> {
  await user.remove(object);
  await user.create(object);
}

/** The Service is deleted, and created again with the mistake. */
function created(spec: object): Mistake {
  return async (site, service) => {
    const right = serviceObject(service);
    await replace(site, { ...right, spec: { ...right.spec, ...spec } });
    // The class of a Service cannot be changed.
    if ("loadBalancerClass" in spec) return () => replace(site, right);
    return () => site.user.patch(right, { spec: { selector: right.spec.selector, ports: right.spec.ports } });
  };
}

const fullPool: Mistake = async (site, service, { poolSubnet }) => {
  const address = addressesIn(poolSubnet, 251)[service.address.includes(":") ? "ipv6" : "ipv4"];
  const pool = configObject("IPAddressPool", "tiny", {
    addresses: [`${address}-${address}`],
    autoAssign: false,
  });
  const holder = serviceObject({ ...service, name: "holder", address });
  const right = serviceObject(service);
  const annotations = { "metallb.io/address-pool": "tiny" };
  await site.user.create(pool);
  await site.user.create(holder);
  await replace(site, { ...right, metadata: { ...right.metadata, annotations } });
  return async () => {
    await site.user.patch(right, {
      metadata: { annotations: { ...right.metadata.annotations, "metallb.io/address-pool": null } },
    });
    await site.user.remove(holder);
    await site.user.remove(pool);
  };
};

/** The end of the range has a typing error, which harms no address that is in use. */
const wrongRange: Mistake = async ({ user }, _, shape) => {
  const pool = configObject("IPAddressPool", "lan", {});
  const [ipv4, ipv6] = lanAddresses(shape);
  await user.patch(pool, { spec: { addresses: [ipv4.replace(/-.*/, "-192.168.111.250"), ipv6] } });
  return () => user.patch(pool, { spec: { addresses: [ipv4, ipv6] } });
};

export const mistakes = {
  "wrong-selector": edited(wrongSelector),
  "wrong-port": edited(wrongPort),
  "wrong-range": wrongRange,
  "new-wrong-selector": created(wrongSelector),
  "new-wrong-port": created(wrongPort),
  "new-wrong-class": created({ loadBalancerClass: "nil" }),
  "new-full-pool": fullPool,
  "scaled-to-zero": ({ user }) => user.stopWorkload("scale"),
  "workload-deleted": ({ user }) => user.stopWorkload("delete"),
} satisfies Record<string, Mistake>;
export type MistakeName = keyof typeof mistakes;
