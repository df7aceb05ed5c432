import type { SpeakerState } from "#core/cluster/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { run } from "../../support/run.ts";
import { missing, TestCluster } from "../support/cluster.ts";
import { electionOrder } from "../support/election_order.ts";
import { ClusterLan } from "../support/lan.ts";
import { firstPool, l2Advertisement } from "../support/manifests.ts";
import { announced, externalIp, leaderOf, serviceEvents } from "../support/observe.ts";
import { Witness } from "../support/witness.ts";

/** Why these tests cannot run here. */
export const lacking = missing("arping", "curl", "tcpdump");

/** Marks the Services that `cleanUp` deletes. */
const temporaryLabel = { temporary: "true" };

export interface Served {
  readonly name: string;
  readonly address: string;
  readonly announcer: string;
}

export interface ServiceOptions {
  annotations?: Record<string, string>;
  labels?: Record<string, string>;
  /** Label `app` of its pods. */
  app?: string;
  port?: number;
  policy?: "Local" | "Cluster";
  families?: "RequireDualStack";
}

/** For a Service whose election this one of three nodes wins. Failures of a node add up, so each test takes another. */
export function wonBy(node: string): ServiceOptions {
  const address = Array.from({ length: 11 }, (_, at) => `192.168.1.${250 - at}`).find(
    (each) => electionOrder(each, ["node1", "node2", "node3"])[0] === node,
  );
  return { annotations: { "metallb.io/loadBalancerIPs": address } };
}

/** Starts the speakers and the controller that a test has killed. */
export async function startEnded(cluster: TestCluster): Promise<void> {
  for (const { name: node, processes } of (await cluster.status()).stations)
    for (const { name: part, state } of processes)
      if (state === "ended")
        await cluster.control({ verb: "start", part, ...(part !== "controller" && { node }) });
}

/** A sandbox with a pool, an advertisement and one witness, shared by the tests of a file. */
export class FailoverEnvironment {
  readonly lan: ClusterLan;

  private constructor(
    readonly cluster: TestCluster,
    readonly witness: Witness,
    nodes: number,
  ) {
    this.lan = new ClusterLan(cluster, nodes);
  }

  static async start(nodes = 3, flags: readonly string[] = []): Promise<FailoverEnvironment> {
    const cluster = await TestCluster.start({ flags: ["--nodes", `${nodes}`, ...flags] });
    const witness = await Witness.start(new ClusterLan(cluster, nodes), "client");
    const env = new FailoverEnvironment(cluster, witness, nodes);
    await cluster.apply(`${firstPool}---${l2Advertisement}`);
    await env.deploy("demo", {});
    return env;
  }

  async stop(): Promise<void> {
    await this.witness.stop();
    await this.cluster.stop();
  }

