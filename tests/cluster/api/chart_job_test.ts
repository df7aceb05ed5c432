/** The chart's value `configuration`, by `helm template | kubectl apply`. The Job's command runs here, with the Job's account. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { ownerOf } from "#core/report/mod.ts";
import { tlsPolicy } from "#server/tls/mod.ts";
import { documents, runHelm } from "../../helm/mod.ts";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { type Finished, run } from "../../support/run.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { namespace, pool, root, runMetallb, startController } from "./support.ts";

const missing = ControlPlane.missing() ?? missingPrograms("helm4");

const render = (configuration: unknown): Promise<string> =>
  runHelm(
    "helm4",
    ["template", "edge", `${root}/k8s/chart`, "-n", namespace, "-f", "-"],
    JSON.stringify({ configuration }),
  );

describe.skipIf(missing !== undefined)(`the chart's Job${missing ? `: needs ${missing}` : ""}`, () => {
  let plane: ControlPlane;
  let controller: AsyncDisposable | undefined;
  const file = (name: string) => join(plane.layout.directory, name);
  const own = (...args: string[]) => plane.kubectl("-n", namespace, ...args);
  const get = async (name: string) => JSON.parse(await own("get", name, "-o=json"));
  const all = "ipaddresspools,l2advertisements,bgppeers,bfdprofiles";
  const specs = () => own("get", all, "-o=custom-columns=:kind,:metadata.name,:metadata.uid,:spec");

  beforeAll(async () => {
    plane = await ControlPlane.start();
    await plane.kubectl("create", "namespace", namespace);
  }, 180_000);
  afterAll(async () => {
    await controller?.[Symbol.asyncDispose]();
    await plane?.[Symbol.asyncDispose]();
  });

  const status = async () => (await runMetallb(plane, "status")).stdout.replaceAll(/\s+/g, " ");

  /** The objects other than hooks that differ from the chart's. For Argo CD, they make the Application OutOfSync. */
  async function outOfSync(configuration: unknown): Promise<string[]> {
    const objects = documents(await render(configuration)).filter(({ kind }) => kind !== "Job");
    const manifest = objects.map((object) => JSON.stringify(object)).join("\n");
    const { code, stdout, stderr } = await plane.tryKubectl(["diff", "-f", "-"], manifest);
    expect(code, stderr).toBeLessThan(2);
    return Array.from(stdout.matchAll(/^diff .*\/(.+)$/gm), ([, name]) => name);
  }

  async function install(configuration: unknown): Promise<Finished> {
    const manifest = await render(configuration);
    await plane.apply(manifest);
    const job = documents(manifest).find(({ kind }) => kind === "Job");
    const { serviceAccountName, containers } = job.spec.template.spec;
    const kubeconfig = parse(readFileSync(plane.kubeconfig, "utf8"));
    kubeconfig.users[0].user = { token: (await own("create", "token", serviceAccountName)).trim() };
    writeFileSync(file("job.kubeconfig"), JSON.stringify(kubeconfig));
    const [{ command, env }] = containers;
    const variables = {};
    for (const { name, value, valueFrom: { secretKeyRef } = {} } of env)
      variables[name] = value ?? atob((await get(`secret/${secretKeyRef.name}`)).data[secretKeyRef.key]);
    return run([...metallbCommand, ...command.slice(1)], {
      env: { ...variables, KUBECONFIG: file("job.kubeconfig"), LANG: "C" },
      timeoutMs: 120_000,
    });
  }

  async function expectInstalled(configuration: unknown): Promise<void> {
    expect(await install(configuration)).toMatchObject({ code: 0, stderr: "" });
  }

  /** The webhook for pools, on loopback, with the API server's own certificate. */
  async function startWithWebhook(): Promise<void> {
    for (const part of ["crt", "key"]) copyFileSync(file(`api.${part}`), file(`tls.${part}`));
    const free = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
    const { port } = free;
    free.stop();
    const url = `https://127.0.0.1:${port}/validate-metallb-io-v1beta1-ipaddresspool`;
    const { webhooks } = await get("validatingwebhookconfiguration/metallb-webhook-configuration");
    const clientConfig = { url, caBundle: readFileSync(file("ca.crt"), "base64") };
    const webhook = { ...webhooks.find(({ name }) => name.startsWith("ipaddresspool")), clientConfig };
    const type = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
    await plane.apply(JSON.stringify({ ...type, metadata: { name: "pools" }, webhooks: [webhook] }));
    const names = { serviceName: "", secretName: "", certificateDirectory: plane.layout.directory };
    controller = await startController(plane, {
      webhooks: { hostname: "127.0.0.1", port, policy: tlsPolicy(), ...names },
    });
    await eventually("the webhook refuses", async () => {
      const { code } = await plane.tryKubectl(["create", "--dry-run=server", "-f", "-"], pool("x", "banana"));
      return code !== 0;
    });
  }

  const range = "192.0.2.0/28";

  /** Creates the objects on an empty cluster, without a webhook. */
  async function createObjects(): Promise<void> {
    const router = { myASN: 4200000000, peerASN: 64501, peerAddress: "198.51.100.1", password: "$$(A)" };
    await expectInstalled({
      layer2Addresses: range,
      ipAddressPools: { "first-pool": { avoidBuggyIPs: true, labels: { zone: "a" } } },
      bgpPeers: { router: { ...router, bfdProfile: "fast" } },
      bfdProfiles: { fast: {} },
    });
    const first = await get("ipaddresspool/first-pool");
    expect(first).toMatchObject({ metadata: { labels: { zone: "a" } }, spec: { addresses: [range] } });
    const helmValues = ["configuration.layer2Addresses", "configuration.ipAddressPools.first-pool"];
    expect(ownerOf(first)).toEqual({ by: "Helm", name: "edge", helmValues });
    expect((await get("bgppeer/router")).spec).toMatchObject(router);
    expect((await get("l2advertisement/first-pool")).spec).toEqual({ ipAddressPools: ["first-pool"] });
  }

  /** A wrong value changes nothing, and each reason is named. */
  async function refuseWrongValues(): Promise<void> {
    await plane.apply(pool("mine", "203.0.113.0/28"));
    const before = await specs();
    const { code, stderr } = await install({
      ipAddressPools: {
        a: { addresses: ["10.9.0.9-10.9.0.1"] },
        b: { addresses: ["203.0.113.8/29"] },
        c: { addresses: ["10.0.0.0/24"], autoAsign: false },
      },
    });
    expect(stderr).toMatch(/10.9.0.9.*autoAsign/s);
    expect(stderr).toContain("overlaps");
    expect(code).toBe(1);
    const taken = await install({ ipAddressPools: { mine: { addresses: ["10.0.0.0/24"] } } });
    expect(taken.stderr).toContain("IPAddressPool mine exists");
    expect(await specs()).toBe(before);
  }

  /** `status` and a comparison with the chart show a value that is not applied, also when the Job is gone. */
  async function reportUnappliedValues(): Promise<void> {
    const wrong = { ipAddressPools: { c: { addresses: ["10.0.0.0/24"], autoAsign: false } } };
    await plane.apply(await render(wrong));
    expect(await status()).toContain("has not applied the Helm value configuration yet");
    expect((await install(wrong)).code).toBe(1);
    await own("delete", "jobs", "--all");
    expect(await status()).toMatch(/could not apply the Helm value configuration.*autoAsign/);
    expect(await outOfSync(wrong)).toEqual([`v1.ConfigMap.${namespace}.metallb-chart-status`]);

    const right = { layer2Addresses: range };
    await expectInstalled(right);
    expect(await status()).not.toContain("Helm value configuration");
    expect(await outOfSync(right)).toEqual([]);
  }

  /** An upgrade changes a pool in place, and deletes what the values no longer have. */
  async function changePool(): Promise<void> {
    const { uid } = (await get("ipaddresspool/first-pool")).metadata;
    await expectInstalled({ layer2Addresses: [range, "192.0.2.32/28"] });
    const { metadata, spec } = await get("ipaddresspool/first-pool");
    expect([metadata.uid, metadata.labels?.zone, spec.avoidBuggyIPs]).toEqual([uid, undefined, false]);
    expect(spec.addresses).toHaveLength(2);
    expect(await own("get", "bgppeers,bfdprofiles", "-o=name")).toBe("");
  }

  /** A range moves to another pool although the webhook refuses the first try; a new name is refused. */
  async function moveRange(): Promise<void> {
    await startWithWebhook();
    const before = await specs();
    const renamed = await install({ ipAddressPools: { lan: { addresses: [range] } } });
    expect(renamed.stderr).toMatch(/Nothing was changed.*overlaps/s);
    expect(await specs()).toBe(before);

    await plane.audit.intend(/patch ipaddresspools\/a: 422 .*overlaps/);
    await expectInstalled({
      layer2Addresses: range,
      ipAddressPools: { a: { addresses: ["192.0.2.32/28"] } },
    });
    expect((await get("ipaddresspool/a")).spec.addresses).toEqual(["192.0.2.32/28"]);
  }

  async function keepWhatIsUsed(): Promise<void> {
    const ipAddressPools = { a: { addresses: ["192.0.2.32/28"] } };
    const routed = {
      ipAddressPools,
      bgpAdvertisements: { all: {} },
      bgpPeers: { router: { myASN: 64500, peerASN: 64501, peerAddress: "198.51.100.1" } },
    };
    await expectInstalled(routed);
    const spec = { type: "LoadBalancer", loadBalancerIP: "192.0.2.40", ports: [{ port: 80 }] };
    await plane.apply(
      JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name: "web", namespace }, spec }),
    );
    await eventually(
      "it has its address",
      async () => (await get("service/web")).status.loadBalancer.ingress,
    );
    const before = await specs();
    for (const [change, loss] of [
      [{ ipAddressPools: {} }, "192.0.2.40"],
      [{ ipAddressPools: { a: { addresses: ["192.0.2.32/29"] } } }, "192.0.2.40"],
      [{ bgpAdvertisements: {} }, "its last"],
      [{ bgpPeers: {} }, "its last"],
    ])
      expect((await install({ ...routed, ...change })).stderr).toContain(`would lose ${loss}`);
    expect(await specs()).toBe(before);
    await expectInstalled({
      ipAddressPools: { a: { addresses: ["192.0.2.40/29"] } },
      l2Advertisements: { all: {} },
    });
  }

  /** Without the value there is no Job, and {} deletes the chart's objects but not a user's copy. */
  async function deleteObjects(): Promise<void> {
    expect(await render(undefined)).not.toContain("kind: Job");
    const copy = JSON.parse(pool("copy", "10.1.0.0/24"));
    copy.metadata.annotations = (await get("ipaddresspool/a")).metadata.annotations;
    await plane.apply(JSON.stringify(copy));
    await expectInstalled({ removeInUse: true });
    expect(await own("get", all, "-o=jsonpath={..metadata.name}")).toBe("copy mine");
  }

  test("creates, changes and deletes the objects, and changes nothing for a wrong value", async () => {
    await createObjects();
    await refuseWrongValues();
    await changePool();
    await reportUnappliedValues();
    await moveRange();
    await keepWhatIsUsed();
    await deleteObjects();
  }, 600_000);
});
