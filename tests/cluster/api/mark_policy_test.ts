/** SECURITY.md: what the admission policy lets the controller's account do to a Pod. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { join } from "node:path";
import { connectKubernetes, type KubeClient, resources } from "#k8s/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { namespace, root } from "./support.ts";

const lacking = ControlPlane.missing();
const gate = "example.com/gate";
const ready = { status: "True" };
const notReady = { status: "False" };
const mark = { status: "False", reason: "MetalLBNodeDead" };
const optOut = { metadata: { annotations: { "metallb.io/mark-when-dead": "false" } } };
const refused = (text: string): RegExp => new RegExp(`^the controller may.*${text}`);

/** A patch with the conditions of a healthy Pod, but for these. */
function having(Ready: object, others: object = {}) {
  const all = Object.entries({ Ready, Initialized: ready, ContainersReady: ready, [gate]: ready, ...others });
  return { status: { conditions: all.flatMap(([type, fields]) => (fields ? { type, ...fields } : [])) } };
}

describe.skipIf(lacking !== undefined)(`the policy for marks${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let admin: KubeClient;
  let controller: KubeClient;

  async function createPod({ status }: { status: object }, namespace = "default") {
    const name = crypto.randomUUID();
    const ownerReferences = [
      { apiVersion: "apps/v1", kind: "ReplicaSet", name, uid: name, controller: true },
    ];
    await admin.create(resources.pods, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name, ownerReferences, labels: { app: "web" } },
      spec: {
        nodeName: "node1",
        readinessGates: [{ conditionType: gate }],
        containers: [{ name: "web", image: "web" }],
      },
    });
    const pod = { namespace, name, subresource: "status" };
    await admin.patch(resources.pods, pod, "merge", { status: { phase: "Running", ...status } });
    return pod;
  }

  const outcome = (pod: object, patch: object): Promise<string> =>
    controller.patch(resources.pods, pod, "merge", patch).then(
      () => "allowed",
      ({ code, message }) => /the controller may.*/.exec(message)?.[0] ?? `${code} ${message}`,
    );

  beforeAll(async () => {
    plane = await ControlPlane.start(undefined, { "disable-admission-plugins": "ServiceAccount" });
    await plane.kubectl("create", "namespace", namespace);
    await plane.kubectl("-n", namespace, "create", "serviceaccount", "controller");
    const folder = `${root}/k8s/manifests/marked-pods`;
    await plane.kubectl("create", "-f", `${folder}/rights.yaml`, "-f", `${folder}/policy.yaml`);
    const config = await Bun.file(plane.kubeconfig).json();
    config.users[0].user.token = (
      await plane.kubectl("-n", namespace, "create", "token", "controller")
    ).trim();
    const ownConfig = join(plane.layout.directory, "controller");
    await Bun.write(ownConfig, JSON.stringify(config));
    admin = (await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" })).client;
    controller = (await connectKubernetes({ kubeconfig: ownConfig, userAgent: "test" })).client;
    await plane.audit.intend(/^controller patch pods\/.*: 422/);
    await eventually("the policy is in force", async () =>
      refused("metadata").test(await outcome(await createPod(having(ready)), optOut)),
    );
  }, 180_000);
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test("a ready Pod gets the mark and loses it, also if it has opted out meanwhile", async () => {
    const pod = await createPod(having(ready));
    expect(await outcome(pod, having(mark))).toBe("allowed");
    await admin.patch(resources.pods, pod, "merge", optOut);
    expect(await outcome(pod, having(ready))).toBe("allowed");
    expect(await outcome(pod, having(mark))).toMatch(refused("that others can replace"));
  });

  test("a namespace can opt out", async () => {
    await admin.patch(resources.namespaces, { name: namespace }, "merge", optOut);
    await eventually("the mark is refused", async () =>
      refused("that others can replace").test(
        await outcome(await createPod(having(ready), namespace), having(mark)),
      ),
    );
  });

  test("the second replica's mark is a conflict, and no refusal", async () => {
    const pod = await createPod(having(ready));
    const { resourceVersion } = (await admin.get(resources.pods, pod.name, pod.namespace)).metadata;
    const patch = { metadata: { resourceVersion }, ...having(mark) };
    expect(await outcome(pod, patch)).toBe("allowed");
    expect(await outcome(pod, patch)).toStartWith("409");
  });

  test.each([
    ["that the node controller has given up", notReady],
    ["that its kubelet finds not ready", { ...notReady, reason: "ContainersNotReady" }],
    ["whose readiness is unknown", { status: "Unknown" }],
    ["without the condition", undefined],
  ])("a Pod %s is neither made ready, nor marked on the way there", async (_, before) => {
    const pod = await createPod(having(before));
    for (const after of [ready, mark])
      expect(await outcome(pod, having(after))).toMatch(refused("a ready Pod's"));
  });

  test("a ready Pod never has our reason, which the node controller would keep", async () => {
    for (const before of [ready, mark])
      expect(await outcome(await createPod(having(before)), having({ ...mark, ...ready }))).toMatch(
        refused("a ready Pod's"),
      );
  });

  test.each([
    ["a container is not ready", { ContainersReady: notReady }],
    ["nothing is known of the containers", { ContainersReady: undefined }],
    ["a readiness gate is closed", { [gate]: notReady }],
    ["a readiness gate has no condition", { [gate]: undefined }],
  ])("the mark stays if %s", async (_, others) => {
    const pod = await createPod(having(mark, others));
    expect(await outcome(pod, having(ready, others))).toMatch(refused("undo a mark only"));
    for (const after of [ready, mark])
      expect(await outcome(pod, having(after))).toMatch(refused("a ready Pod's"));
  });

  test("the mark stays on a Pod that has failed or is being deleted", async () => {
    const failed = await createPod({ status: { ...having(mark).status, phase: "Failed" } });
    const deleted = await createPod(having(mark));
    await admin.remove(resources.pods, deleted.name, deleted.namespace);
    for (const pod of [failed, deleted])
      expect(await outcome(pod, having(ready))).toMatch(refused("undo a mark only"));
  });

  test.each([
    ["a mark", ready, mark],
    ["its removal", mark, ready],
  ])("nothing else changes with %s", async (_, before, after) => {
    const pod = await createPod(having(before));
    for (const [{ metadata, status }, refusal] of [
      [{ metadata: { labels: { app: "other" } } }, "metadata"],
      [{ metadata: { labels: null } }, "metadata"],
      [{ metadata: { finalizers: ["example.com/stay"] } }, "metadata"],
      [{ status: { podIP: "10.0.0.1", podIPs: [{ ip: "10.0.0.1" }] } }, "only a Pod's conditions"],
      [{ status: { phase: "Failed" } }, "only a Pod's conditions"],
      [having(after, { Initialized: undefined }), "Ready to False"],
      [having(after, { Initialized: mark }), "Ready to False"],
    ])
      expect(await outcome(pod, { metadata, status: { ...having(after).status, ...status } })).toMatch(
        refused(refusal),
      );
  });
});
