/** The value `configuration` with real Helm and a real API server. The controller runs here, with the chart's account and webhooks. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { ownerOf } from "#core/report/mod.ts";
import { tlsPolicy } from "#server/tls/mod.ts";
import { helms, runHelm } from "../../helm/mod.ts";
import { missingHistory, previousRelease } from "../../released/release.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { addressOf, createService, namespace, pool, root, runMetallb, startController } from "./support.ts";

const missing = ControlPlane.missing() ?? missingPrograms(...helms) ?? missingHistory();
setDefaultTimeout(300_000);

const range = "192.0.2.0/28";
const router = { myASN: 4200000000, peerASN: 64501, peerAddress: "198.51.100.1", password: "$$(A)" };

class Installation extends AsyncDisposableStack {
  constructor(
    readonly plane: ControlPlane,
    readonly program: (typeof helms)[number],
  ) {
    super();
  }

  own = (...args: string[]) => this.plane.kubectl("-n", namespace, ...args);
  get = async (name: string) => JSON.parse(await this.own("get", name, "-o=json"));
  file = (name: string) => join(this.plane.layout.directory, name);
  helm = (args: string[], input?: string) =>
    runHelm(
      this.program,
      [...args, "--no-hooks", "-n", namespace, "--kubeconfig", this.plane.kubeconfig],
      input,
    );
  upgrade = (configuration: unknown, chart = `${root}/k8s/chart`) =>
    this.helm(
      ["upgrade", "--install", "--create-namespace", "edge", chart, "-f", "-"],
      JSON.stringify({ configuration }),
    );
  status = async () => (await runMetallb(this.plane, "status")).stdout.replaceAll(/\s+/g, " ");
  untilStatus = (text: string) =>
    eventually(`status says ${text}`, async () => (await this.status()).includes(text), 30_000, 500);

  /** The names of all objects, and the ranges of the pools. */
  untilObjects(expected: string): Promise<unknown> {
    const template = "-o=jsonpath={range .items[*]}{.metadata.name} {.spec.addresses[*]} {end}";
    return eventually(
      `the objects are ${expected}`,
      async () => {
        const listed = await this.own(
          "get",
          "ipaddresspools,l2advertisements,bgpadvertisements,bgppeers,bfdprofiles",
          template,
        );
        expect(listed.trim().replaceAll(/ +/g, " ")).toBe(expected);
        return true;
      },
      30_000,
      250,
    );
  }

  /** No Pod runs, so a copy of the chart's webhooks calls the loopback, where the controller has the API server's own certificate. */
  async startController(): Promise<void> {
    const { plane, file } = this;
    const kubeconfig = parse(readFileSync(plane.kubeconfig, "utf8"));
    kubeconfig.users[0].user = {
      token: (await this.own("create", "token", "edge-metallb-controller")).trim(),
    };
    writeFileSync(file("controller.kubeconfig"), JSON.stringify(kubeconfig));
    for (const part of ["crt", "key"]) copyFileSync(file(`api.${part}`), file(`tls.${part}`));
    const free = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
    const { port } = free;
    free.stop();
    const names = { serviceName: "", secretName: "", certificateDirectory: plane.layout.directory };
    this.use(
      await startController(plane, {
        kubeconfig: file("controller.kubeconfig"),
        appliesHelmValues: true,
        leaderElection: { leaseMs: 15_000, otherReplicas: 0 },
        webhooks: { hostname: "127.0.0.1", port, policy: tlsPolicy(), ...names },
      }),
    );
    const { apiVersion, kind, webhooks } = await this.get(
      "validatingwebhookconfiguration/metallb-webhook-configuration",
    );
    for (const webhook of webhooks) {
      const url = `https://127.0.0.1:${port}${webhook.clientConfig.service.path}`;
      webhook.clientConfig = { url, caBundle: readFileSync(file("ca.crt"), "base64") };
    }
    await plane.apply(JSON.stringify({ apiVersion, kind, metadata: { name: "loopback" }, webhooks }));
    await eventually("the webhook refuses", async () => {
      const { code } = await plane.tryKubectl(["create", "--dry-run=server", "-f", "-"], pool("x", "banana"));
      return code !== 0;
    });
  }
}

