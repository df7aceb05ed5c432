// @lane quiet
/** MetalLB's own end-to-end scenarios for layer 2, where no other test covers them. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { FailoverEnvironment, lacking } from "./failover/environment.ts";

describe.skipIf(lacking !== undefined)(
  `choice of the announcer${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let env: FailoverEnvironment;
    beforeAll(async () => {
      env = await FailoverEnvironment.start();
    }, 90_000);
    afterEach(async () => {
      await env?.cleanUp();
      await advertise({});
    }, 60_000);
    afterAll(() => env?.stop());

    /** The pool's only advertisement. */
    async function advertise(spec: object): Promise<void> {
      await env.cluster.kubectl("delete", "l2advertisements", "-A", "-l", "temporary");
      await applyAdvertisement({ name: "example" }, spec);
    }

    /** One more, until the next {@link advertise}. */
    const beside = (name: string, spec: object) =>
      applyAdvertisement({ name, labels: { temporary: "true" } }, spec);

    async function applyAdvertisement(metadata: object, spec: object): Promise<void> {
      await env.applyObject({
        apiVersion: "metallb.io/v1beta1",
        kind: "L2Advertisement",
        metadata: { ...metadata, namespace: "metallb-system" },
        spec: { ipAddressPools: ["first-pool"], ...spec },
      });
    }

    const onNode = (...nodes: string[]) => ({
      nodeSelectors: [
        { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: nodes }] },
      ],
    });
    const preferring = (label: string, weight = 50) => ({
      preferredNodeSelectors: [{ weight, preference: { matchLabels: { [label]: "yes" } } }],
    });
    const label = (node: string, ...labels: string[]) =>
      env.cluster.kubectl("label", "node", node, ...labels);

    test("NetworkUnavailable or the exclude label moves the announcement away and back", async () => {
      const { address, announcer } = await env.serve("excluded");
      const unavailable = (status: "True" | "False") => {
        const conditions = [{ type: "NetworkUnavailable", status, reason: "Test", message: "" }];
        const patch = JSON.stringify({ status: { conditions } });
        return env.cluster.kubectl("patch", "node", announcer, "--subresource=status", "-p", patch);
      };
      const exclude = "node.kubernetes.io/exclude-from-external-load-balancers";
      onTestFinished(async () => {
        await unavailable("False");
        await label(announcer, `${exclude}-`);
      });
      await unavailable("True");
      const deputy = await env.announcer(address, (node) => node !== announcer);
      await unavailable("False");
      await env.announcer(address, (node) => node === announcer);
      await label(announcer, `${exclude}=`);
      await env.announcer(address, (node) => node === deputy);
      await label(announcer, `${exclude}-`);
      await env.announcer(address, (node) => node === announcer);
      await eventually("it answers", async () => (await env.lan.answerer(address)) === announcer);
    }, 60_000);

    test("a Service of another loadBalancerClass gets no address", async () => {
      await env.applyObject({
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "other-class", labels: { temporary: "true" } },
        spec: { type: "LoadBalancer", loadBalancerClass: "example.com/foo", ports: [{ port: 80 }] },
      });
      // A later Service of our class gets an address, so the controller has skipped the other one.
      await env.serve("our-class");
      expect(
        await env.cluster.kubectl("get", "service", "other-class", "-o", "jsonpath={.status.loadBalancer}"),
      ).toBe("{}");
    }, 60_000);

    test("the announcement follows nodeSelectors, and a label brings it back", async () => {
      const { address } = await env.serve("by-node");
      for (const node of ["node1", "node2", "node3"]) {
        await advertise(onNode(node));
        await env.announcer(address, (announcer) => announcer === node);
      }
      await advertise({ nodeSelectors: [{ matchLabels: { announces: "yes" } }] });
      await eventually("no node announces", async () => (await env.announced(address)).length === 0);
      expect(await env.lan.answerers(address)).toEqual([]);
      await label("node2", "announces=yes");
      await env.announcer(address, (announcer) => announcer === "node2");
      await label("node2", "announces-");
    }, 60_000);

    test("no node answers on an interface that does not exist, and an event gives the reason", async () => {
      await advertise({ interfaces: ["wlan7"] });
      await env.apply("no-interface");
      await eventually("the event is there", async () =>
        (await env.events("no-interface", "announceFailed")).some((message) => message.includes("wlan7")),
      );
      const address = await env.cluster.kubectl(
        "get",
        "service",
        "no-interface",
        "-o",
        "jsonpath={.status.loadBalancer.ingress[0].ip}",
      );
      expect(await env.lan.answerers(address)).toEqual([]);
      await advertise({ interfaces: ["eth0"] });
      await eventually("it is answered", () => env.lan.answerer(address));
    }, 60_000);

    test("the advertisements' interfaces decide which node answers on which segment", async () => {
      await env.lan.addSegment();
      const { name, address, announcer } = await env.serve("by-interface");
      const answered = async (first: string[], second: string[]) => {
        await eventually(`${first.join() || "nobody"} and ${second.join() || "nobody"} answer`, async () => {
          const asked = await Promise.all([
            env.lan.answerers(address),
            env.lan.answerers(address, 3, "eth1"),
          ]);
          const [onFirst, onSecond] = asked.map((names) => [...new Set(names)].join());
          return onFirst === first.join() && onSecond === second.join();
        });
      };
      // Unless it is listed, an interface is used only if it has an address, or no other has the subnet.
      await answered([announcer], []);
      await env.lan.run(announcer, "ip", "addr", "add", "172.31.9.2/24", "dev", "eth1");
      await answered([announcer], [`${announcer}/eth1`]);
      await advertise({ interfaces: ["eth1"] });
      await answered([], [`${announcer}/eth1`]);
      await eventually("ServiceL2Status lists that interface", async () => {
        const { items } = (await env.cluster.json("get", "servicel2statuses", "-A")) as {
          items: { status?: { serviceName?: string; interfaces?: { name: string }[] } }[];
        };
        const own = items.filter(({ status }) => status?.serviceName === name);
        return own.length === 1 && own[0]?.status?.interfaces?.map((each) => each.name).join() === "eth1";
      });
      await advertise({ interfaces: ["eth0"] });
      await answered([announcer], []);
      await advertise({ interfaces: ["eth0"] });
      await beside("second", { interfaces: ["eth1"] });
      await answered([announcer], [`${announcer}/eth1`]);
      const [other = ""] = ["node1", "node2", "node3"].filter((node) => node !== announcer);
      await advertise({ interfaces: ["eth1"], ...onNode(other) });
      await answered([], [`${other}/eth1`]);
    }, 60_000);

    test("an advertisement with serviceSelectors announces the Services with the label, and follows the label", async () => {
      await advertise({ serviceSelectors: [{ matchLabels: { tier: "web" } }] });
      const { name, address } = await env.serve("by-label", { labels: { tier: "web" } });
      await env.cluster.kubectl("label", "service", name, "tier=db", "--overwrite");
      await eventually("no node announces", async () => (await env.announced(address)).length === 0);
      await env.cluster.kubectl("label", "service", name, "tier=web", "--overwrite");
      await env.announcer(address);
    }, 60_000);

    test("preferences move the announcement among the candidates, and weights add up", async () => {
      const { address, announcer: natural } = await env.serve("preferred");
      const [first = "", second = ""] = ["node1", "node2", "node3"].filter((node) => node !== natural);
      const announces = (node: string) => env.announcer(address, (announcer) => announcer === node);
      await label(first, "prefer-a=yes");
      await label(second, "prefer-b=yes");
      await advertise(preferring("prefer-a"));
      await announces(first);
      await advertise(preferring("prefer-b"));
      await announces(second);
      await advertise({ ...onNode(natural, first), ...preferring("prefer-a") });
      await announces(first);
      // A preference does not make a node a candidate.
      await advertise({ ...onNode(natural), ...preferring("prefer-a") });
      await announces(natural);
      await advertise(preferring("prefer-b", 60));
      await beside("more-a", preferring("prefer-a", 60));
      await label(first, "prefer-c=yes");
      await beside("more-c", preferring("prefer-c", 50));
      await announces(first);
      await label(first, "prefer-a-", "prefer-c-");
      await announces(second);
      await label(second, "prefer-b-");
      await announces(natural);
    }, 60_000);
  },
);
