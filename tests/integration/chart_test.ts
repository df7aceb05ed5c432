/**
 * k8s/chart as `helm install` renders it: it makes the same cluster as the manifests, accepts MetalLB's keys,
 * and loses nothing in an upgrade.
 */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { leaseName } from "../../controller/leader/leadership.ts";
import manifest from "../../package.json" with { type: "json" };
import { likeManifests, selectorsOf } from "../helm/compare.ts";
import { documents, hasHelm, helms, needsHelm, renderChart, runHelm } from "../helm/mod.ts";
import { metallbCommand } from "../program.ts";
import { ApiOnLoopback, hasKubectl } from "./sandbox_api_support.ts";

const k8s = join(import.meta.dir, "..", "..", "k8s");
const chart = join(k8s, "chart");

type Values = Record<string, unknown>;
type Kubernetes = Record<string, unknown> & { kind: string; metadata: { name: string } };

const renderings = new Map<string, ReturnType<typeof renderChart>>();

/** Helm runs once for each input. */
async function render(
  values: Values = {},
  release = "metallb",
): Promise<{ objects: Kubernetes[]; notes: string }> {
  const options = { chart, release, namespace: "metallb-system", values };
  const key = JSON.stringify(options);
  const rendering = renderings.get(key) ?? renderChart(options);
  renderings.set(key, rendering);
  const { objects, notes } = await rendering;
  return { objects: objects as Kubernetes[], notes };
}

interface Pod {
  serviceAccountName: string;
  volumes: { name: string }[];
  containers: {
    image: string;
    command: string[];
    args: string[];
    env: { name: string; value?: string }[];
    resources: object;
  }[];
}

function podOf(object: Kubernetes | undefined): Pod {
  const { template } = (object?.spec ?? {}) as { template?: { spec: Pod } };
  if (!template) throw new Error("there is no such object, or it has no Pods");
  return template.spec;
}

function containerOf(
  objects: Kubernetes[],
  kind: "Deployment" | "DaemonSet",
): Pod["containers"][0] | undefined {
  return podOf(objects.find((object) => object.kind === kind)).containers[0];
}

function variableOf(
  objects: Kubernetes[],
  kind: "Deployment" | "DaemonSet",
  name: string,
): string | undefined {
  return containerOf(objects, kind)?.env.find((variable) => variable.name === name)?.value;
}

const names = (objects: Kubernetes[]) => objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);

/** Every option enabled, so that each template renders all of its parts. */
const everything: Values = {
  loadBalancerClass: "example.org/lb",
  imagePullSecrets: [{ name: "pull" }],
  tls: {
    minVersion: "VersionTLS12",
    cipherSuites: "A,B",
    curvePreferences: "29",
    controllerMetricsTLSSecret: "c",
    consoleTLSSecret: "console",
    speakerMetricsTLSSecret: "s",
  },
  prometheus: {
    metricsPort: 9120,
    serviceAccount: "prometheus-k8s",
    namespace: "monitoring",
    podMonitor: {
      enabled: true,
      interval: "30s",
      additionalLabels: { release: "p" },
      relabelings: [{ action: "drop" }],
    },
    prometheusRule: {
      enabled: true,
      addressPoolUsage: { excludePools: "lab-.*" },
      extraAlerts: [{ alert: "X", expr: "up == 0" }],
    },
  },
  controller: {
    webhookMode: "onlywebhook",
    labels: { a: "b" },
    podAnnotations: { c: "d" },
    tolerations: [{ operator: "Exists" }],
    extraContainers: [{ name: "beside", image: "i" }],
  },
  speaker: {
    ignoreExcludeLB: true,
    wanConfig: true,
    ringInterval: "300ms",
    takeoverDelay: "5s",
    gratuitousRefresh: "0",
    gratuitousARPInterval: 20,
    netAdmin: true,
    keepConnections: "30m",
    resetDelay: "10s",
    nodeSelector: { rack: "a" },
    startupProbe: { enabled: true },
    livenessProbe: { port: 17473 },
    readinessProbe: { port: 17473 },
    memberlist: { mlBindPort: 7947, mlBindAddrOverride: "10.0.0.1" },
    runtimeClassName: "kata",
  },
  console: {
    url: "https://example.net:8443/metallb/",
    logoutUrl: "https://example.net/oauth2/sign_out?rd=%2F",
    service: { annotations: { e: "f" } },
    ingress: { enabled: true, className: "nginx", tlsSecret: "site", annotations: { g: "h" } },
    httpRoute: { enabled: true, parentRefs: [{ name: "internal", namespace: "gateways" }] },
  },
  networkpolicies: { enabled: true, defaultDeny: true, apiPort: 16443 },
};

