/**
 * The API server stores every field that we render as it is, and adds none inside a list or an atomic structure. A GitOps
 * tool compares those as a whole, and would report a difference forever.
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
const configuration = { layer2Addresses: "192.0.2.0/28" };
const everything = (prometheus: object) => ({
  configuration,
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
    service: { type: "LoadBalancer" },
    url: "https://example.net/metallb/",
    ingress: { enabled: true, tlsSecret: "site" },
    httpRoute: { enabled: true, parentRefs: [{ name: "internal" }] },
  },
  networkpolicies: { enabled: true, defaultDeny: true },
});

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/**
 * The paths at which `stored` differs from `sent`, except for additions that belong to the API server. `owned` is the same
 * place in our managed fields: it has no children where we own the whole value.
 */
function differences(sent: unknown, stored: unknown, owned: object | undefined, path: string): string[] {
  if (!isObject(sent) || !isObject(stored))
    return (sent ?? undefined) === (stored ?? undefined) ? [] : [`${path} = ${JSON.stringify(stored)}`];
  const isWhole = Array.isArray(sent) || (owned !== undefined && Object.keys(owned).length === 0);
  return Object.keys(isWhole ? { ...sent, ...stored } : sent).flatMap((key) =>
    differences(sent[key], stored[key], isWhole ? {} : owned?.[`f:${key}`], `${path}.${key}`),
  );
}

/** The API server stores a Secret's `stringData` as `data`, and GitOps tools know that. */
function withEncodedData({ stringData, ...object }) {
  if (!stringData) return object;
  const data = Object.entries(stringData).map(([key, text]) => [key, Buffer.from(text).toString("base64")]);
  return { ...object, data: Object.fromEntries(data) };
}

describe.skipIf(lacking !== undefined)(
  `a server-side dry run stores what we render${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let plane: ControlPlane;
    const listOf = (items: object[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });

    async function differing(objects: object[]): Promise<string[]> {
      const dryRun = [
        "apply",
        "--server-side",
        "--dry-run=server",
        "--show-managed-fields",
        "-o=json",
        "-f",
        "-",
      ];
      const { code, stdout, stderr } = await plane.tryKubectl(dryRun, listOf(objects));
      expect(code, stderr).toBe(0);
      const answer = JSON.parse(stdout);
      const stored = answer.items ?? [answer];
      const nameOf = ({ kind, metadata }) => `${kind}/${metadata.name}`;
      expect(stored.map(nameOf)).toEqual(objects.map(nameOf));
      return objects.flatMap((object, index) => {
        const owned = stored[index].metadata.managedFields?.[0].fieldsV1;
        return differences(withEncodedData(object), stored[index], owned, nameOf(object));
      });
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
      expect(await differing([route])).toEqual([
        'HTTPRoute/short.spec.parentRefs.0.group = "gateway.networking.k8s.io"',
        'HTTPRoute/short.spec.parentRefs.0.kind = "Gateway"',
      ]);
    });

    test.each([
      ["the defaults", "metallb", { configuration }],
      ["the recommended profile", "metallb", { profile: "recommended", configuration }],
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
      // The API server allocates node ports, so no chart can state them. Tools merge a Service's ports by their numbers.
      expect((await differing(objects)).filter((path) => !/^Service\/.*\.nodePort = /.test(path))).toEqual(
        [],
      );
    });

    test.each(Object.keys(renderedFiles))("%s", async (name) => {
      const text = await Bun.file(`${root}/k8s/manifests/rendered/${name}`).text();
      expect(await differing(documents(text))).toEqual([]);
    });

    test.each([
      "k8s/manifests/with-net-admin",
      "k8s/manifests/with-takeover-delay",
      "k8s/manifests/networkpolicies",
      "k8s/monitoring",
      "docs/examples/migration",
    ])("the overlay %s", async (overlay) => {
      expect(await differing(documents(await plane.kubectl("kustomize", `${root}/${overlay}`)))).toEqual([]);
    });
  },
);
