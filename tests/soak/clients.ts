import type { TestCluster } from "../e2e/support/cluster.ts";
import { electionOrder } from "../e2e/support/election_order.ts";
import { whileHolding } from "../e2e/support/held_connections.ts";
import { whilePinging } from "../e2e/support/http_pinger.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { eventually } from "../support/eventually.ts";
import { nodes } from "./churn.ts";
import type { Journal } from "./journal.ts";

const connectionsEach = 20;
const requests = { everyMs: 200, patienceMs: 3_000 };
/** One for each node, at the end of the pool. */
const addresses = nodes.flatMap(
  (node) =>
    Array.from({ length: 30 }, (_, at) => `192.168.1.${250 - at}`).find(
      (address) => electionOrder(address, nodes)[0] === node,
    ) ?? [],
);

/** A Pod, and Services that lead to it. */
export async function deployWeb(cluster: TestCluster): Promise<void> {
  await cluster.kubectl("create", "deployment", "web", "--image=nginx", "--port=80");
  for (const [at, address] of addresses.entries()) {
    const flags = ["--type=LoadBalancer", `--load-balancer-ip=${address}`, `--name=web-${at}`];
    await cluster.kubectl("expose", "deployment", "web", ...flags);
  }
  const lan = new ClusterLan(cluster);
  for (const address of addresses)
    await eventually(
      `${address} answers`,
      async () => (await lan.run("client", "curl", "-m1", address)).code === 0,
    );
}

/** Holds connections and sends requests during a fault, and records what became of them. */
export async function withClients(
  cluster: TestCluster,
  journal: Journal,
  play: () => Promise<string>,
): Promise<void> {
  const lan = new ClusterLan(cluster);
  const counts = { during: "", requests: 0, failed: 0 };
  const pinging = async ([address, ...others]: readonly string[]): Promise<void> => {
    if (address === undefined) {
      counts.during = await play();
      return;
    }
    const { answered, failed, cut } = await whilePinging(lan, address, () => pinging(others), requests);
    counts.requests += answered + failed + cut;
    counts.failed += failed + cut;
  };
  const held = Object.values(await whileHolding(lan, addresses, connectionsEach, () => pinging(addresses)));
  const cut = held.reduce((sum, each) => sum + each.cut, 0);
  journal.write({ type: "clients", ...counts, connections: held.length * connectionsEach, cut });
}
