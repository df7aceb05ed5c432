// @lane cluster
/** Nodes that also run the control plane, with Traefik and CoreDNS on each. Each shape has a cluster of its own. */
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { defaultResetDelayMs } from "#core/time/mod.ts";
import { type Calls, callersOf, requests } from "../bench/kubernetes/callers.ts";
import { ownPrograms } from "../bench/kubernetes/programs.ts";
import { electionOrder } from "../e2e/support/election_order.ts";
import { untilHealthy } from "../lasting/round.ts";
import { backend, dns, serviceObject, servicesOf } from "../lasting/workload.ts";
import { addressesIn, serversOf, shapes } from "../network/shapes.ts";
import { eventually } from "../support/eventually.ts";
import { Cluster, patienceMs } from "./harness/cluster.ts";
import { usualRouter } from "./harness/configuration.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { dropFrames, persistently } from "./harness/injections.ts";
import { listOf } from "./harness/objects.ts";
import type { NodeName } from "./harness/plan.ts";
import { leadingServer } from "./harness/servers.ts";
import { ClusterSite } from "./lasting/site.ts";

setDefaultTimeout(4 * patienceMs);
const lacking = Cluster.missing() ?? missingPrograms("traefik", "coredns");
const router = { ...usualRouter, holdSeconds: 9 };
const powerCutMs = 30_000;
/** Without the speakers' rules, a third of the requests fail until Kubernetes has removed the dead Pods, which takes 15 s at least. */
const failedMax = { ingress: 50, other: 30 };

for (const [name, proxyMode] of [
  ["one-server", "iptables"],
  ["three-servers", "nftables"],
] as const) {
  const title = `the shape ${name}, kube-proxy in ${proxyMode} mode${lacking ? ` (needs ${lacking})` : ""}`;
  describe.skipIf(lacking !== undefined)(title, () => {
    const shape = shapes[name];
    let site: ClusterSite;
    let cluster: Cluster;

    beforeAll(async () => {
      site = await ClusterSite.start((await ownPrograms()).recommended, { shape, router }, 1, false, {});
      ({ cluster } = site.installed);
      await cluster.setProxyMode(proxyMode);
    });
    afterAll(() => cluster?.remove());
    beforeEach(async () => {
      await site.installed.recover();
      await using client = await site.startClient();
      expect(await untilHealthy(site, client)).toEqual([]);
    });

    test("a server that is unreachable for 2 s breaks no connection, not even through the ingress or to a cluster IP", async () => {
      const server = await leadingServer(cluster);
      const broken = await site.holdConnections(async () => {
        await dropFrames(cluster, server, 2);
        await Bun.sleep(2 * defaultResetDelayMs);
      });
      const names = [...servicesOf(shape), backend].map((service) => service.name);
      expect(broken).toEqual(Object.fromEntries(names.map((service) => [service, 0])));
    });

    test("a power cut of the leading server fails few requests through the ingress, to a cluster IP and to DNS", async () => {
      const server = await leadingServer(cluster);
      const paths = pathsOf(cluster.nodes.findLast((node) => node !== server));
      const callers = await callersOf(
        cluster,
        Object.values(paths).map((calls) => ({ ...calls, hasFreshPorts: true })),
      );
      await callers.begin();
      const cutAt = Date.now();
      await cutPower(server);
      await Bun.sleep(powerCutMs);
      const lost = await callers.end();
      const failed = Object.keys(paths).map((path, at) => ({ path, count: lost[at].length }));
      for (const [at, { path, count }] of failed.entries()) {
        const bySecond = Map.groupBy(lost[at], (time) => Math.floor((time - cutAt) / 1_000));
        const when = Array.from(bySecond, ([second, { length }]) => `${length} in second ${second}`);
        console.log(
          `${name}, ${path}: ${count} of ${powerCutMs / requests.everyMs} failed (${when.join(", ")})`,
        );
      }
      expect(failed.filter(({ path, count }) => count >= (failedMax[path] ?? failedMax.other))).toEqual([]);
    });

    if (serversOf(shape).length > 1)
      test("after a server's power cut, new Services answer before Kubernetes has noticed it", async () => {
        // A new Service needs our leader for its address, and kube-controller-manager for its endpoints.
        const leaders = [await nodeOfOurLeader(cluster), await leadingServer(cluster)];
        const server = cluster.nodes.find((node) => !leaders.includes(node));
        const others = cluster.nodes.filter((node) => node !== server);
        const services = others.map((node) => ({
          name: `new-on-${node}`,
          address: wonBy(node),
          policy: "Cluster",
        }));
        const manifest = listOf(services.map((service) => serviceObject(service)));
        const cutAt = Date.now();
        await cutPower(server);
        onTestFinished(() =>
          persistently(cluster, "delete", "service", ...services.map((each) => each.name)),
        );
        await eventually(
          "the API works",
          () => cluster.kubectlWith(manifest, "apply", "--request-timeout=3s"),
          patienceMs,
        );
        const createdAt = Date.now();
        const urls = services.map(({ address }) => `http://${address}/`);
        const curl = ["curl", "-fsS", "--fail-early", "-m0.5", "--noproxy", "*", ...urls];
        await eventually("the new Services answer", () => cluster.exec("client", ...curl), patienceMs, 100);
        console.log(
          `created ${createdAt - cutAt} ms after the power cut, and answering ${Date.now() - createdAt} ms later`,
        );
        expect(await cluster.kubectl("get", "node", server)).toContain(" Ready ");
        // By chance, none of the watches that these Services needed may have led to the dead server.
        const reopened = site.installed.logsSince(cutAt).match(/node\d \w+(?= .*API server is dead)/g);
        expect(reopened).toContainValues([
          ...others.map((node) => `${node} speaker`),
          `${leaders[0]} controller`,
        ]);
      });

    /** The node boots again when the test ends. */
    async function cutPower(node: NodeName): Promise<void> {
      onTestFinished(() => site.admin.boot(node));
      await cluster.stop(node);
    }

    /** The calls inside the cluster start on that node. */
    function pathsOf(node: NodeName): Record<string, Calls> {
      return {
        ingress: { addresses: [servicesOf(shape).find(({ isIngress }) => isIngress).address] },
        "cluster IP from a Pod": { addresses: [backend.address], from: node, app: dns.app },
        "cluster IP from one of its own Pods": { addresses: [backend.address], from: node, app: backend.app },
        "cluster IP from the node": { addresses: [backend.address], on: node },
        DNS: { addresses: [dns.address], from: node, app: backend.app, isDns: true },
      };
    }

    /** An address at the end of the pool, which no other Service has, and which that node announces. */
    function wonBy(node: NodeName): string {
      const last = Array.from({ length: 50 }, (_, at) => addressesIn(shape.poolSubnet, 250 - at).ipv4);
      return last.find((address) => electionOrder(address, cluster.nodes)[0] === node);
    }
  });
}

async function nodeOfOurLeader(cluster: Cluster): Promise<NodeName> {
  const get = (...args: string[]): Promise<string> => cluster.kubectl("-n=metallb-system", "get", ...args);
  const [pod] = (await get("lease", "metallb-controller", "-o=jsonpath={..holderIdentity}")).split("_");
  return await get("pod", pod, "-o=jsonpath={.spec.nodeName}");
}
