/** The commands that `status` and `explain` print for workloads with volumes, and for objects that another tool manages. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { connectKubernetes, type KubeClient, resources } from "#k8s/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { metallb } from "../harness/objects.ts";
import {
  createService,
  installDefinitions,
  namespace,
  pool,
  runMetallb,
  startController,
} from "./support.ts";

setDefaultTimeout(240_000);
const lacking = ControlPlane.missing() ?? missingPrograms("kube-controller-manager");

const withVolume = (source: object) => ({ pod: { volumes: [{ name: "data", ...source }] } });
const flux = { "kustomize.toolkit.fluxcd.io/name": "apps" };
const containers = [{ name: "main", image: "main" }];
const withStorage = {
  claim: withVolume({ persistentVolumeClaim: { claimName: "data" } }),
  "host-path": withVolume({ hostPath: { path: "/data" } }),
  nfs: withVolume({ nfs: { server: "192.0.2.200", path: "/data" } }),
};
const notToPatch = {
  autoscaled: {},
  flux: { metadata: { labels: flux } },
  helm: { metadata: { annotations: { "meta.helm.sh/release-name": "traefik" } } },
  k0s: { metadata: { labels: { "k0s.k0sproject.io/stack": "coredns" } } },
  operator: {
    metadata: { ownerReferences: [{ apiVersion: "example.com/v1", kind: "App", name: "a", uid: "1" }] },
  },
  pinned: { pod: { nodeSelector: { "kubernetes.io/hostname": "node1" } } },
  recreate: { spec: { strategy: { type: "Recreate" } } },
};
const workloads = { ...withStorage, ...notToPatch, web: withVolume({ emptyDir: {} }) };

describe.skipIf(lacking !== undefined)(`printed commands${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let client: KubeClient;
  const printed = async (...args: string[]) => (await runMetallb(plane, ...args)).stdout;
  const paste = (output: string, command: RegExp) =>
    must(["sh", "-c", output.match(command)[0]], { env: plane.env });
  const setStatus = (resource, { metadata }, status: object) =>
    client.patch(resource, { ...metadata, subresource: "status" }, "merge", { status });
  const setReady = (pod, podIP: string) =>
    setStatus(resources.pods, pod, {
      phase: "Running",
      podIP,
      conditions: [{ type: "Ready", status: "True" }],
    });
  const create = (resource, object: object) => {
    const apiVersion = [resource.group, resource.version].filter(Boolean).join("/");
    return client.create(resource, { apiVersion, kind: resource.kind, ...object });
  };

  /** There is no scheduler, kubelet or speaker, so this writes what they would: the Pod runs on node1, which announces it. */
  async function deploy([name, { metadata, spec, pod }], index: number): Promise<void> {
    const place = { name, namespace: "default" };
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers, ...pod } };
    await create(resources.deployments, {
      metadata: { ...place, ...metadata },
      spec: { selector: { matchLabels: labels }, template, ...spec },
    });
    await create(resources.services, {
      metadata: place,
      spec: { type: "LoadBalancer", selector: labels, ports: [{ port: 80 }] },
    });
    const firstPod = async () =>
      (await client.list(resources.pods, { labelSelector: `app=${name}` })).items[0];
    const created = await eventually(`${name} has a Pod`, firstPod, 120_000, 1_000);
    const bindings = { ...resources.pods, plural: "bindings", kind: "Binding" };
    await create(bindings, {
      metadata: { ...place, name: created.metadata.name },
      target: { name: "node1" },
    });
    await setReady(created, `10.244.0.${index + 1}`);
    const announced = await create(resources.serviceL2Statuses, { metadata: { name, namespace }, spec: {} });
    await setStatus(resources.serviceL2Statuses, announced, {
      node: "node1",
      serviceName: name,
      serviceNamespace: "default",
    });
  }

  beforeAll(async () => {
    plane = await ControlPlane.start();
    ({ client } = await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" }));
    await plane.startPart("kube-controller-manager");
    await installDefinitions(plane);
    await plane.apply(
      pool("lan", "192.0.2.1-192.0.2.99") + JSON.stringify(metallb("L2Advertisement", "all", {})),
    );
    const nodes = ["node1", "node2"];
    for (const name of nodes) await create(resources.nodes, { metadata: { name } });
    {
      await using _ = await startController(plane);
      await Promise.all(Object.entries(workloads).map(deploy));
      const isServed = async () =>
        !/<pending>|<unset>/.test(await plane.kubectl("get", "services,endpointslices"));
      await eventually("each Service has an address and an endpoint", isServed, 120_000, 500);
    }
    // The controller manager would soon find that the nodes have no kubelet.
    await plane.stopPart("kube-controller-manager");
    for (const nodeName of nodes) {
      const metadata = { name: nodeName, namespace, labels: { app: "metallb", component: "speaker" } };
      await setReady(await create(resources.pods, { metadata, spec: { nodeName, containers } }), "127.0.0.1");
    }
    await plane.kubectl("autoscale", "deployment/autoscaled", "--max=3");
  });
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test.each(Object.keys(withStorage))(
    "a Pod with a %s volume is neither scaled nor expected to move",
    async (name) => {
      const output = await printed("explain", name);
      expect(output).toContain(`default/${name} may be down until the node is back`);
      expect(output).not.toMatch(/kubectl|6 min/);
    },
  );

  test.each(Object.keys(notToPatch))(
    "the Deployment %s gets a link to the manual and no command",
    async (name) => {
      const output = await printed("explain", name);
      expect(output).not.toContain("kubectl");
      expect(output).toContain("docs/forecast.md#add-a-second-pod");
    },
  );

  test("a user who may not read Pods gets a lower bound and no command", async () => {
    await plane.kubectl(
      "create",
      "clusterrole",
      "reader",
      "--verb=get,list,watch",
      "--resource=services,nodes,namespaces,endpointslices,events",
    );
    await plane.kubectl("create", "clusterrolebinding", "reader", "--clusterrole=reader", "--user=reader");
    await plane.kubectl(
      "-n",
      namespace,
      "create",
      "rolebinding",
      "reader",
      "--clusterrole=cluster-admin",
      "--user=reader",
    );
    const config = JSON.parse(readFileSync(plane.kubeconfig, "utf8"));
    config.users[0].user.as = "reader";
    const file = `${plane.kubeconfig}-reader`;
    writeFileSync(file, JSON.stringify(config));
    const output = await printed("explain", "web", "--kubeconfig", file);
    expect(output).toContain("default/web is down for at least 6 min");
    expect(output).not.toContain("kubectl");
  });

  test("a stateless Deployment gets a command that works", async () => {
    const output = await printed("explain", "web");
    expect(output).toContain("default/web is down for about 6 min");
    await paste(output, /kubectl .*/);
    expect(await plane.kubectl("get", "deployment/web", "-o=jsonpath={.spec.replicas}")).toBe("2");
  });

  test("status offers a patch of a Service only while no tool manages it", async () => {
    const [label] = Object.keys(flux);
    await createService(plane, "waiting");
    await plane.kubectl("annotate", "service/waiting", "metallb.io/address-pool=absent");
    await plane.kubectl("label", "service/waiting", `${label}=apps`);
    const output = await printed("status");
    expect(output).toContain("Flux (apps) manages Service waiting");
    expect(output).not.toContain("--type merge");
    await plane.kubectl("label", "service/waiting", `${label}-`);
    await paste(await printed("status"), /kubectl .*--type merge.*/);
    expect(await plane.kubectl("get", "service/waiting", "-o=yaml")).not.toContain("absent");
  });
});
