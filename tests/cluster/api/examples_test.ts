import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { join } from "node:path";
import { lint, parseConfig } from "#core/config/mod.ts";
import {
  type ConfigObject,
  configObject,
  connectKubernetes,
  type KubeClient,
  type ResourceType,
  resources,
  secretFacts,
} from "#k8s/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions, namespace, root, startController } from "./support.ts";

const folder = join(root, "docs/examples/configuration");
const files = [...new Bun.Glob("*.yaml").scanSync({ cwd: folder })].sort();
const lacking = ControlPlane.missing();

describe.skipIf(lacking !== undefined)(
  `docs/examples/configuration${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let plane: ControlPlane;
    let client: KubeClient;
    let controller: AsyncDisposable;
    /** What kubectl printed when it first applied each file. */
    const outputs = new Map<string, string[]>();
    const apply = async (file: string) =>
      (await plane.kubectl("apply", "-f", join(folder, file))).trim().split("\n");

    beforeAll(async () => {
      plane = await ControlPlane.start();
      await installDefinitions(plane);
      ({ client } = await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" }));
      controller = await startController(plane);
      for (const file of files) outputs.set(file, await apply(file));
    }, 180_000);

    afterAll(async () => {
      await controller?.[Symbol.asyncDispose]();
      await plane?.[Symbol.asyncDispose]();
    });

    const objects = async (resource: ResourceType): Promise<ConfigObject[]> =>
      (await client.list(resource, { namespace })).items.map(configObject);

    test.each(files)(
      "kubectl apply -f %s creates the documented objects, and applying again changes nothing",
      async (file) => {
        const text = await Bun.file(join(folder, file)).text();
        const output = outputs.get(file);
        expect(output).toHaveLength(text.split(/^---$/m).length);
        expect(output.filter((line) => !line.endsWith(" created"))).toEqual([]);
        const again = await apply(file);
        expect(again.filter((line) => !line.endsWith(" unchanged"))).toEqual([]);
      },
    );

    test("the stored examples are in force without an issue, and every name and selector matches something", async () => {
      const secrets = (await client.list(resources.secrets, { namespace })).items.map(secretFacts);
      const { config, issues } = parseConfig({
        pools: await objects(resources.ipAddressPools),
        l2Advertisements: await objects(resources.l2Advertisements),
        bgpAdvertisements: await objects(resources.bgpAdvertisements),
        peers: await objects(resources.bgpPeers),
        bfdProfiles: await objects(resources.bfdProfiles),
        communities: await objects(resources.communities),
        secrets,
      });
      expect(issues).toEqual([]);
      expect(lint(config)).toEqual([]);
      expect(config.peers.find(({ name }) => name === "far-away")?.password).toBe("an-example-only");
    });

    // No example has this version, because it lacks graceful restart.
    test("a BGPPeer of v1beta1 is still served", async () => {
      const nodeSelectors = [{ matchLabels: { "kubernetes.io/hostname": "node-a" } }];
      const timers = { holdTime: "90s", keepaliveTime: "30s" };
      const spec = {
        myASN: 64500,
        peerASN: 64505,
        peerAddress: "10.0.3.1",
        peerPort: 179,
        ...timers,
        nodeSelectors,
      };
      const metadata = { name: "older-version", namespace };
      await plane.apply(
        JSON.stringify({ apiVersion: "metallb.io/v1beta1", kind: "BGPPeer", metadata, spec }),
      );
      const peers = (await objects(resources.bgpPeers)).filter(
        (peer) => peer.metadata.name === metadata.name,
      );
      const others = {
        pools: [],
        l2Advertisements: [],
        bgpAdvertisements: [],
        bfdProfiles: [],
        communities: [],
        secrets: [],
      };
      const { config, issues } = parseConfig({ ...others, peers });
      expect(issues).toEqual([]);
      expect(config.peers).toMatchObject([{ holdTimeMs: 90_000 }]);
    });

    test("the Services of the examples have the addresses that they request", async () => {
      const addresses = async () => {
        const { items } = await client.list(resources.services, { namespace: "default" });
        return Object.fromEntries(
          items.map(({ metadata, status }) => {
            const { loadBalancer } = (status ?? {}) as { loadBalancer?: { ingress?: { ip: string }[] } };
            return [metadata.name, (loadBalancer?.ingress ?? []).map(({ ip }) => ip).join(" ")];
          }),
        );
      };
      const assigned = await eventually("every Service but one has an address", async () => {
        const found = await addresses();
        return (
          Object.entries(found).filter(([name, ip]) => ip === "" && name !== "kubernetes").length === 1 &&
          found
        );
      });
      expect(assigned).toMatchObject({
        "this-pool": "203.0.113.4",
        "this-address": "192.168.10.42",
        "this-address-by-field": "192.168.10.43",
        "older-annotation": "192.168.10.44",
        "dns-tcp": "192.168.10.53",
        "dns-udp": "192.168.10.53",
        "both-families": "192.168.13.0 fd00:10:13::",
        "both-these-addresses": "192.168.13.99 fd00:10:14::99",
        "other-class": "",
      });
      expect(assigned["any-address"]).not.toBe(assigned["local-traffic"]);
    });

    test("kubectl get shows MetalLB's columns, and a pool's usage after them", async () => {
      const columns = async (kind: string) =>
        (await plane.kubectl("get", kind, "-n", namespace)).split("\n")[0]?.split(/ {2,}/) ?? [];
      await eventually(
        "the controller has judged the examples",
        async () =>
          (await client.get(resources.configurationStates, "controller", namespace)).status?.result ===
          "Valid",
      );
      expect(await columns("ipaddresspools")).toEqual([
        "NAME",
        "AUTO ASSIGN",
        "AVOID BUGGY IPS",
        "ADDRESSES",
        "ASSIGNED IPV4",
        "AVAILABLE IPV4",
        "ASSIGNED IPV6",
      ]);
      expect(await columns("bgppeers")).toEqual(["NAME", "ADDRESS", "ASN", "BFD PROFILE", "MULTI HOPS"]);
      expect(await columns("configurationstates")).toEqual(["NAME", "RESULT", "ERRORSUMMARY", "AGE"]);
      expect(
        await plane.kubectl("get", "configurationstate/controller", "-n", namespace, "--no-headers"),
      ).toMatch(/^controller +Valid /);
    });

    test.each([
      ["ipaddresspool.spec.addresses", "<[]string>"],
      ["ipaddresspool.spec.serviceAllocation.priority", "<integer>"],
      ["l2advertisement.spec.preferredNodeSelectors.weight", "<integer>"],
      ["bgpadvertisement.spec.aggregationLength", "<integer>"],
      ["bgppeer.spec.passwordSecret", "<Object>"],
      ["bgppeer.spec.dynamicASN", "<string>"],
      ["bfdprofile.spec.detectMultiplier", "<integer>"],
      ["community.spec.communities.value", "<string>"],
      ["configurationstate.status.conditions.reason", "<string>"],
    ])("kubectl explain %s shows type and description", async (path, type) => {
      const text = await eventually("the schema is published", () => plane.kubectl("explain", path));
      expect(text).toMatch(/^GROUP: +metallb\.io$/m);
      expect(text.replace(/\s+/g, " ")).toContain(`FIELD: ${path.split(".").at(-1)} ${type}`);
      expect(text.split("DESCRIPTION:")[1]?.trim().length ?? 0).toBeGreaterThan(15);
    });
  },
);
