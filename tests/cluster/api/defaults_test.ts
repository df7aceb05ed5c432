/**
 * The API server adds no field inside the lists of an object that we render. A GitOps tool that compares a list as a
 * whole would report a difference forever.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { renderedFiles } from "#tools/manifests.ts";
import { documents, renderChart } from "../../helm/mod.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { foreignKinds } from "./foreign_kinds.ts";
import { root } from "./support.ts";

setDefaultTimeout(180_000);
const lacking = ControlPlane.missing() ?? missingPrograms("helm3", "helm4");

const relabelings = [{ targetLabel: "site", replacement: "a" }];
const monitor = { enabled: true, relabelings, metricRelabelings: relabelings };
const everything = (prometheus: object) => ({
  tls: { controllerMetricsTLSSecret: "a", speakerMetricsTLSSecret: "b", consoleTLSSecret: "c" },
  prometheus: {
    serviceAccount: "prometheus-k8s",
    namespace: "monitoring",
    prometheusRule: { enabled: true },
    ...prometheus,
  },
  controller: { history: { persistence: { enabled: true } }, podDisruptionBudget: { enabled: true } },
  speaker: { netAdmin: true, startupProbe: { enabled: true } },
  console: {
    url: "https://example.net/metallb/",
    ingress: { enabled: true, tlsSecret: "site" },
    httpRoute: { enabled: true, parentRefs: [{ name: "internal" }] },
  },
  networkpolicies: { enabled: true, defaultDeny: true },
});

/** The paths of the fields and items that `stored` has inside a list of `sent`, and `sent` lacks. */
function additions(sent: unknown, stored: unknown, path: string, isInList = false): string[] {
  if (sent === undefined || sent === null) return isInList ? [`${path} = ${JSON.stringify(stored)}`] : [];
  if (typeof stored !== "object" || stored === null) return [];
  return Object.entries(stored).flatMap(([key, value]) =>
    additions(sent[key], value, `${path}.${key}`, isInList || Array.isArray(stored)),
  );
}

describe.skipIf(lacking !== undefined)(
  `a server-side dry run adds nothing inside lists${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let plane: ControlPlane;
    const listOf = (items: object[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });

    async function added(objects: object[]): Promise<string[]> {
      const dryRun = ["apply", "--server-side", "--dry-run=server", "-o=json", "-f", "-"];
      const { code, stdout, stderr } = await plane.tryKubectl(dryRun, listOf(objects));
      expect(code, stderr).toBe(0);
      const answer = JSON.parse(stdout);
      const stored = answer.items ?? [answer];
      const nameOf = ({ kind, metadata }) => `${kind}/${metadata.name}`;
      expect(stored.map(nameOf)).toEqual(objects.map(nameOf));
      return objects.flatMap((object, index) => additions(object, stored[index], nameOf(object)));
    }

    beforeAll(async () => {
      plane = await ControlPlane.start();
      await plane.kubectl("create", "namespace", "metallb-system");
      await plane.apply(listOf(foreignKinds));
      await plane.kubectl("wait", "--for=condition=Established", "--timeout=60s", "crd", "--all");
    });
    afterAll(() => plane?.[Symbol.asyncDispose]());

    test("the comparison finds the defaults that an HTTPRoute leaves out", async () => {
      const route = {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "HTTPRoute",
        metadata: { name: "short", namespace: "metallb-system" },
        spec: { parentRefs: [{ name: "internal" }] },
      };
      expect(await added([route])).toEqual([
        'HTTPRoute/short.spec.parentRefs.0.group = "gateway.networking.k8s.io"',
        'HTTPRoute/short.spec.parentRefs.0.kind = "Gateway"',
      ]);
    });

    test.each([
      ["the defaults", "metallb", {}],
      ["the recommended profile", "metallb", { profile: "recommended" }],
      ["every object and PodMonitors", "metallb", everything({ metricsPort: 9120, podMonitor: monitor })],
      ["ServiceMonitors over HTTPS", "edge", everything({ metricsPort: 9120, serviceMonitor: monitor })],
      [
        "ServiceMonitors and the longest release name",
        "a".repeat(53),
        everything({ serviceMonitor: monitor }),
      ],
    ])("the chart with %s", async (_, release, values) => {
      const chart = `${root}/k8s/chart`;
      const { objects } = await renderChart({ chart, release, namespace: "metallb-system", values });
      expect(await added(objects)).toEqual([]);
    });

    test.each(Object.keys(renderedFiles))("%s", async (name) => {
      const text = await Bun.file(`${root}/k8s/manifests/rendered/${name}`).text();
      expect(await added(documents(text))).toEqual([]);
    });

    test.each([
      "k8s/manifests/with-net-admin",
      "k8s/manifests/with-takeover-delay",
      "k8s/manifests/networkpolicies",
      "k8s/monitoring",
      "docs/examples/migration",
    ])("the overlay %s", async (overlay) => {
      expect(await added(documents(await plane.kubectl("kustomize", `${root}/${overlay}`)))).toEqual([]);
    });
  },
);
