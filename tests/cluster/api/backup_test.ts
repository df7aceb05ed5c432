/** The commands of docs/backup.md, from one real API server to another. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { documented } from "../harness/docs.ts";
import { dualStackService, listOf, metallb } from "../harness/objects.ts";
import { checkoutShell } from "./shell.ts";
import { installDefinitions, namespace, startController } from "./support.ts";

const missing = missingPrograms("etcd", "kube-apiserver");
setDefaultTimeout(300_000);

function service(name, annotations = {}, port = 80) {
  const spec = { type: "LoadBalancer", ports: [{ port }] };
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace: "default", annotations }, spec };
}

const shared = { "metallb.io/allow-shared-ip": "key" };
const services = [
  service("first"),
  service("http", shared),
  service("https", shared, 443),
  service("several", { "metallb.io/addresses": "2" }),
  ...["both", "both-too"].map((name) =>
    dualStackService(name, { "metallb.io/address-pool": "named" }, "Cluster", {}),
  ),
  service("last"),
];
const lan = metallb("IPAddressPool", "lan", { addresses: ["192.168.1.240-192.168.1.250"] });
const withoutPassword = [
  lan,
  metallb("IPAddressPool", "named", {
    addresses: ["192.168.1.200/29", "fd00:1::200/125"],
    autoAssign: false,
  }),
  metallb("L2Advertisement", "all", {}),
];
const withPassword = [
  ...withoutPassword,
  {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "password", namespace },
    type: "kubernetes.io/basic-auth",
    stringData: { password: "example" },
  },
  metallb("BGPPeer", "router", {
    myASN: 1,
    peerASN: 2,
    peerAddress: "192.0.2.1",
    passwordSecret: { name: "password" },
  }),
];

function addresses(plane) {
  return eventually("every Service has an address", async () => {
    const columns = "-o=custom-columns=:.metadata.name,:.status.loadBalancer.ingress[*].ip";
    const table = await plane.kubectl("get", "services", "--field-selector=spec.type=LoadBalancer", columns);
    return !table.includes("<none>") && table;
  });
}

describe.skipIf(missing !== undefined)(`docs/backup.md${missing ? `: needs ${missing}` : ""}`, () => {
  test.each([
    ["before the installation", withPassword],
    ["beside a running controller", withoutPassword],
  ])(
    "Services get their addresses in a second cluster, if these are restored %s",
    async (when, configuration) => {
      const directory = temporaryDirectory("backup");
      const follow = (plane, heading) =>
        checkoutShell(plane)(`cd ${directory}\n${documented("docs/backup.md", heading)}`);
      let before: string;
      {
        await using old = await ControlPlane.start();
        await installDefinitions(old);
        await using _ = await startController(old);
        await old.apply(listOf([...configuration, ...services]));
        before = await addresses(old);
        await eventually("the record is complete", async () =>
          (await old.kubectl("get", "configmap", "-n", namespace, "metallb-addresses", "-o=yaml")).includes(
            "/last",
          ),
        );
        await follow(old, "Back up");
      }

      await using plane = await ControlPlane.start();
      const isEarly = when === "before the installation";
      if (isEarly) await follow(plane, "1. Restore the addresses");
      await installDefinitions(plane);
      await using _ = await startController(plane);
      await plane.apply(listOf([services.at(-1)]));
      if (!isEarly) await follow(plane, "1. Restore the addresses");
      await follow(plane, "2. Restore the configuration");
      await eventually("the Services that are missing are listed", async () => {
        const listed = await follow(plane, "Verify");
        return listed.includes("default/first") && !listed.includes("default/last");
      });
      await plane.apply(listOf(services.toReversed()));
      expect(await addresses(plane)).toBe(before);
      await eventually(
        "all is restored",
        async () => (await follow(plane, "Verify")) === "Every Service has its address.\n",
      );
      expect(await plane.kubectl("get", "metallb,secrets", "-n", namespace, "-o=name")).toContain(
        configuration.at(-1).metadata.name,
      );
    },
  );
});
