import { expect, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

test.skipIf(lacking !== undefined)(
  `with --mark-dead-pods, "cut" marks the Pod that What if has listed, and "heal" undoes it${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const env = await FailoverEnvironment.start(3, ["--mark-dead-pods"]);
    await using _ = { [Symbol.asyncDispose]: () => env.stop() };
    const { cluster } = env;
    await cluster.kubectl("scale", "deployment/demo", "--replicas=3");
    await cluster.kubectl("rollout", "status", "deployment/demo");
    await env.serve("web");
    // Among so many slices the controller watches only those of its own Services, and the mark also depends on another.
    const items = Array.from({ length: 150 }, (_, at) => ({
      ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4", endpoints: [] },
      metadata: { name: `other-${at}`, labels: { "kubernetes.io/service-name": `other-${at}` } },
    }));
    const inner = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "inner" },
      spec: { selector: { app: "demo" }, ports: [{ port: 80 }] },
    };
    await cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items: [inner, ...items] }));
    await env.untilSettled();
    const { markedPods } = await (await cluster.get("controller", "/api/v1/speakers/node3/failure")).json();
    expect(markedPods).toEqual([{ namespace: "default", name: expect.stringMatching(/^demo-/) }]);
    const ready = async () =>
      JSON.parse(await cluster.kubectl("get", "pod", markedPods[0].name, "-o=json")).status.conditions.find(
        ({ type }) => type === "Ready",
      );

    await cluster.control({ verb: "cut", station: "node3", cut: "bridge" });
    await eventually("an event says why", async () =>
      /MetalLBNodeDead.*controller-.*no other node can reach node3/.test(
        await cluster.kubectl("get", "events"),
      ),
    );
    expect(await ready()).toMatchObject({ status: "False", reason: "MetalLBNodeDead" });
    await cluster.control({ verb: "heal", station: "node3" });
    await eventually("the Pod is ready again", async () => (await ready()).status === "True");
  },
  120_000,
);
