/**
 * A GitOps tool (Argo CD, Flux, kubectl in a pipeline) and the controller write the same objects, each only
 * its own fields, so neither reverts the other.
 */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { parseAllDocuments, stringify } from "yaml";
import { tlsPolicy } from "#server/tls/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { root, startController } from "./support.ts";

const file = `${root}/k8s/manifests/rendered/metallb-native.yaml`;
const lacking = ControlPlane.missing();
const sides = [
  { side: "client", flags: [] },
  { side: "server", flags: ["--server-side", "--field-manager=gitops"] },
];

describe.skipIf(lacking !== undefined).each(sides)(
  `manifests applied on the $side side${lacking ? ` (needs ${lacking})` : ""}`,
  ({ flags }) => {
    let plane: ControlPlane;
    let controller: AsyncDisposable;

    async function apply(manifest: string): Promise<void> {
      const { code, stderr } = await plane.tryKubectl(["apply", ...flags, "-f", "-"], manifest);
      expect([code, stderr.replace(/^Warning: .*\n/gm, "")]).toEqual([0, ""]);
    }

    /** Name and version of every object that both could write. */
    const versions = () =>
      plane.kubectl("get", "-f", file, "-o=custom-columns=:kind,:metadata.name,:metadata.resourceVersion");
    const bundles = () =>
      plane.kubectl("get", "validatingwebhookconfigurations,crds", "-o=jsonpath={..clientConfig.caBundle}");
    const secrets = () =>
      plane.kubectl("get", "secrets", "-n", "metallb-system", "-o=jsonpath={.items[*].data}");

    beforeAll(async () => {
      plane = await ControlPlane.start();
      await apply(await Bun.file(file).text());
      controller = await startController(plane, {
        memberlistSecret: { secretName: "memberlist", deployment: "controller" },
        webhooks: {
          hostname: "127.0.0.1",
          port: 0,
          serviceName: "metallb-webhook-service",
          secretName: "metallb-webhook-cert",
          policy: tlsPolicy({}),
        },
      });
      await eventually(
        "the controller has written what is its own",
        async () => {
          // One for each of six webhooks, and the conversion of BGPPeer.
          expect((await bundles()).split(" ").filter(Boolean)).toHaveLength(7);
          expect(await secrets()).toMatch(/secretkey.*tls\.key/);
          return true;
        },
        60_000,
        500,
      );
    }, 180_000);

    afterAll(async () => {
      await controller?.[Symbol.asyncDispose]();
      await plane?.[Symbol.asyncDispose]();
    });

    test("applying again causes no conflict, change or diff, and a change keeps the controller's fields", async () => {
      const before = await versions();
      await apply(await Bun.file(file).text());
      expect(await versions()).toBe(before);

      expect(await plane.kubectl("diff", ...flags, "-f", file)).toBe("");

      const changed = parseAllDocuments(await Bun.file(file).text())
        .map((document) => {
          const object = document.toJS();
          object.metadata.labels = { ...object.metadata.labels, "example.org/round": "2" };
          return stringify(object);
        })
        .join("---\n");
      const fields = [await bundles(), await secrets()];
      await apply(changed);
      expect(await plane.kubectl("get", "deployments", "-n", "metallb-system", "--show-labels")).toContain(
        "round=2",
      );
      expect([await bundles(), await secrets()]).toEqual(fields);
      const after = await versions();
      await apply(changed);
      expect(await versions()).toBe(after);
    });
  },
);
