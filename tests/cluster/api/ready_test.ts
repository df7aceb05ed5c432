/** The condition `Ready`, as kubectl and GitOps tools read it from a real API server. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { runController } from "#controller/mod.ts";
import { connectKubernetes } from "#k8s/mod.ts";
import { tlsPolicy } from "#server/tls/mod.ts";
import { firstStoringRelease, missingHistory } from "../../released/release.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { ControlPlane, freePorts } from "../harness/control_plane.ts";
import { addressOf, createService, namespace, pool, root } from "./support.ts";

const missing = ControlPlane.missing() ?? missingHistory();
const manifest = "k8s/manifests/rendered/metallb-native.yaml";
const kinds = "ipaddresspools,l2advertisements,bgpadvertisements,bgppeers,bfdprofiles,communities";
setDefaultTimeout(180_000);

function object(kind: string, name: string, spec: object): string {
  return JSON.stringify({ apiVersion: "metallb.io/v1beta1", kind, metadata: { name, namespace }, spec });
}

describe.skipIf(missing !== undefined)(`the condition Ready${missing ? `: needs ${missing}` : ""}`, () => {
  let plane: ControlPlane;
  let controller: Awaited<ReturnType<typeof runController>> | undefined;
  let webhookPort: number;
  /** The controller's writes of a status of the configuration, with the answer's code. */
  const writes: string[] = [];
  const own = (...args: string[]) => plane.kubectl("-n", namespace, ...args);
  const file = (name: string) => join(plane.layout.directory, name);
  const wait = (condition: string, ...what: string[]) =>
    own("wait", `--for=condition=${condition}`, "--timeout=60s", ...what);
  const statusOf = async (name: string) => JSON.parse(await own("get", name, "-o=json")).status;

  /** The definitions and rights of a manifest; BGPPeers are converted on loopback. */
  async function install(
    text: string,
    wanted = /^(CustomResourceDefinition|Namespace|ServiceAccount|.*Role.*)$/,
  ) {
    const objects = parseAllDocuments(text)
      .map((document) => document.toJS())
      .filter(({ kind }) => wanted.test(kind));
    const clientConfig = {
      url: `https://127.0.0.1:${webhookPort}/convert`,
      caBundle: readFileSync(file("ca.crt"), "base64"),
    };
    for (const { spec } of objects)
      if (spec?.conversion?.webhook) spec.conversion.webhook.clientConfig = clientConfig;
    await plane.apply(objects.map((each) => JSON.stringify(each)).join("\n"));
    await plane.kubectl("wait", "--for=condition=Established", "customresourcedefinitions", "--all");
  }

  /** With the rights of its ServiceAccount. */
  async function restart(): Promise<void> {
    await controller?.stop();
    writes.length = 0;
    const kubeconfig = JSON.parse(readFileSync(plane.kubeconfig, "utf8"));
    kubeconfig.users[0].user.token = (await own("create", "token", "controller")).trim();
    writeFileSync(file("controller"), JSON.stringify(kubeconfig));
    const observe = (verb: string, resource: string, code: string): void => {
      const [kind = "", subresource] = resource.split("/");
      if (verb === "PATCH" && subresource && kinds.includes(kind)) writes.push(`${kind} ${code}`);
    };
    const webhooks = {
      hostname: "127.0.0.1",
      port: webhookPort,
      serviceName: "",
      secretName: "",
      policy: tlsPolicy(),
    };
    controller = await runController(
      {
        ...{
          kubeconfig: file("controller"),
          namespace,
          logLevel: "warn",
          version: "test",
          loadBalancerClass: "",
        },
        ...{ hostname: "127.0.0.1", port: undefined },
        webhooks: { ...webhooks, certificateDirectory: plane.layout.directory },
      },
      { connect: (options) => connectKubernetes({ ...options, observe }) },
    );
  }

  /** The controller works, and has had its turn to write statuses. */
  async function serve(name: string): Promise<void> {
    const before = (await statusOf("ipaddresspool/lan"))?.assignedIPv4 ?? 0;
    await createService(plane, name);
    await eventually("it has an address", async () => (await addressOf(plane, name)) !== "", 60_000, 300);
    await own("wait", `--for=jsonpath={.status.assignedIPv4}=${before + 1}`, "ipaddresspool/lan");
  }

  beforeAll(async () => {
    plane = await ControlPlane.start();
    webhookPort = freePorts().api;
    for (const part of ["crt", "key"]) copyFileSync(file(`api.${part}`), file(`tls.${part}`));
  });
  afterAll(async () => {
    await controller?.stop();
    await plane?.[Symbol.asyncDispose]();
  });

  /** With the definitions and rights of an earlier release the controller works, and warns only that it cannot watch its ConfigMaps. */
  async function startOnEarlierRelease(): Promise<void> {
    await plane.audit.intend(
      /^controller (patch .*|get configmaps\/metallb-(history|incidents)|list configmaps\/metallb-(safe-mode|addresses)): 403 /,
    );
    await install(
      await must([
        "git",
        "-c",
        `safe.directory=${root}`,
        "-C",
        root,
        "show",
        `${firstStoringRelease}:${manifest}`,
      ]),
    );
    // docs/upgrading.md asks admins who keep their own roles for this right.
    await own(
      "create",
      "role",
      "cert",
      "--verb=list,watch",
      "--resource=secrets",
      "--resource-name=metallb-webhook-cert",
    );
    await own("create", "rolebinding", "cert", "--role=cert", `--serviceaccount=${namespace}:controller`);
    // The first list of a new kind fills the server's cache, and the controller warns if it has to wait for that.
    await own("get", kinds);
    using log = spyOn(process.stdout, "write");
    await restart();
    const objects = [
      pool("lan", "192.0.2.0/28"),
      object("L2Advertisement", "all", {}),
      object("BGPAdvertisement", "all", {}),
      object("BFDProfile", "fast", {}),
      object("Community", "names", { communities: [{ name: "far", value: "65000:1" }] }),
      object("BGPPeer", "tor", { myASN: 64500, peerASN: 64501, peerAddress: "192.0.2.254" }),
    ];
    await eventually("the conversion is served", () => plane.apply(objects.join("\n")), 60_000, 500);
    await serve("first");
    await wait("Ready", "ipaddresspool/lan");
    // Four attempts make a refusal final, and a fifth one checks it.
    await eventually(
      "it has given up",
      () => writes.filter((each) => each === "bgppeers 403").length >= 5,
      60_000,
    );
    await serve("second");
    const warnings = log.mock.calls.map(String);
    expect(warnings.filter((line) => !/metallb-(safe-mode|addresses)/.test(line))).toEqual([]);
    expect(warnings.join()).toContain("right.safe-mode");
    expect(warnings.join()).toContain("right.address-record");
  }

  /** With today's rights and the old definitions, which drop the condition, it is written once. */
  async function upgradeRights(): Promise<void> {
    await install(readFileSync(join(root, manifest), "utf8"), /Role/);
    await restart();
    // From here on no refusal is intended.
    await plane.audit.check();
    await serve("third");
    await serve("fourth");
    expect(writes.filter((each) => !each.startsWith("ipaddresspools")).sort()).toEqual(
      ["bfdprofiles", "bgpadvertisements", "bgppeers", "communities", "l2advertisements"].map(
        (kind) => `${kind} 200`,
      ),
    );
  }

  /** With today's definitions every kind becomes Ready, in both versions of BGPPeer. */
  async function upgradeDefinitions(): Promise<void> {
    await install(readFileSync(join(root, manifest), "utf8"));
    await restart();
    await wait("Ready", kinds, "--all");
    const [old, current] = ["v1beta1", "v1beta2"].map((version) => `bgppeers.${version}.metallb.io/tor`);
    const status = await statusOf(current);
    expect(status).toMatchObject({
      observedGeneration: 1,
      conditions: [{ reason: "Accepted", observedGeneration: 1 }],
    });
    expect(await statusOf(old)).toEqual(status);
    await own("label", old, "written=as-v1beta1");
    expect(await statusOf(current)).toEqual(status);
  }

  /** A new controller writes no condition again. */
  async function restartWithoutWrites(): Promise<void> {
    await restart();
    await serve("fifth");
    expect(writes.filter((each) => !each.startsWith("ipaddresspools"))).toEqual([]);
  }

  /** A rejected object or change is not Ready and says why, until it is corrected. */
  async function rejectAndCorrect(): Promise<void> {
    const peer = { myASN: 64500, peerASN: 64501, peerAddress: "192.0.2.254", bfdProfile: "slow" };
    await plane.apply([pool("second", "192.0.2.8/29"), object("BGPPeer", "tor", peer)].join("\n"));
    await wait("Ready=False", "ipaddresspool/second", "bgppeer/tor");
    expect((await statusOf("ipaddresspool/second")).conditions).toMatchObject([
      { type: "Ready", reason: "Rejected", message: expect.stringContaining("lan"), observedGeneration: 1 },
    ]);
    expect(await statusOf("bgppeer/tor")).toMatchObject({
      observedGeneration: 2,
      conditions: [
        { message: expect.stringMatching(/"slow".*last accepted version stays/), observedGeneration: 2 },
      ],
    });
    await plane.apply([pool("second", "192.0.2.16/29"), object("BFDProfile", "slow", {})].join("\n"));
    await wait("Ready", kinds, "--all");
    expect((await statusOf("ipaddresspool/second")).observedGeneration).toBe(2);
  }

  /** Flux takes an object to be ready unless its observedGeneration exists and differs from its generation. */
  async function waitWithoutController(): Promise<void> {
    await controller?.stop();
    controller = undefined;
    const peer = { myASN: 64500, peerASN: 64501, peerAddress: "192.0.2.253" };
    const objects = [
      pool("unseen", "192.0.2.64/29"),
      object("BGPPeer", "unseen", peer).replace("v1beta1", "v1beta2"),
      ...["L2Advertisement", "BGPAdvertisement", "BFDProfile", "Community"].map((kind) =>
        object(kind, "unseen", {}),
      ),
    ];
    await plane.apply(objects.join("\n"));
    const observed = () =>
      own(
        "get",
        kinds,
        "--field-selector=metadata.name=unseen",
        "-o=jsonpath={.items[*].status.observedGeneration}",
      );
    expect(await observed()).toBe("-1 -1 -1 -1 -1 -1");
    await restart();
    await wait("Ready", kinds, "--all");
    expect(await observed()).toBe("1 1 1 1 1 1");
  }

  test("follows an upgrade of rights and definitions, a restart, a rejection and its correction", async () => {
    await startOnEarlierRelease();
    await upgradeRights();
    await upgradeDefinitions();
    await restartWithoutWrites();
    await rejectAndCorrect();
    await waitWithoutController();
  }, 600_000);
});
