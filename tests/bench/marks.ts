/** A node loses power, with `--mark-dead-pods`: for how long requests through Traefik and to a cluster IP are lost. */
import { Command, Option } from "commander";
import { commandOf } from "../cluster/harness/control_plane.ts";
import { pauseImage } from "../cluster/harness/images.ts";
import { appClusterIp, ingressAddress, installIngress } from "../cluster/harness/ingress.ts";
import { listOf, metallb, web } from "../cluster/harness/objects.ts";
import { nodes } from "../cluster/harness/plan.ts";
import { usualManagerRate } from "../cluster/harness/servers.ts";
import { shapes } from "../network/shapes.ts";
import { callersOf } from "./kubernetes/callers.ts";
import { Installed } from "./kubernetes/installed.ts";
import { ownPrograms } from "./kubernetes/programs.ts";
import { table } from "./measure.ts";

/** Traefik takes a change at once only if its last one is 2 s old. */
const restMs = 4_000;
const managerStartMs = 20_000;

const options = new Command("bun run bench marks")
  .option("--tries <count>", "the nodes take turns", Number, 10)
  .option("--pods <count>", "further Pods on node1, each with a Service of its own", Number, 0)
  .option("--others <count>", "further Services of type ClusterIP, without Pods", Number, 0)
  .option("--stacked", "the nodes are the control plane, and lose their link instead of their power")
  .addOption(
    new Option("--ours <name>", "our installation").choices(["marks", "recommended"]).default("marks"),
  )
  .parse()
  .opts<{ tries: number; pods: number; others: number; ours: string; stacked?: true }>();
const faultMs = options.stacked ? 30_000 : 8_000;

/** Every such Service also has one Pod on node2, which has all their labels. */
const apps = Array.from({ length: options.pods }, (_, index) => `app${index}`);
const deployment = (name: string, nodeName: string, of: string[]) => {
  const labels = { name, ...Object.fromEntries(of.map((app) => [app, "yes"])) };
  const template = { metadata: { labels }, spec: { nodeName, containers: [{ name, image: pauseImage }] } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: { name } }, template },
  };
};
const many = apps.flatMap((name) => [
  deployment(name, "node1", [name]),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { [name]: "yes" }, ports: [{ port: 80 }] },
  },
]);
const objects = [
  metallb("IPAddressPool", "ingress", { addresses: [`${ingressAddress}/32`] }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => web(node)),
];

const shape = shapes[options.stacked ? "three-servers" : "flat"];
const installed = await Installed.start((await ownPrograms())[options.ours], objects, [], { shape });
const { cluster } = installed;
const system = (...args: string[]) => cluster.kubectl("-n", "metallb-system", ...args);
await installed.play("create", options.others);
// Both controllers have started on one node.
await system("delete", "pods", "-l", "component=controller");
await installIngress(cluster);
if (apps.length > 0) await cluster.apply(listOf([...many, deployment("others", "node2", apps)]));
await installed.recover();
if (!options.stacked) {
  const manager = "kube-controller-manager";
  await cluster.stop(manager);
  await cluster.startDaemon(manager, "control", commandOf(manager, cluster.layout, usualManagerRate));
}
await Bun.sleep(managerStartMs);

const rows = [];
for (let turn = 0; turn < options.tries; turn++) {
  const node = nodes[turn % nodes.length];
  const from = nodes[(turn + 1) % nodes.length];
  const [leader] = (
    await system("get", "lease", "metallb-controller", "-o=jsonpath={..holderIdentity}")
  ).split("_");
  const isLeading = (await system("get", "pod", leader, "-o=jsonpath={.spec.nodeName}")) === node;
  const isAnnouncing = (await system("get", "servicel2statuses", "-o=jsonpath={..status.node}")) === node;
  const callers = await callersOf(cluster, [
    { addresses: [ingressAddress], isKeptAlive: true },
    { addresses: [appClusterIp], from },
  ]);
  await callers.begin();
  await Bun.sleep(restMs);
  const cutAt = Date.now();
  await Promise.all([
    options.stacked ? cluster.onSwitch(`ip link set ${node} down`) : cluster.stop(node),
    Bun.sleep(faultMs),
  ]);
  const lost = await callers.end();
  const roles = [isLeading && "leader", isAnnouncing && "announcer"].filter(Boolean).join(", ");
  rows.push([
    `${node} ${roles}`,
    ...lost.flatMap((times) => [times.length, (Math.max(cutAt, ...times) - cutAt) / 1_000]),
  ]);
  console.error(rows.at(-1).join(" | "));
  if (turn + 1 === options.tries) break;
  await (options.stacked
    ? cluster.onSwitch(`ip link set ${node} up`).then(() => Bun.sleep(managerStartMs))
    : cluster.start(node));
  await installed.recover();
}
table(
  "Lost of 20 requests a second, and the seconds from the power cut to the start of the last",
  ["node", "through Traefik", "s", "to the cluster IP", "s"],
  rows,
);
await cluster.remove();
process.exit(0);