describe.skipIf(missing !== undefined)(
  `the Helm value configuration${missing ? `: needs ${missing}` : ""}`,
  () => {
    test("is refused as a whole if it is wrong, and otherwise creates, changes and deletes its objects", async () => {
      await using plane = await ControlPlane.start();
      await using edge = new Installation(plane, "helm4");
      await edge.upgrade({
        layer2Addresses: range,
        ipAddressPools: { c: { addresses: ["10.0.0.0/24"], autoAsign: false } },
      });
      await edge.startController();
      await edge.untilStatus("autoAsign");
      await edge.untilObjects("");

      await edge.upgrade({
        layer2Addresses: range,
        ipAddressPools: { "first-pool": { avoidBuggyIPs: true, labels: { zone: "a" } } },
        bgpPeers: { router: { ...router, bfdProfile: "fast" } },
        bfdProfiles: { fast: {} },
      });
      await edge.untilObjects(`first-pool ${range} first-pool router fast`);
      const first = await edge.get("ipaddresspool/first-pool");
      const helmValues = ["configuration.layer2Addresses", "configuration.ipAddressPools.first-pool"];
      expect(ownerOf(first)).toEqual({ by: "Helm", name: "edge", helmValues });
      const peer = await edge.get("bgppeer/router");
      expect(peer.spec).toMatchObject(router);
      expect(JSON.stringify(peer.metadata)).not.toContain(router.password);

      await plane.apply(pool("mine", "203.0.113.0/28"));
      await expect(
        edge.upgrade({
          ipAddressPools: { a: { addresses: ["10.9.0.9-10.9.0.1"] }, b: { addresses: ["203.0.113.8/29"] } },
        }),
      ).rejects.toThrow(/IPAddressPool a: .*10.9.0.9.*IPAddressPool b: .*overlaps/s);
      await expect(
        edge.upgrade({ ipAddressPools: { mine: { addresses: ["10.0.0.0/24"] } } }),
      ).rejects.toThrow("IPAddressPool mine exists");

      await edge.upgrade({ layer2Addresses: [range, "192.0.2.32/28"] });
      await edge.untilObjects(`first-pool ${range} 192.0.2.32/28 mine 203.0.113.0/28 first-pool`);
      const { metadata, spec } = await edge.get("ipaddresspool/first-pool");
      expect([metadata.uid, metadata.labels?.zone, spec.avoidBuggyIPs]).toEqual([
        first.metadata.uid,
        undefined,
        false,
      ]);

      const copy = JSON.parse(pool("copy", "10.1.0.0/24"));
      copy.metadata.annotations = metadata.annotations;
      await plane.apply(JSON.stringify(copy));
      await edge.upgrade({});
      await edge.untilObjects("copy 10.1.0.0/24 mine 203.0.113.0/28");
    });

    test("takes nothing from a Service, whether the values change or somebody edits their objects", async () => {
      await using plane = await ControlPlane.start();
      await using edge = new Installation(plane, "helm3");
      const spare = { addresses: ["10.0.0.0/28"] };
      const routed = {
        ipAddressPools: { a: { addresses: [range] }, spare },
        bgpAdvertisements: { all: {} },
        bgpPeers: { router },
      };
      await edge.upgrade(routed);
      await edge.startController();
      await edge.untilObjects(`a ${range} spare 10.0.0.0/28 all router`);
      await createService(plane, "web");
      await eventually(
        "the Service has an address",
        async () => (await addressOf(plane, "web")) === "192.0.2.0",
      );
      for (const [change, loss] of [
        [{ ipAddressPools: { spare } }, "would lose 192.0.2.0"],
        [{ ipAddressPools: { a: { addresses: ["192.0.2.8/29"] } } }, "would lose 192.0.2.0"],
        [{ bgpAdvertisements: {} }, "would no longer be announced"],
        [{ bgpPeers: {} }, "would no longer be announced"],
      ] as const)
        await expect(edge.upgrade({ ...routed, ...change })).rejects.toThrow(`Service default/web ${loss}`);

      // The ranges move in a circle, and then one pool gets another name.
      await edge.upgrade({ ...routed, ipAddressPools: { a: spare, spare: { addresses: [range] } } });
      await edge.untilObjects(`a 10.0.0.0/28 spare ${range} all router`);
      // One pool takes the ranges of two others, while a further pool has free addresses.
      const other = { addresses: ["10.7.0.0/28"] };
      await edge.upgrade({
        ...routed,
        ipAddressPools: { other, both: { addresses: [range, ...spare.addresses] } },
      });
      await edge.untilObjects(`both ${range} 10.0.0.0/28 other 10.7.0.0/28 all router`);
      const renamed = { ...routed, ipAddressPools: { a: spare, lan: { addresses: [range] } } };
      await edge.upgrade(renamed);
      const asDeclared = `a 10.0.0.0/28 lan ${range} all router`;
      await edge.untilObjects(asDeclared);
      await edge.own("delete", "ipaddresspool/lan", "bgpadvertisement/all");
      await edge.untilObjects(asDeclared);
      expect(await addressOf(plane, "web")).toBe("192.0.2.0");
      expect(await plane.kubectl("get", "events", "-o=jsonpath={..reason}")).not.toContain("ClearAssignment");

      const patch = (spec: object) =>
        plane.tryKubectl([
          "-n",
          namespace,
          "patch",
          "ipaddresspool/lan",
          "--type=merge",
          "-p",
          JSON.stringify({ spec }),
        ]);
      const edit = { addresses: [range, "192.0.2.64/32"], autoAssign: false };
      expect((await patch(edit)).stderr).toMatch(
        /^Warning: spec.addresses: the Helm value configuration.ipAddressPools.lan sets[^\n]*\n$/,
      );
      await edge.untilObjects(asDeclared);
      expect((await edge.get("ipaddresspool/lan")).spec.autoAssign).toBe(false);

      await createService(plane, "pinned");
      await plane.kubectl("annotate", "service/pinned", "metallb.io/loadBalancerIPs=192.0.2.64");
      await patch(edit);
      await edge.untilStatus("Service default/pinned would lose 192.0.2.64");
      await edge.upgrade({ ...renamed, bgpPeers: {}, removeInUse: true });
      await edge.untilObjects(`a 10.0.0.0/28 lan ${range} 192.0.2.64/32 all`);
    });

    test.each(helms)("%s adopts the objects of the last release, and rolls back to it", async (program) => {
      await using plane = await ControlPlane.start();
      await using edge = new Installation(plane, program);
      await must([
        "git",
        "-c",
        `safe.directory=${root}`,
        "-C",
        root,
        "archive",
        "-o",
        edge.file("earlier.tar"),
        `${previousRelease}:k8s`,
        "chart",
      ]);
      await must(["tar", "-xf", edge.file("earlier.tar"), "-C", plane.layout.directory]);
      await edge.upgrade(
        { layer2Addresses: range, ipAddressPools: { "first-pool": { avoidBuggyIPs: true } } },
        edge.file("chart"),
      );
      // The Job of that release applies each object of its Secret in this way.
      const { data } = await edge.get("secret/edge-metallb-configuration");
      for (const object of JSON.parse(atob(data.METALLB_OBJECTS))) {
        object.metadata.annotations["chart.metallb.io/name"] = object.metadata.name;
        const apply = ["-n", namespace, "apply", "--server-side", "--field-manager=metallb-chart", "-f", "-"];
        expect((await plane.tryKubectl(apply, JSON.stringify(object))).code).toBe(0);
      }
      const { uid } = (await edge.get("ipaddresspool/first-pool")).metadata;

      await edge.upgrade({ layer2Addresses: "192.0.2.0/27" });
      await edge.startController();
      await edge.untilObjects("first-pool 192.0.2.0/27 first-pool");
      expect(await edge.get("ipaddresspool/first-pool")).toMatchObject({
        metadata: { uid },
        spec: { avoidBuggyIPs: false },
      });

      await plane.audit.intend(/: 403 /);
      await edge.helm(["rollback", "edge", "1"]);
      expect(await edge.own("get", "secrets", "-o=name")).not.toContain("metallb-values");
      await edge.untilObjects("first-pool 192.0.2.0/27 first-pool");
    });
  },
);
