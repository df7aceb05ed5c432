import { type KubeClient, resources } from "#k8s/mod.ts";
import type { TestCluster } from "../e2e/support/cluster.ts";
import { moveEndpoints } from "../e2e/support/services.ts";
import { localServices, nodes } from "./churn.ts";
import type { Journal } from "./journal.ts";

interface Scene {
  readonly cluster: TestCluster;
  readonly client: KubeClient;
  readonly node: string;
}

interface Fault {
  readonly name: string;
  /** The node fails without notice, so probes are lost until another one takes over. */
  readonly losesProbes?: true;
  /** No connection may be cut, and no request may fail. */
  readonly sparesClients?: true;
  readonly restartsSpeaker?: true;
  begin(scene: Scene): unknown;
  end?(scene: Scene): unknown;
}

const faultMs = 6_000;
const recoveryMs = 9_000;

export const faults: readonly Fault[] = [
  {
    name: "speaker killed",
    losesProbes: true,
    restartsSpeaker: true,
    begin: ({ cluster, node }) => cluster.control({ verb: "kill", part: "speaker", node }),
    end: ({ cluster, node }) => cluster.control({ verb: "start", part: "speaker", node }),
  },
  {
    name: "API server frozen",
    sparesClients: true,
    begin: ({ cluster }) => cluster.freeze(true),
    end: ({ cluster }) => cluster.freeze(false),
  },
  {
    name: "link down",
    losesProbes: true,
    begin: ({ cluster, node }) => cluster.control({ verb: "cut", station: node, cut: "carrier" }),
    end: heal,
  },
  {
    name: "local endpoints leave a node",
    sparesClients: true,
    begin: ({ client, node }) =>
      placeEndpoints(
        client,
        nodes.filter((other) => other !== node),
      ),
    end: ({ client }) => placeEndpoints(client, nodes),
  },
  {
    name: "speaker Pod deleted",
    sparesClients: true,
    restartsSpeaker: true,
    begin: ({ cluster, node }) =>
      cluster.kubectl(
        "delete",
        "pod",
        "-n",
        "metallb-system",
        "-l",
        "component=speaker",
        `--field-selector=spec.nodeName=${node}`,
        "--wait=false",
      ),
  },
  {
    name: "node cut off, link up",
    losesProbes: true,
    begin: ({ cluster, node }) => cluster.control({ verb: "cut", station: node, cut: "bridge" }),
    end: heal,
  },
  {
    // The node's agent relays its connections to the API server.
    name: "node loses the API server",
    begin: ({ cluster, node }) => cluster.control({ verb: "kill", part: "agent", node }),
    end: ({ cluster, node }) => cluster.control({ verb: "start", part: "agent", node }),
  },
  {
    name: "speaker frozen",
    losesProbes: true,
    begin: (scene) => signalSpeaker(scene, "SIGSTOP"),
    end: (scene) => signalSpeaker(scene, "SIGCONT"),
  },
  {
    name: "node drained",
    sparesClients: true,
    begin: (scene) => drain(scene, "true"),
    end: (scene) => drain(scene, null),
  },
];

/** Faults and nodes take turns. The speaker of the first node is never restarted, so its memory has a slope. Returns the fault's name. */
export async function playFault(
  turn: number,
  cluster: TestCluster,
  client: KubeClient,
  journal: Journal,
): Promise<string> {
  const fault = faults[turn % faults.length] as Fault;
  const victims = fault.restartsSpeaker ? nodes.slice(1) : nodes;
  const node = victims[
    (Math.floor(turn / faults.length) + (turn % faults.length)) % victims.length
  ] as string;
  journal.write({ type: "fault", name: fault.name, node });
  await journal.attempt(fault.name, () => fault.begin({ cluster, client, node }));
  await Bun.sleep(faultMs);
  await journal.attempt(`end of: ${fault.name}`, () => fault.end?.({ cluster, client, node }));
  await Bun.sleep(recoveryMs);
  journal.write({ type: "recovered" });
  return fault.name;
}

function heal({ cluster, node }: Scene): Promise<unknown> {
  return cluster.control({ verb: "heal", station: node });
}

async function placeEndpoints(client: KubeClient, on: readonly string[]): Promise<void> {
  for (const name of localServices) await moveEndpoints(client, name, on);
}

async function signalSpeaker({ cluster, node }: Scene, signal: NodeJS.Signals): Promise<void> {
  const station = (await cluster.status()).stations.find(({ name }) => name === node);
  const speaker = station?.processes.find(({ name, state }) => name === "speaker" && state !== "ended");
  if (!speaker) throw new Error(`No speaker runs on ${node}.`);
  process.kill(speaker.pid, signal);
}

async function drain({ client, node }: Scene, value: "true" | null): Promise<void> {
  await client.patch(resources.nodes, { name: node }, "merge", {
    metadata: { annotations: { "metallb.io/drain": value } },
  });
}
