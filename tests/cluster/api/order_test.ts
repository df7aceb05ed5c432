/** A cluster that is built from Git: its objects arrive in any order, and the controller comes last. */
import { expect, test } from "bun:test";
import fc from "fast-check";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions, namespace, pool, startController } from "./support.ts";

const service = (name: string, annotations = {}, spec = {}): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, labels: { test: "order" }, annotations },
    spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
  });
const pinned = (address: string, more = {}) => ({ "metallb.io/loadBalancerIPs": address, ...more });
const key = (name: string) => ({ "metallb.io/allow-shared-ip": name });

/** The lowest addresses, which a Service without a request would take. */
const pins = {
  "pin-dns-tcp": "192.0.2.1",
  "pin-dns-udp": "192.0.2.1",
  "pin-field": "192.0.2.2",
  "pin-ingress": "192.0.2.3",
  "pin-kube-vip": "192.0.2.4",
  "pin-mail": "198.51.100.1",
  "pin-several": "198.51.100.2",
  "pin-vpn": "198.51.100.3",
};
const objects = [
  pool("lan", "192.0.2.1-192.0.2.13"),
  pool("public", "198.51.100.1-198.51.100.6"),
  JSON.stringify({
    apiVersion: "metallb.io/v1beta1",
    kind: "L2Advertisement",
    metadata: { name: "all", namespace },
  }),
  service("pin-dns-tcp", pinned(pins["pin-dns-tcp"], key("dns")), { ports: [{ port: 53 }] }),
  service("pin-dns-udp", pinned(pins["pin-dns-udp"], key("dns")), { ports: [{ port: 53, protocol: "UDP" }] }),
  service("pin-field", {}, { loadBalancerIP: pins["pin-field"] }),
  service("pin-ingress", pinned(pins["pin-ingress"])),
  service("pin-kube-vip", { "kube-vip.io/loadbalancerIPs": pins["pin-kube-vip"] }),
  service("pin-mail", pinned(pins["pin-mail"])),
  service("pin-several", pinned(pins["pin-several"], { "metallb.io/addresses": "2" })),
  service("pin-vpn", pinned(pins["pin-vpn"])),
  ...[80, 443].map((port) => service(`key-${port}`, key("web"), { ports: [{ port }] })),
  ...[1, 2].map((each) => service(`named-${each}`, { "metallb.io/address-pool": "public" })),
  ...[1, 2, 3, 4, 5, 6, 7, 8].map((each) => service(`any-${each}`)),
];
const lacking = ControlPlane.missing();

test.skipIf(lacking !== undefined)(
  `twenty Services in ten orders all get an address, and every pin is met${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    await using plane = await ControlPlane.start();
    await installDefinitions(plane);
    const served = async () => {
      const { items } = JSON.parse(await plane.kubectl("get", "services", "-l", "test=order", "-o=json"));
      const all = items.map(({ metadata, status }) => [metadata.name, status.loadBalancer.ingress?.[0]?.ip]);
      return all.length === 20 && all.every(([, address]) => address) && Object.fromEntries(all);
    };
    for (const order of fc.sample(fc.shuffledSubarray(objects, { minLength: objects.length }), 10)) {
      const manifests = order.join("\n");
      const names = order.map((each) => JSON.parse(each).metadata.name).join(" ");
      // Kubernetes records ages in seconds, so only a pause lets the order decide who is older.
      await plane.apply(order.slice(0, 12).join("\n"));
      await Bun.sleep(1_000);
      await plane.apply(order.slice(12).join("\n"));
      {
        await using _controller = await startController(plane);
        const addresses = await eventually(`all are served in the order ${names}`, served, 60_000);
        expect(addresses, names).toMatchObject(pins);
      }
      expect((await plane.tryKubectl(["delete", "--wait=false", "-f", "-"], manifests)).code).toBe(0);
    }
  },
  600_000,
);
