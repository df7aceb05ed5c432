import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connectKubernetes, resources } from "#k8s/mod.ts";
import { tlsPolicy } from "#server/tls/mod.ts";
import { runSpeaker } from "#speaker/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions, logLevel, namespace, pool, startController } from "./support.ts";

const missing = ControlPlane.missing();
setDefaultTimeout(180_000);

describe.skipIf(missing !== undefined)(`pools that conflict${missing ? `: needs ${missing}` : ""}`, () => {
  let plane: ControlPlane;
  let speaker: Awaited<ReturnType<typeof runSpeaker>>;
  let webhookPort: number;
  const own = (...args: string[]) => plane.kubectl("-n", namespace, ...args);

  beforeAll(async () => {
    plane = await ControlPlane.start();
    await installDefinitions(plane);
    await plane.apply(JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "node1" } }));
    await installWebhook();
    speaker = await runSpeaker({
      ...{ kubeconfig: plane.kubeconfig, namespace, logLevel, version: "test", nodeName: "node1" },
      ...{ podName: "speaker", host: "127.0.0.1", port: undefined, recordOnly: true },
      ...{ memberlistAddress: "127.0.0.1", memberlistPort: 0, isMemberlistDisabled: true },
      ...{ loadBalancerClass: "", ignoreExcludeLabel: false },
    });
  });
  afterEach(async () => {
    await own("delete", "ipaddresspools", "--all");
    await speakerRejects();
  });
  afterAll(async () => {
    await speaker?.stop();
    await plane?.[Symbol.asyncDispose]();
  });

  /** As in the manifests, but on loopback, with the API server's own certificate. */
  async function installWebhook(): Promise<void> {
    const file = (name: string) => join(plane.layout.directory, name);
    for (const part of ["crt", "key"]) copyFileSync(file(`api.${part}`), file(`tls.${part}`));
    using free = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
    webhookPort = free.port;
    const url = `https://127.0.0.1:${webhookPort}/validate-metallb-io-v1beta1-ipaddresspool`;
    const rule = { apiGroups: ["metallb.io"], apiVersions: ["v1beta1"], resources: ["ipaddresspools"] };
    const webhook = {
      ...{ name: "pools.metallb.io", admissionReviewVersions: ["v1"], sideEffects: "None" },
      ...{ failurePolicy: "Ignore", rules: [{ ...rule, operations: ["CREATE", "UPDATE"] }] },
      clientConfig: { url, caBundle: readFileSync(file("ca.crt"), "base64") },
    };
    const type = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
    await plane.apply(JSON.stringify({ ...type, metadata: { name: "pools" }, webhooks: [webhook] }));
  }

  function startWithWebhook(): Promise<AsyncDisposable> {
    const webhooks = {
      hostname: "127.0.0.1",
      port: webhookPort,
      serviceName: "",
      secretName: "",
      policy: tlsPolicy(),
    };
    return startController(plane, {
      webhooks: { ...webhooks, certificateDirectory: plane.layout.directory },
    });
  }

  function speakerRejects(...names: string[]): Promise<boolean> {
    return eventually(`the speaker rejects [${names}]`, async () => {
      const { status } = JSON.parse(await own("get", "configurationstate", "speaker-node1", "-o=json"));
      const text: string = status.errorSummary ?? "";
      expect(Array.from(text.matchAll(/(?:^|error: )IPAddressPool "(\w+)":/gm), ([, name]) => name)).toEqual(
        names,
      );
      return true;
    });
  }

  function controllerMarks(...names: string[]): Promise<boolean> {
    const path = String.raw`{.items[?(@.metadata.annotations.metallb\.io/rejected-change)].metadata.name}`;
    return eventually(`the controller marks [${names}]`, async () => {
      expect(await own("get", "ipaddresspools", `-o=jsonpath=${path}`)).toBe(names.join(" "));
      return true;
    });
  }

  const nextSecond = () => Bun.sleep(1_000 - (Date.now() % 1_000));

  test("the speaker follows a controller that finds two pools of the same second", async () => {
    const { client } = await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" });
    await eventually("b and a are created within one second", async () => {
      await own("delete", "ipaddresspools", "--all");
      await speakerRejects();
      await nextSecond();
      for (const name of ["b", "a"]) {
        await client.create(resources.ipAddressPools, JSON.parse(pool(name, "192.0.2.0/28")));
        // The speaker judges what arrives together as one change.
        await Bun.sleep(300);
      }
      const times = await own("get", "ipaddresspools", "-o=jsonpath={..creationTimestamp} {..time}");
      return new Set(times.split(" ")).size === 1;
    });
    await speakerRejects("a");

    await using _controller = await startWithWebhook();
    await controllerMarks("b");
    await speakerRejects("b");
    expect(plane.apply(pool("c", "192.0.2.0/28"))).rejects.toThrow("overlaps");

    await plane.apply(pool("a", "192.0.2.16/28"));
    await controllerMarks();
    await speakerRejects();
  });

  test("a new controller rejects the edit that made the conflict, though that pool is the older one", async () => {
    await plane.apply(pool("a", "192.0.2.0/28"));
    await plane.apply(pool("b", "192.0.2.16/28"));
    await nextSecond();
    await plane.apply(pool("a", "192.0.2.0/27"));
    await speakerRejects("a");

    await using _controller = await startWithWebhook();
    await controllerMarks("a");
    await speakerRejects("a");
  });
});
