// @lane cluster
/** The messages about incidents on a cluster like that of K3s: one server that also runs Pods, and a Pod network that masquerades. */
import { expect, onTestFinished, setDefaultTimeout, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ownPrograms } from "../bench/kubernetes/programs.ts";
import { serviceObject } from "../lasting/workload.ts";
import { addressesIn, shapes } from "../network/shapes.ts";
import { eventually } from "../support/eventually.ts";
import { Cluster, patienceMs } from "./harness/cluster.ts";
import { usualRouter } from "./harness/configuration.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { listOf } from "./harness/objects.ts";
import { leadingServer } from "./harness/servers.ts";
import { ClusterSite } from "./lasting/site.ts";

setDefaultTimeout(4 * patienceMs);
const lacking = Cluster.missing() ?? missingPrograms("traefik", "coredns");
const shape = shapes["one-server"];
const router = { ...usualRouter, holdSeconds: 9 };
/** The new controllers have begun to observe by then. */
const settleMs = 10_000;

test.skipIf(lacking !== undefined)(
  `a webhook hears that the only server has died and which Service is down, and later that it is back${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const { recommended } = await ownPrograms();
    const site = await ClusterSite.start(recommended, { shape, router }, 1, false, {
      hasOverlay: true,
    });
    const { cluster } = site.installed;
    onTestFinished(() => cluster.remove());
    const server = await leadingServer(cluster);
    const messages = await startReceiver(cluster);
    const { ipv4: address } = addressesIn(shape.poolSubnet, 250);
    const lonely = serviceObject({ name: "lonely", address, policy: "Cluster" });
    lonely.spec.selector.on = server;
    await cluster.apply(listOf([lonely]));
    const curl = ["curl", "-fsS", "-m1", "--noproxy", "*", `http://${address}/`];
    await eventually("the Service answers", () => cluster.exec("client", ...curl), patienceMs);
    await Bun.sleep(settleMs);
    expect(messages()).toEqual([]);

    const told = (status: string) =>
      eventually(
        `a message says that the incident has ${status}`,
        async () => messages().find((each) => each.status === status && each.nodes.includes(server)),
        patienceMs,
      );
    const cutAt = Date.now();
    await cluster.stop(server);
    const started = await told("started");
    console.log(`${Date.now() - cutAt} ms after the power cut:\n${started.text}`);
    expect(started.services).toContain("default/lonely");
    await site.admin.boot(server);
    const ended = await told("ended");
    console.log(`${ended.text}\n${messages().map(({ id }) => id)}`);
    expect(ended.services).toContain("default/lonely");
  },
);

/** Starts a webhook on the client, and gives the controllers its URL. The result returns the messages so far. */
async function startReceiver(cluster: Cluster): Promise<() => object[]> {
  const [port, file] = [8099, join(cluster.state, "notifications.jsonl")];
  writeFileSync(file, "");
  const append = `require("node:fs").appendFileSync(${JSON.stringify(file)}, await request.text() + "\\n")`;
  const serve = `Bun.serve({ port: ${port}, async fetch(request) { ${append}; return new Response("ok"); } })`;
  await cluster.startDaemon("receiver", "client", [process.execPath, "-e", serve]);
  const [{ prefsrc: address }] = JSON.parse(
    await cluster.exec("client", "ip", "-j", "route", "get", cluster.layout.address),
  );
  const system = (...args: string[]): Promise<string> => cluster.kubectl("-n=metallb-system", ...args);
  await system("create", "secret", "generic", "hook", `--from-literal=url=http://${address}:${port}/hook`);
  const add = (path: string, value: unknown) => ({ op: "add", path: `/spec/template/spec/${path}/-`, value });
  const patch = [
    add("volumes", { name: "hook", secret: { secretName: "hook" } }),
    add("containers/0/volumeMounts", { name: "hook", mountPath: "/etc/hook" }),
    add("containers/0/args", "--notification-url-file=/etc/hook/url"),
  ];
  await system("patch", "deployment/controller", "--type=json", "-p", JSON.stringify(patch));
  await system("rollout", "status", "deployment/controller");
  return () => Bun.JSONL.parse(readFileSync(file, "utf8"));
}