describe.skipIf(!hasHelm)(`the chart${needsHelm}`, () => {
  test.each([...helms])("%s lint finds nothing", async (helm) => {
    for (const values of [{}, everything]) {
      const said = await runHelm(helm, ["lint", "--strict", chart, "--values", "-"], JSON.stringify(values));
      expect(said).toContain("0 chart(s) failed");
    }
  });

  test("the speakers have 5 s to stop, or the time of the values", async () => {
    const graceOf = async (values: Values) =>
      (await render(values)).objects.find(({ kind }) => kind === "DaemonSet").spec.template.spec
        .terminationGracePeriodSeconds;
    expect([await graceOf({}), await graceOf({ speaker: { terminationGracePeriodSeconds: 35 } })]).toEqual([
      5, 35,
    ]);
  });

  test("a release named metallb has MetalLB's names", async () => {
    const { objects } = await render();
    expect(names(objects)).toEqual(
      expect.arrayContaining([
        "Deployment/metallb-controller",
        "DaemonSet/metallb-speaker",
        "Service/metallb-webhook-service",
        "ValidatingWebhookConfiguration/metallb-webhook-configuration",
        "ConfigMap/metallb-excludel2",
      ]),
    );
    expect(names((await render({}, "lb")).objects)).toContain("Deployment/lb-metallb-controller");
    expect(names((await render({ fullnameOverride: "edge" })).objects)).toContain("DaemonSet/edge-speaker");
  });

  describe.each<[string, Values]>([
    ["metallb", {}],
    ["edge", {}],
    ["edge", { nameOverride: "lb" }],
    ["edge", { fullnameOverride: "front" }],
  ])("the release %s with %j", (release, values) => {
    const rendered = async () => (await render({ ...everything, ...values }, release)).objects;

    test("its roles name objects that it installs, or that the controller creates", async () => {
      const objects = await rendered();
      const existing = [
        ...objects.map(({ kind, metadata }) => `${kind.toLowerCase()}s/${metadata.name}`),
        "configurationstates/controller",
        `leases/${leaseName}`,
        "configmaps/metallb-addresses",
        "configmaps/metallb-history",
        "configmaps/metallb-history-older",
        "configmaps/metallb-incidents",
      ];
      const named = objects
        .flatMap(({ rules = [] }) => rules as { resources?: string[]; resourceNames?: string[] }[])
        .flatMap(({ resources = [], resourceNames = [] }) =>
          resources.flatMap((resource) => resourceNames.map((name) => `${resource}/${name}`)),
        );
      // kube-proxy's ConfigMap belongs to Kubernetes, and the admin creates that of safe mode.
      expect([...new Set(named).difference(new Set(existing))]).toEqual([
        "configmaps/kube-proxy",
        "configmaps/metallb-safe-mode",
      ]);
      expect(named).toContain("configurationstates/controller");
      expect(named).toContain(`deployments/${variableOf(objects, "Deployment", "METALLB_DEPLOYMENT")}`);
    });

    test("its bindings give its roles to the accounts of its Pods", async () => {
      const objects = await rendered();
      for (const kind of ["Deployment", "DaemonSet"]) {
        const account = podOf(objects.find((object) => object.kind === kind)).serviceAccountName;
        const roles = objects
          .filter(({ subjects = [] }) =>
            (subjects as { name: string }[]).some(({ name }) => name === account),
          )
          .map(({ roleRef }) => roleRef as { kind: string; name: string })
          .map((role) => `${role.kind}/${role.name}`);
        expect(roles).toHaveLength(2);
        expect(names(objects)).toEqual(expect.arrayContaining([`ServiceAccount/${account}`, ...roles]));
      }
    });

    test("controller and speakers find the speakers' Pods, and share one Secret", async () => {
      const objects = await rendered();
      const speakers = objects.find(({ kind }) => kind === "DaemonSet");
      for (const kind of ["Deployment", "DaemonSet"] as const) {
        const selector = String(variableOf(objects, kind, "METALLB_ML_LABELS")).split(",");
        expect(speakers).toMatchObject({
          spec: {
            template: { metadata: { labels: Object.fromEntries(selector.map((one) => one.split("="))) } },
          },
        });
        expect(podOf(speakers).volumes.find(({ name }) => name === "memberlist")).toMatchObject({
          secret: { secretName: variableOf(objects, kind, "METALLB_ML_SECRET_NAME") },
        });
      }
    });
  });

  test.each([0x3f0000, "0x3f0000"])("large numbers reach the speaker as whole numbers: %p", async (mask) => {
    const speaker = {
      routeProtocol: 110,
      returnTable: 2_000_000,
      returnRulePriority: 7,
      returnMarkMask: mask,
    };
    const { objects } = await render({ speaker });
    expect(JSON.stringify(objects.find(({ kind }) => kind === "DaemonSet"))).toContain(
      `"--route-protocol=110","--return-table=2000000","--return-rule-priority=7","--return-mark-mask=${mask}"`,
    );
  });

  test.each([false, true])(
    "speaker.netAdmin=%p gives the capability and the flag together",
    async (netAdmin) => {
      const { objects } = await render({ speaker: { netAdmin } });
      const speaker = JSON.stringify(objects.find(({ kind }) => kind === "DaemonSet"));
      expect([speaker.includes('"NET_ADMIN"'), speaker.includes('"--net-admin"')]).toEqual([
        netAdmin,
        netAdmin,
      ]);
    },
  );

  test.each([false, true])(
    "speaker.avoidDeadNodes=%p gives a flag only to turn it off",
    async (avoidDeadNodes) => {
      const { objects } = await render({ speaker: { avoidDeadNodes } });
      expect(JSON.stringify(objects).includes('"--avoid-dead-nodes=false"')).toBe(!avoidDeadNodes);
    },
  );

  test("the chart installs its own version", async () => {
    const { objects } = await render();
    const images = [...JSON.stringify(objects).matchAll(/"image":"([^"]+)"/g)].map(([, image]) => image);
    expect(new Set(images)).toEqual(new Set([`localhost/metallb-ts:${manifest.version}`]));
  });

  test("the CRDs stay when crds.enabled is turned off or the release is removed", async () => {
    const kinds = (await render()).objects.filter(({ kind }) => kind === "CustomResourceDefinition");
    expect(kinds.length).toBe(10);
    for (const { metadata } of kinds)
      expect(metadata).toHaveProperty(["annotations", "helm.sh/resource-policy"], "keep");
    expect(names((await render({ crds: { enabled: false } })).objects).join()).not.toContain(
      "CustomResource",
    );
  });

  test("every selector of Pods has instance and component", async () => {
    const { objects } = await render(everything);
    const selectors = objects.flatMap(selectorsOf);
    expect(selectors.length).toBeGreaterThan(6);
    for (const { where, labels } of selectors)
      expect([where, labels]).toEqual([
        where,
        {
          "app.kubernetes.io/name": "metallb",
          "app.kubernetes.io/instance": "metallb",
          "app.kubernetes.io/component": expect.stringMatching(/^(controller|speaker)$/),
        },
      ]);
    const ring = JSON.stringify(objects).match(/"METALLB_ML_LABELS","value":"([^"]+)"/)?.[1];
    expect(ring?.split(",")).toEqual([
      "app.kubernetes.io/name=metallb",
      "app.kubernetes.io/instance=metallb",
      "app.kubernetes.io/component=speaker",
    ]);
  });

  test("the program knows every flag and variable that the chart sets", async () => {
    for (const [kind, part] of [
      ["Deployment", "controller"],
      ["DaemonSet", "speaker"],
    ] as const) {
      const found = (await render(everything)).objects.find((object) => object.kind === kind);
      const [container] = podOf(found).containers;
      const child = Bun.spawn([...metallbCommand, part, "--help"]);
      const help = await new Response(child.stdout).text();
      expect(container?.command).toEqual(["/usr/bin/metallb", part]);
      expect(container?.args.length).toBeGreaterThan(5);
      for (const flag of container?.args ?? []) expect(help).toContain(`${flag.split("=")[0]} `);
      for (const { name } of container?.env ?? []) expect(help).toContain(name);
    }
  });

  test.each<[string, Values, string[]]>([
    [
      "values of MetalLB that cannot work here",
      {
        configInline: { peers: [] },
        frrk8s: { external: true },
        controller: {
          image: { repository: "quay.io/metallb/controller", tag: "main" },
          tlsMinVersion: "VersionTLS11",
        },
        speaker: { command: "/speaker", image: { tag: "v0.15.3" }, securityContext: { runAsNonRoot: true } },
      },
      [
        "metallb convert",
        "frrk8s.external",
        "controller.image.repository",
        "controller.tlsMinVersion",
        "speaker.command",
        "speaker.image.tag",
        "speaker.securityContext.runAsNonRoot",
      ],
    ],
    [
      "values that contradict each other",
      {
        tls: { cipherSuites: "A" },
        console: { ingress: { enabled: true }, httpRoute: { enabled: true } },
        prometheus: { podMonitor: { enabled: true }, serviceMonitor: { enabled: true } },
        controller: { replicas: 2, history: { persistence: { enabled: true } } },
        speaker: { memberlist: { enabled: false }, nodeSelector: { a: "b" }, livenessProbe: { port: 1 } },
      },
      [
        "tls.cipherSuites",
        "scrape everything twice",
        "prometheus.serviceAccount",
        "one replica",
        "console.ingress.enabled needs",
        "console.httpRoute.parentRefs",
        "speaker.nodeSelector",
        "the same number",
      ],
    ],
    [
      "values against the schema",
      {
        speaker: { toleration: [] },
        controller: { logLevel: "verbose" },
        crds: { validationFailurePolicy: "Often" },
      },
      ["toleration", "logLevel", "validationFailurePolicy"],
    ],
  ])("%s are all named in one refusal", async (_, values, messages) => {
    const refusal = await render(values).then(() => "rendered", String);
    for (const message of messages) expect(refusal).toContain(message);
  });

  test("the keys of MetalLB 0.14 and 0.15 for TLS have their effect", async () => {
    const { objects } = await render({
      controller: { tlsMinVersion: "VersionTLS12", tlsCipherSuites: "A" },
      prometheus: { secureMetricsPort: 9120, speakerMetricsTLSSecret: "mine" },
      crds: { global: {} },
    });
    const tlsFlags = (kind: "Deployment" | "DaemonSet") =>
      containerOf(objects, kind)?.args.filter((flag) => /tls|cert/.test(flag));
    expect(tlsFlags("Deployment")).toEqual(["--tls-min-version=VersionTLS12", "--tls-cipher-suites=A"]);
    expect(tlsFlags("DaemonSet")).toEqual(["--metrics-cert-dir=/etc/metrics"]);
    expect(JSON.stringify(objects)).toContain('"secretName":"mine"');
  });

  test("values that are unset, or that an earlier release lacks, have their defaults", async () => {
    const { objects } = await render({
      controller: { logLevel: null, webhookMode: null, history: null },
      speaker: { logLevel: null },
      console: null,
    });
    expect(objects).toEqual((await render()).objects);
  });

  test("only a request above its limit is lowered", async () => {
    const { objects } = await render({
      controller: { resources: { limits: { cpu: "100m", memory: "100Mi" } } },
      speaker: { resources: { limits: { cpu: 0.02, memory: "1G" } } },
    });
    expect(containerOf(objects, "Deployment")).toHaveProperty("resources.requests", {
      cpu: "50m",
      memory: "100Mi",
    });
    expect(containerOf(objects, "DaemonSet")).toHaveProperty("resources.requests", {
      cpu: 0.02,
      memory: "128Mi",
    });
  });

  test("an image can be named by its digest", async () => {
    const digest = `@sha256:${"ab".repeat(32)}`;
    const { objects } = await render({
      controller: { image: { repository: "example.org:5000/lb", tag: `0.2.0${digest}` } },
      speaker: { image: { repository: `example.org/lb${digest}` } },
    });
    expect(containerOf(objects, "Deployment")?.image).toBe(`example.org:5000/lb:0.2.0${digest}`);
    expect(containerOf(objects, "DaemonSet")?.image).toBe(`example.org/lb${digest}`);
    expect(JSON.stringify(objects).split(digest)).toHaveLength(3);
  });

  test.each([
    [{ tag: "latest" }, "Always"],
    [{ tag: "latest", pullPolicy: "Never" }, "Never"],
    [{ tag: "latest-1" }, "IfNotPresent"],
  ])("the image %j has the pull policy %s", async (image, policy) => {
    const { objects } = await render({ speaker: { image } });
    expect(containerOf(objects, "DaemonSet")).toHaveProperty("imagePullPolicy", policy);
  });

  test("a parent of the HTTPRoute is a Gateway, unless it says otherwise", async () => {
    const mesh = { group: "", kind: "Service", name: "mesh" };
    const httpRoute = { enabled: true, parentRefs: [{ name: "internal" }, mesh] };
    const { objects } = await render({ console: { url: "https://example.net", httpRoute } });
    expect(objects.find(({ kind }) => kind === "HTTPRoute")).toHaveProperty("spec.parentRefs", [
      { group: "gateway.networking.k8s.io", kind: "Gateway", name: "internal" },
      mesh,
    ]);
  });

  test("an empty jobLabel leaves the Service's name as the job, as for MetalLB's controller", async () => {
    const serviceMonitor = { enabled: true, controller: { jobLabel: "" } };
    const { objects } = await render({ prometheus: { rbacPrometheus: false, serviceMonitor } });
    const monitors = objects.filter(({ kind }) => kind === "ServiceMonitor");
    expect(monitors.map(({ spec }) => (spec as { jobLabel?: string }).jobLabel)).toEqual([
      undefined,
      "app.kubernetes.io/name",
    ]);
    expect(names(objects)).toContain("Service/metallb-controller-monitor-service");
  });

  test("the notes list keys of MetalLB's chart that have no effect here", async () => {
    const { notes, objects } = await render({
      frrk8s: { enabled: true },
      "frr-k8s": { prometheus: {} },
      speaker: {
        frr: { enabled: true, metricsPort: 9121 },
        reloader: { resources: {} },
        frrMetrics: {},
        bgpDebounceTimeout: 500,
      },
      prometheus: { rbacProxy: { repository: "r" } },
    });
    for (const key of [
      "frrk8s",
      "frr-k8s",
      "speaker.frr",
      "speaker.reloader",
      "speaker.frrMetrics",
      "speaker.bgpDebounceTimeout",
      "prometheus.rbacProxy",
    ])
      expect(notes).toContain(`  ${key}: `);
    expect(objects).toEqual((await render()).objects);
    expect((await render()).notes).not.toContain("do nothing here");
  });

  test("the notes list an unknown key, and none from its own values.yaml", async () => {
    expect((await render({ speakers: { enabled: false } })).notes).toContain("  speakers: no such key");
    expect((await render({ global: {}, enabled: true })).notes).not.toContain("no such key");
  });

  test("given labels, annotations and selectors replace the standard ones", async () => {
    const own = {
      labels: { app: "edge", "app.kubernetes.io/component": "other" },
      podAnnotations: { "prometheus.io/port": "9999" },
      nodeSelector: { "kubernetes.io/os": "linux", rack: "a" },
    };
    const { objects } = await render({ controller: own, speaker: own });
    for (const [kind, part] of Object.entries({ Deployment: "controller", DaemonSet: "speaker" })) {
      const found = objects.find((object) => object.kind === kind)?.spec as {
        selector: { matchLabels: object };
        template: { metadata: object };
      };
      expect(found.template.metadata).toEqual({
        labels: { ...found.selector.matchLabels, app: "edge", component: part },
        annotations: { "prometheus.io/scrape": "true", "prometheus.io/port": "9999" },
      });
      expect(podOf(objects.find((object) => object.kind === kind))).toHaveProperty(
        "nodeSelector",
        own.nodeSelector,
      );
    }
  });

  test("another update strategy keeps nothing of the standard one", async () => {
    const { objects } = await render({
      controller: { strategy: { type: "Recreate" } },
      speaker: { updateStrategy: { type: "OnDelete" } },
    });
    const spec = (wanted: string) => objects.find(({ kind }) => kind === wanted)?.spec;
    expect(spec("Deployment")).toHaveProperty("strategy", { type: "Recreate" });
    expect(spec("DaemonSet")).toHaveProperty("updateStrategy", { type: "OnDelete" });
  });

  test("disabled parts leave nothing behind", async () => {
    const { objects } = await render({ controller: { enabled: false } });
    expect(names(objects).filter((name) => /controller|webhook/.test(name))).toEqual([]);
    const webhookless = names((await render({ controller: { webhookMode: "disabled" } })).objects);
    expect(webhookless.filter((name) => /webhook/.test(name))).toEqual([]);
    expect(
      names((await render({ speaker: { enabled: false } })).objects).filter((name) =>
        /speaker|excludel2/.test(name),
      ),
    ).toEqual([]);
    expect(
      names((await render({ rbac: { create: false } })).objects).filter((name) => /Role/.test(name)),
    ).toEqual([]);
  });

  test("a persistent history uses a volume, and one Pod at a time", async () => {
    const persistence = { enabled: true, size: "2Gi" };
    const { objects } = await render({ controller: { history: { persistence } } });
    expect(names(objects)).toContain("PersistentVolumeClaim/metallb-controller-history");
    const controller = objects.find(({ kind }) => kind === "Deployment");
    expect(controller?.spec).toMatchObject({ strategy: { type: "Recreate" } });
    const text = JSON.stringify(controller);
    expect(text).toContain("--history-file=/var/lib/metallb/history.db");
    expect(text).toContain('"claimName":"metallb-controller-history"');
    const own = await render({
      controller: { history: { persistence: { enabled: true, existingClaim: "mine" } } },
    });
    expect(names(own.objects).join()).not.toContain("PersistentVolumeClaim");
    expect(JSON.stringify(own.objects)).toContain('"claimName":"mine"');
  });

  test("Ingress and HTTPRoute lead from the console's URL to the port without /metrics", async () => {
    const { objects } = await render(everything);
    const spec = (wanted: string) =>
      objects.find(({ kind, metadata }) => kind === wanted && metadata.name === "metallb-console")?.spec;
    const service = { name: "metallb-console", port: { number: 443 } };
    expect(spec("Ingress")).toMatchObject({
      tls: [{ hosts: ["example.net"], secretName: "site" }],
      rules: [{ host: "example.net", http: { paths: [{ path: "/metallb", backend: { service } }] } }],
    });
    expect(spec("HTTPRoute")).toMatchObject({
      hostnames: ["example.net"],
      rules: [{ matches: [{ path: { value: "/metallb" } }], backendRefs: [{ ...service, port: 443 }] }],
    });
    expect(spec("Service")).toMatchObject({ ports: [{ port: 443, targetPort: "console" }] });
    const controller = containerOf(objects, "Deployment");
    expect(controller?.env).toContainEqual({ name: "METALLB_CONSOLE_PORT", value: "7480" });
    expect(controller?.ports).toContainEqual({ name: "console", containerPort: 7480, protocol: "TCP" });
    expect(controller?.args).toContain("--console-url=https://example.net:8443/metallb/");
  });

  test("HTTPS metrics get their port, their rights and a token", async () => {
    const { objects } = await render(everything);
    expect(names(objects)).toEqual(
      expect.arrayContaining([
        "PodMonitor/metallb-controller",
        "PodMonitor/metallb-speaker",
        "ClusterRole/metallb:metrics-reader",
        "Secret/metallb-metrics-token",
        "PrometheusRule/metallb",
      ]),
    );
    const alone = names((await render({ prometheus: { metricsPort: 7472 } })).objects);
    expect(alone.join()).not.toContain("metrics-reader");
  });

  test.each(["podMonitor", "serviceMonitor"])(
    "a %s keeps the namespace label of each series",
    async (kind) => {
      const scraper = { serviceAccount: "prometheus-k8s", namespace: "monitoring" };
      const { objects } = await render({ prometheus: { ...scraper, [kind]: { enabled: true } } });
      const endpoints = objects.flatMap(({ spec }) => {
        const { endpoints = [], podMetricsEndpoints = [] } = (spec ?? {}) as Record<string, object[]>;
        return [...endpoints, ...podMetricsEndpoints];
      });
      expect(endpoints).toEqual(new Array(2).fill(expect.objectContaining({ honorLabels: true })));
    },
  );
});

