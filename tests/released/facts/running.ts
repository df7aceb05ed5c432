import { join } from "node:path";
import type { KubeObject } from "#k8s/mod.ts";
import { TestCluster } from "../../e2e/support/cluster.ts";
import { ClusterLan } from "../../e2e/support/lan.ts";
import { eventually } from "../../support/eventually.ts";
import { todaysTree } from "../release.ts";
import { inputs, metallb } from "./command_line.ts";
import { typeFacts, valueFacts } from "./leaves.ts";

const speakers = ["speaker-node1", "speaker-node2"];

/** The tree's own sandbox with inputs/cluster.yaml. */
export async function startExample(tree: string): Promise<TestCluster> {
  const main = tree === todaysTree ? undefined : join(tree, "main.ts");
  const cluster = await TestCluster.start({ main, flags: ["--nodes", "2"] });
  try {
    for (const speaker of speakers) {
      const hearsOther = async (): Promise<boolean> =>
        (await (await cluster.get(speaker, "/api/v1/state")).text()).includes('"by":"ring"');
      await eventually(`${speaker} is in the ring`, hearsOther, 30_000);
    }
    await cluster.kubectl("apply", "-f", join(inputs, "cluster.yaml"));
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** Labels whose values depend on the build, on the Pod's name or on timing. */
const varyingLabels = ["version", "runtime", "pod", "verb", "resource", "code", "cause"];

export async function metricFacts(cluster: TestCluster): Promise<string[]> {
  const facts: string[] = [];
  for (const process of ["controller", ...speakers]) {
    const [part] = process.split("-");
    const text = await (await cluster.get(process, "/metrics")).text();
    for (const [, nameAndType] of text.matchAll(/^# TYPE (.*)$/gm)) facts.push(`${part} ${nameAndType}`);
    for (const [, name, labels = ""] of text.matchAll(/^(\w+)(?:\{(.*)\})? /gm)) {
      const pairs = [...labels.matchAll(/(\w+)="[^"]*"/g)].map(([pair, label = ""]) =>
        varyingLabels.includes(label) ? label : pair,
      );
      facts.push(`${part} ${name}{${pairs.sort()}}`);
    }
  }
  return facts;
}

const apiPaths = [
  ...["/overview", "/pools", "/pools/lan", "/layer2", "/moves", "/bgp", "/membership"],
  ...["/services", "/services/default/web", "/services/default/web/explain"],
  ...["/configuration", "/configuration/findings", "/speakers", "/speakers/node1"],
  ...["/shadow", "/pools/absent", "/services/default/absent", "/services?page=x", "/absent"],
];
/** Fields that are only there after certain timings, and the parameters of reasons, which belong to their texts. */
const varyingFields = /\.(params\.|complaints\[|verdicts\[|accusers|tookMs|from |rttMs|roundTripMs|isOnly)/;

function fieldFacts(subject: string, answer: unknown): string[] {
  return typeFacts(subject, answer).filter((fact) => !varyingFields.test(fact));
}

export async function apiFacts(cluster: TestCluster): Promise<string[]> {
  const ask = async (process: string, path: string): Promise<string[]> => {
    const answer = await cluster.get(process, `/api/v1${path}`);
    return [`${path}: status ${answer.status}`, ...fieldFacts(path, await answer.json())];
  };
  const asked = [
    ...apiPaths.map((path) => ask("controller", path)),
    ...speakers.map((speaker) => ask(speaker, "/state")),
  ];
  return (await Promise.all(asked)).flat();
}

/** The description has every field, also those that this cluster's answers lack. */
export async function openApiFacts(cluster: TestCluster): Promise<string[]> {
  const { paths, components } = (await (await cluster.get("controller", "/api/v1/openapi.json")).json()) as {
    paths: object;
    components: { schemas: object };
  };
  return Object.entries({ ...paths, ...components.schemas })
    .flatMap(([name, part]) => valueFacts(name, part))
    .filter((fact) => !/\.(description|summary) = /.test(fact))
    .map((fact) => fact.replace(/\.(content\.application\/json\.schema|properties)(?=\.)/g, ""));
}

const writtenKinds =
  "services,ipaddresspools,servicel2statuses,servicebgpstatuses,bgpsessionstates,configurationstates";
const varyingValues = /(Time|\.message|last-applied-configuration) = /;
/** It holds the names of Pods and times. */
const reportsValue = /(?<=speaker-reports) = .*/;

/** What controller and speakers write for other programs, with the values: the same input gives the same addresses. */
export async function objectFacts(cluster: TestCluster): Promise<string[]> {
  const { items } = await cluster.json("get", "-A", `${writtenKinds},events,leases`);
  return (items as KubeObject[]).flatMap((object) => {
    const { kind, metadata, status } = object;
    const { name, namespace, labels, annotations } = metadata;
    if (kind === "Event") return eventFacts(object);
    if (kind === "Lease")
      return namespace === "metallb-system" ? typeFacts(`Lease ${name}`, object.spec) : [];
    const hasOwnName = kind === "Service" || kind === "IPAddressPool" || kind === "ConfigurationState";
    const about = hasOwnName ? name : (labels?.["metallb.io/service-name"] ?? labels?.["metallb.io/peer"]);
    return valueFacts(`${kind} ${namespace}/${about}`, { labels, annotations, status })
      .filter((fact) => !varyingValues.test(fact))
      .map((fact) => fact.replace(reportsValue, ""));
  });
}

function eventFacts({ involvedObject, source, type, reason, message }: KubeObject): string[] {
  const { kind, name } = involvedObject as { kind: string; name: string };
  const { component } = source as { component: string };
  // Scripts parse the two messages that MetalLB also has.
  const text = reason === "IPAllocated" || reason === "nodeAssigned" ? `: ${message}` : "";
  return kind === "Service" ? [`Event about ${name} from ${component}: ${type} ${reason}${text}`] : [];
}

export async function commandOutputFacts(cluster: TestCluster, tree: string): Promise<string[]> {
  const facts = fieldFacts("sandbox status --json", JSON.parse(await cluster.sandbox("status", "--json")));
  for (const words of [
    "status --json",
    "explain default/web --json",
    "explain default/absent",
    "strictarp",
    "cleanup",
  ]) {
    const { code, stdout } = await metallb(tree, words, cluster.kubeconfig);
    facts.push(
      `${words}: exit ${code}`,
      ...(words.endsWith("--json") ? fieldFacts(words, JSON.parse(stdout)) : []),
    );
  }
  return facts;
}

/** An address has traffic figures on a node from its first packet on. */
export async function sendTraffic(cluster: TestCluster): Promise<void> {
  const lan = new ClusterLan(cluster, 2);
  const script = `for address in 192.168.1.100 192.168.1.245 203.0.113.5 203.0.113.99; do for node in 192.168.1.11 192.168.1.12; do
    ip route add $address via $node metric 1; curl -s -m 0.05 $address; ip route delete $address via $node metric 1
  done; done`;
  await lan.run("router", "sh", "-c", script);
}