  /** One pod, on a node with these labels. */
  async deploy(app: string, nodeSelector: Record<string, string>): Promise<void> {
    const labels = { app };
    const containers = [{ name: "web", image: "nginx", ports: [{ containerPort: 80 }] }];
    await this.applyObject({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: app, labels },
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { nodeSelector, containers } },
      },
    });
    await this.cluster.kubectl("rollout", "status", `deployment/${app}`, "--timeout=20s");
  }

  async apply(
    name: string,
    { annotations = {}, labels = {}, app = "demo", port = 80, policy, families }: ServiceOptions = {},
  ) {
    await this.applyObject({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, annotations, labels: { ...labels, ...temporaryLabel } },
      spec: {
        type: "LoadBalancer",
        selector: { app },
        ports: [{ name: "http", port, targetPort: 80, protocol: "TCP" }],
        ...(policy && { externalTrafficPolicy: policy }),
        ...(families && { ipFamilyPolicy: families }),
      },
    });
  }

  /** A Service that has an address and an announcer. */
  async serve(name: string, options: ServiceOptions = {}): Promise<Served> {
    await this.apply(name, options);
    const given = async () => (await externalIp(this.cluster, name)) || undefined;
    const address = await eventually(`${name} has an address`, given);
    const announcer = await this.announcer(address);
    await eventually(`${announcer} answers for ${address}`, async () => {
      return (await this.lan.answerer(address)) === announcer;
    });
    return { name, address, announcer };
  }

  /** The one node that announces the address, when there is one. */
  announcer(address: string, fits: (node: string) => boolean = () => true): Promise<string> {
    return eventually(`one node announces ${address}`, async () => {
      const node = await leaderOf(this.cluster, address);
      return node !== undefined && fits(node) && node;
    });
  }

  /** Until the node answers for a Service that only it may announce. By then it has decided about all older ones. */
  async untilDecided(node: string): Promise<void> {
    await this.deploy(node, { "kubernetes.io/hostname": node });
    await this.serve(`on-${node}`, { app: node, policy: "Local" });
  }

  /** Until the ServiceL2Status names the node, which makes it the incumbent. */
  async untilRecorded(service: string, node: string): Promise<void> {
    const path = `-o=jsonpath={.items[?(@.status.serviceName=="${service}")].status.node}`;
    await eventually(
      `the status of ${service} names ${node}`,
      async () => (await this.cluster.kubectl("get", "servicel2statuses", "-A", path)).trim() === node,
    );
  }

  /** Until every speaker is ready, and sees the others. */
  async untilSettled(): Promise<void> {
    for (const node of (await this.#speakers()).keys())
      await eventually(`the speaker of ${node} is ready`, async () => {
        const { ok } = await this.cluster.get(`speaker-${node}`, "/readyz");
        return ok && (await this.state(node)).members.every(({ state }) => state === "alive");
      });
  }

  async state(node: string): Promise<SpeakerState> {
    return (await this.cluster.get(`speaker-${node}`, "/api/v1/state")).json();
  }

  /** Whether the node announces the address, is about to, or did a moment ago. */
  async hasClaimed(node: string, address: string): Promise<boolean> {
    return (await this.state(node)).addresses.some((record) => record.address === address);
  }

  announced(address: string): Promise<string[]> {
    return announced(this.cluster, address);
  }

  async events(service: string, reason: string): Promise<string[]> {
    const events = await serviceEvents(this.cluster, service);
    return events.filter((event) => event.reason === reason).map(({ message }) => message);
  }

  /** The process of a node's speaker. */
  async speakerPid(node: string): Promise<number> {
    const speaker = (await this.#speakers()).get(node);
    if (!speaker) throw new Error(`There is no speaker on ${node}.`);
    return speaker.pid;
  }

  /** Cleans up after a test, also a failed one: links up, speakers running, its Services deleted. */
  async cleanUp(): Promise<void> {
    this.cluster.freeze(false);
    await this.cluster.kubectl("delete", "service", "-A", "-l", "temporary", "--ignore-not-found");
    for (const { role, port } of this.lan.stations)
      if (role === "node") await this.lan.bridge("link", "set", port, "master", "br0", "up");
    for (const [node, { state }] of await this.#speakers())
      if (state === "ended") await this.startSpeaker(node);
  }

  async startSpeaker(node: string): Promise<void> {
    await this.cluster.control({ verb: "start", part: "speaker", node });
    await this.speakerServes(node);
  }

  /** It answers on its socket, but its caches may still be filling. */
  async speakerServes(node: string): Promise<void> {
    await eventually(`the speaker of ${node} serves`, async () =>
      (await this.metrics(node)).includes('metallb_speaker_members{state="alive"}'),
    );
  }

  /** Empty if the speaker does not answer. */
  async metrics(node: string): Promise<string> {
    const socket = `${this.cluster.stateDirectory}/sockets/speaker-${node}.sock`;
    return (await run(["curl", "-sS", "--max-time", "2", "--unix-socket", socket, "http://speaker/metrics"]))
      .stdout;
  }

  async speakerLog(node: string): Promise<string> {
    const selected = ["-l", "component=speaker", `--field-selector=spec.nodeName=${node}`, "-o", "name"];
    const pod = await this.cluster.kubectl("get", "pods", "-n", "metallb-system", ...selected);
    return this.cluster.kubectl("logs", "-n", "metallb-system", pod.trim());
  }

  async #speakers(): Promise<Map<string, { pid: number; state: string }>> {
    const { stations } = await this.cluster.status();
    const found = stations.flatMap(({ name, processes }) =>
      processes.filter((process) => process.name === "speaker").map((speaker) => [name, speaker] as const),
    );
    return new Map(found);
  }

  async delete(...services: string[]): Promise<void> {
    await this.cluster.kubectl("delete", "service", ...services, "--ignore-not-found");
  }

  async applyObject(object: object): Promise<void> {
    await this.cluster.apply(JSON.stringify(object));
  }
}