const needs = `${needsHelm}${hasKubectl ? "" : " (needs kubectl)"}`;

describe.skipIf(needs !== "")(`the chart and the API${needs}`, () => {
  let cluster: ApiOnLoopback;
  beforeAll(async () => {
    cluster = await ApiOnLoopback.start();
  });
  afterAll(() => cluster?.stop());

  test.each([
    [{}, "native"],
    [{ profile: "recommended" }, "recommended"],
  ])("the values %j make the same cluster as k8s/manifests/%s", async (values, overlay) => {
    const native = documents(
      await cluster.run(`kustomize ${join(k8s, "manifests", overlay)}`),
    ) as Kubernetes[];
    const expected = native.filter(({ kind }) => kind !== "Namespace").map(likeManifests);
    // The chart knows the cluster's version. This manifest must also install on Kubernetes 1.25, which rejects the field.
    const budget = expected.find(({ kind }) => kind === "PodDisruptionBudget");
    if (overlay === "native") budget.spec = { unhealthyPodEvictionPolicy: "AlwaysAllow", ...budget.spec };
    const found = (await render(values)).objects.map(likeManifests);
    const sorted = (objects: Kubernetes[]) =>
      Object.fromEntries(objects.map((object) => [names([object])[0], object]));
    expect(sorted(found)).toEqual(sorted(expected));
  });

  test("with HTTPS metrics the chart makes the same Pods, rights and alerts as with-prometheus-secure", async () => {
    const overlay = join(k8s, "manifests", "with-prometheus-secure");
    const made = documents(await cluster.run(`kustomize ${overlay}`)) as Kubernetes[];
    const { objects } = await render({
      prometheus: {
        metricsPort: 9120,
        serviceAccount: "prometheus-k8s",
        namespace: "monitoring",
        serviceMonitor: { enabled: true, interval: "30s" },
        prometheusRule: { enabled: true },
      },
    });
    const own = (all: Kubernetes[]) =>
      Object.fromEntries(all.map(likeManifests).map((object) => [names([object])[0], object]));
    const [found, expected] = [own(objects), own(made)];
    for (const name of [
      "Deployment/controller",
      "DaemonSet/speaker",
      "ClusterRole/metallb-system:metrics-reader",
      "ClusterRoleBinding/metallb-system:metrics-reader",
      "Role/prometheus-k8s",
      "RoleBinding/prometheus-k8s",
      "PrometheusRule/metallb",
    ]) {
      expect(expected).toHaveProperty([name]);
      expect(found[name]).toEqual(expected[name] as Kubernetes);
    }
  });

  test("the alerts link to the user's copy of the manual, and their commands have the release's namespace", async () => {
    const prometheusRule = { enabled: true, manualUrl: "https://wiki.example.com/lb/" };
    const { objects } = await renderChart({
      chart,
      release: "metallb",
      namespace: "lb",
      values: { prometheus: { prometheusRule } },
    });
    const rules = objects
      .find(({ kind }) => kind === "PrometheusRule")
      .spec.groups.flatMap((group) => group.rules);
    expect(rules.length).toBeGreaterThan(30);
    for (const { annotations } of rules) {
      expect(annotations.runbook_url).toMatch(/^https:\/\/wiki\.example\.com\/lb\/\w+\.md/);
      expect(annotations.description).not.toContain("metallb-system");
    }
  });

  test("every alert has the release's namespace, and the values can change one alert's severity and delay", async () => {
    const late = { severity: "info", for: "10m" };
    const overrides = {
      MetalLBServiceDown: late,
      MetalLBStaleConfig: late,
      MetalLBAddressPoolUsage95Percent: late,
    };
    const values = { prometheus: { prometheusRule: { enabled: true, overrides } } };
    const { objects } = await renderChart({ chart, release: "metallb", namespace: "lb", values });
    const rules = objects
      .find(({ kind }) => kind === "PrometheusRule")
      .spec.groups.flatMap((group) => group.rules);
    expect(new Set(rules.map(({ labels }) => labels.namespace))).toEqual(new Set(["lb"]));
    const changed = rules.filter((rule) => rule.labels.severity === "info" && rule.for === "10m");
    expect(changed.map(({ alert }) => alert).sort()).toEqual(Object.keys(overrides).sort());
  });

  test("the Secret for notifications is mounted into two controllers on different nodes", async () => {
    const { objects } = await render({ notifications: { secretName: "hook", language: "ko" } });
    const { replicas, template } = objects.find(({ kind }) => kind === "Deployment").spec;
    const { containers, volumes, affinity } = template.spec;
    expect([replicas, Object.keys(affinity)]).toEqual([2, ["podAntiAffinity"]]);
    const { mountPath } = containers[0].volumeMounts.find(({ name }) => name === "notifications");
    expect(containers[0].args).toContainValues([
      `--notification-url-file=${mountPath}/url`,
      "--notification-language=ko",
    ]);
    expect(volumes.find(({ name }) => name === "notifications").secret).toMatchObject({
      secretName: "hook",
      optional: true,
    });
  });

  test("the network policies are those of the manifests", async () => {
    const text = await cluster.run(`kustomize ${join(k8s, "manifests", "networkpolicies")}`);
    const { objects } = await render({
      networkpolicies: { enabled: true, defaultDeny: true },
      prometheus: { metricsPort: 9120 },
    });
    const policies = (all: Kubernetes[]) =>
      all.filter(({ kind }) => kind === "NetworkPolicy").map((object) => likeManifests(object));
    expect(policies(objects)).toEqual(policies(documents(text) as Kubernetes[]).reverse());
    expect(policies(objects).map(({ metadata }) => metadata.name)).toEqual(["default-deny", "controller"]);
  });

  test("the API server accepts every object, and applying them again changes nothing", async () => {
    await cluster.run("create namespace metallb-system");
    // Kinds of the Prometheus operator, Ingresses and HTTPRoutes are not served here.
    const { objects } = await render(everything);
    const served = objects.filter(
      ({ apiVersion, kind }) =>
        !String(apiVersion).startsWith("monitoring.coreos.com") && !/Ingress|HTTPRoute/.test(kind),
    );
    const text = served.map((object) => stringify(object)).join("---\n");
    const applied = await cluster.run("apply --server-side -f -", text);
    expect(applied).toContain("daemonset.apps/metallb-speaker serverside-applied");
    expect(applied.trim().split("\n").length).toBe(served.length);
  }, 60_000);
});

test("the templates made from the manifests are up to date", async () => {
  const { madeTemplates } = await import("#tools/chart/build.ts");
  for (const [path, text] of madeTemplates()) {
    const stored = readFileSync(join(chart, "templates", path), "utf8");
    if (stored !== text) throw new Error(`k8s/chart/templates/${path} is stale: run "bun run rendered"`);
  }
});
