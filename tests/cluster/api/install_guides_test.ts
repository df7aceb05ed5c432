/** What an API server can verify of docs/k3s.md, docs/gitops.md and the Helm upgrade. K3s and Flux do not run. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { cleanupFinalizer } from "#core/ipam/mod.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { documented } from "../harness/docs.ts";
import { checkoutShell, type Shell } from "./shell.ts";
import { namespace, root } from "./support.ts";

setDefaultTimeout(300_000);
const lacking = ControlPlane.missing() ?? missingPrograms("helm4");
const addresses = "192.168.1.240-192.168.1.250";

function examplesOf(page: string) {
  const blocks = readFileSync(`${root}/docs/${page}`, "utf8").matchAll(/^```yaml\n(.*?)^```/gms);
  return [...blocks].flatMap(([, text]) => parseAllDocuments(text).map((document) => document.toJS()));
}

const example = (kind: string) => examplesOf("gitops.md").find((each) => each.kind === kind);

test.each(["gitops", "k3s"])("the page %s has the same objects in Korean", (page) => {
  expect(examplesOf(`ko/${page}.md`)).toEqual(examplesOf(`${page}.md`));
});

describe.skipIf(lacking !== undefined)(
  `the installation guides${lacking ? ` (need ${lacking})` : ""}`,
  () => {
    let plane: ControlPlane;
    let shell: Shell;
    const get = (object: string, path: string) =>
      plane.kubectl("-n", namespace, "get", object, `-o=jsonpath=${path}`);

    beforeAll(async () => {
      plane = await ControlPlane.start();
      shell = checkoutShell(plane, { ADDRESSES: addresses, CONSOLE_HOST: "console.test" });
      await shell(documented("docs/k3s.md", "3. Install metallb-ts", "helm install"));
    });
    afterAll(() => plane?.[Symbol.asyncDispose]());

    test("Traefik's Service loses only the finalizer of ServiceLB", async () => {
      const metadata = {
        name: "traefik",
        namespace: "kube-system",
        finalizers: [cleanupFinalizer, "example.org/other"],
      };
      await plane.apply(
        JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 }] } }),
      );
      const patch = documented("docs/k3s.md", "3. Install metallb-ts", "patch").trim();
      expect(await shell(`${patch} -o=jsonpath={.metadata.finalizers[*]}`)).toBe("example.org/other");
    });

    test("an Ingress for Traefik, an upgrade with --set and a rollback keep the settings and the pool", async () => {
      await shell(documented("docs/k3s.md", "5. Open the console through Traefik"));
      expect(await get("ingress/metallb-console", "{..ingressClassName} {..rules[0].host}")).toBe(
        "traefik console.test",
      );

      const step = (text: string) => documented("docs/upgrading.md", "Upgrade with Helm", text);
      const speaker = () => get("daemonset/metallb-speaker", "{.spec.template.spec}");
      const before = await speaker();
      await shell(
        `rm metallb-values.yaml\n${step("get values")}${step("k8s/chart").trim()} --set speaker.logLevel=debug`,
      );
      expect(await speaker()).toMatch(/debug.*"NET_ADMIN"/);
      expect(atob(await get("secret/metallb-values", "{.data.objects}"))).toContain(addresses);
      await shell(step("helm rollback"));
      expect(await speaker()).toBe(before);
    });

    test("the HelmRelease and the Application name the same chart and values, which the API server accepts", async () => {
      const { metadata, spec: flux } = example("HelmRelease");
      const { sources, destination, syncPolicy } = example("Application").spec;
      const [source] = sources;
      expect(example("GitRepository").metadata).toEqual({ name: flux.chart.spec.sourceRef.name, namespace });
      expect([metadata.namespace, destination.namespace]).toEqual([namespace, namespace]);
      expect(`./${source.path}`).toBe(flux.chart.spec.chart);
      expect(source.helm.releaseName).toBe(flux.releaseName);
      expect(examplesOf("gitops.md")).toContainEqual(flux.values);
      for (const { labels } of [example("Namespace").metadata, syncPolicy.managedNamespaceMetadata])
        expect(labels).toEqual({ "pod-security.kubernetes.io/enforce": "privileged" });

      // With reconcileStrategy: Revision, Flux appends the commit to the chart's version. Labels and image tags allow no "+".
      const applied = await shell(`helm package ${source.path} --version 1.2.3+0123456789ab >/dev/null
      helm template ${flux.releaseName} metallb-1.2.3+*.tgz -n ${namespace} -f - <<< '${JSON.stringify(flux.values)}' |
        kubectl apply --server-side --force-conflicts --dry-run=server -f - -o=jsonpath='{.items[*].kind} {..image}'`);
      expect(applied).toMatch(/Deployment.* localhost\/metallb-ts:[\d.]+$/);
      expect(applied).not.toContain("1.2.3");
    });
  },
);
