/** `metallb check` and a real API server agree on Services and Secrets, and no command prints a user's line break. */

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { checkManifests } from "#cli/check/check_manifests.ts";
import { metallbCommand } from "../../program.ts";
import { run } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions, namespace, pool } from "./support.ts";

const service = (spec: string, metadata = "name: shop") =>
  `{ apiVersion: v1, kind: Service, metadata: { ${metadata} }, spec: { type: LoadBalancer, ${spec} } }`;
const secret = (rest: string) =>
  `{ apiVersion: v1, kind: Secret, metadata: { name: key, namespace: ${namespace} }, type: kubernetes.io/basic-auth, ${rest} }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: tor, namespace: ${namespace} }
spec: { myASN: 1, peerASN: 2, peerAddress: 192.0.2.1, passwordSecret: { name: key } }`;
const port = "ports: [{ port: 80 }]";
const lacking = ControlPlane.missing();

describe.skipIf(lacking !== undefined)(`the command line${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  beforeAll(async () => {
    plane = await ControlPlane.start();
    await installDefinitions(plane);
  }, 180_000);
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test.each([
    [undefined, service(port)],
    [undefined, service("ports: [{ port: 80, targetPort: http, nodePort: null }], loadBalancerClass: null")],
    [undefined, service(port, "name: shop, creationTimestamp: null, annotations: null")],
    [undefined, service("ports: [{ name: a, port: 53 }, { name: b, port: 53, protocol: UDP }]")],
    ["spec.ports[0].port", service('ports: [{ port: "80" }]')],
    ["spec.ports[0].port", service("ports: [{ port: 80000 }]")],
    ["spec.ports[0].targetPort", service('ports: [{ port: 80, targetPort: "8080" }]')],
    ["spec.ports[0].protocol", service("ports: [{ port: 80, protocol: tcp }]")],
    ["spec.ports[0].name", service("ports: [{ port: 80 }, { port: 443 }]")],
    ["spec.externalTrafficPolicy", service(`${port}, externalTrafficPolicy: local`)],
    ["spec.loadbalancerIP", service(`${port}, loadbalancerIP: 192.0.2.1`)],
    ["spec.loadBalancerSourceRanges[0]", service(`${port}, loadBalancerSourceRanges: [192.0.2.1]`)],
    ["spec.selector.version", service(`${port}, selector: { version: 1 }`)],
    [
      'metadata.annotations["metallb.io/address-pool"]',
      service(port, "name: a, annotations: { metallb.io/address-pool: 1 }"),
    ],
    ["metadata.name", service(port, "name: shop.example")],
    [undefined, secret("stringData: { password: secret }")],
    [undefined, secret("data: { password: c2VjcmV0 }")],
    ["stringData.password", secret("stringData: { password: 4711 }")],
    ["data.password", secret("data: { password: not-base64! }")],
  ])("check and the cluster refuse %p in %s", async (path, manifest) => {
    const text = `---\n${manifest}`;
    const { lines } = checkManifests([{ file: "f.yaml", text }]);
    expect(lines.find(({ severity }) => severity === "error")?.path).toBe(path);
    expect(JSON.stringify(lines)).not.toMatch(/4711|not-base64/);
    const { code, stderr } = await plane.tryKubectl(["apply", "--dry-run=server", "-f", "-"], text);
    expect(code, stderr).toBe(path === undefined ? 0 : 1);
  });

  test("a user's text starts no line and sends no control character", async () => {
    const text = "x\nFORGED \u001b[2J\u009b\u202e\r";
    const annotations = { "metallb.io/address-pool": text, "metallb.io/allow-shared-ip": text };
    const metadata = `name: shop, annotations: ${JSON.stringify(annotations)}`;
    const manifests = [pool("bad", text), pool("good", "192.0.2.0/28"), service(port, metadata)].map(
      (one) => `---\n${one.replaceAll("\u009b", "\\u009b")}\n`,
    );
    onTestFinished(() => plane.kubectl("delete", "service", "shop", "--ignore-not-found"));
    for (const manifest of manifests) await plane.apply(manifest);
    // Without a sign of a controller, `status` says only that nothing is installed.
    await plane.apply(
      JSON.stringify({
        apiVersion: "metallb.io/v1beta1",
        kind: "ConfigurationState",
        metadata: { name: "controller", namespace },
      }),
    );
    const old = JSON.stringify({
      "address-pools": [{ name: text, protocol: text, addresses: [text], [text]: 1 }],
    });
    for (const [command, input] of [
      [["status"]],
      [["status", "--json"]],
      [["explain", "shop"]],
      [["explain", text]],
      [["check", "upgrade"]],
      [["check", "-"], manifests.join("")],
      [["check", "--json", "-"], manifests.join("")],
      [["convert", "-"], old],
      [["convert", text]],
      [["status", "--kubeconfig", text]],
    ]) {
      const { stdout, stderr } = await run([...metallbCommand, ...command], {
        env: plane.env,
        input,
      });
      const output = stdout + stderr;
      expect(output, `${command}`).toContain("FORGED");
      expect(output, `${command}`).not.toMatch(/^FORGED|(?!\n)[\p{Cc}\u202e]/mu);
    }
  });
});
