/**
 * Runs the latest of `releases` in its own sandbox, lets a node's second network card fail in two ways, and saves the ConfigMap in
 * which that release has stored the incidents. As root: `bun tests/released/record_card_incidents.ts`.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Incident } from "#core/report/mod.ts";
import { decode, incidentsFormat } from "../../controller/incidents/stored.ts";
import { missing, TestCluster } from "../e2e/support/cluster.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { demo, firstPool, l2Advertisement } from "../e2e/support/manifests.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { folderOf } from "./recordings.ts";
import { checkOutRelease, missingHistory, type Release, releases } from "./release.ts";

const nodes = ["node1", "node2", "node3"];
const address = "172.31.9.240";
const waitMs = 120_000;
const getRecord = ["-n", "metallb-system", "get", "configmap", incidentsFormat.configMap];

const lacking = missing("arping") ?? missingHistory();
if (lacking) throw new Error(`Recording needs ${lacking}.`);

const release = releases.at(-1) as Release;
await using opened = new AsyncDisposableStack();
const tree = opened.adopt(await checkOutRelease(release), (path) => rmSync(path, { recursive: true }));
const cluster = opened.adopt(await TestCluster.start({ main: join(tree, "main.ts") }), (own) => own.stop());
const lan = new ClusterLan(cluster);

await lan.addSegment();
for (const [index, node] of nodes.entries())
  await must(lan.command(node, "ip", "addr", "add", `172.31.9.${11 + index}/24`, "dev", "eth1"));
await cluster.apply(`${firstPool.replace(/192\S+/, `${address}/32`)}---${l2Advertisement}---${demo}`);
const announcer = await eventually("a node answers on its second card", answerer, waitMs);

// The address leaves the first card that fails.
await during(
  "network.packet-loss",
  () =>
    lan.nft(`table bridge lossy { chain forward { type filter hook forward priority 0;
      oifname "${announcer}-2" numgen random mod 100 < 40 drop; }; }`),
  () => lan.nft("delete table bridge lossy"),
);

// The second card belongs to the only node that may announce the address, so the Service has an outage.
const only = nodes.find((node) => node !== announcer);
await cluster.apply(
  `${l2Advertisement}  nodeSelectors: [{ matchLabels: { kubernetes.io/hostname: ${only} } }]`,
);
await eventually(`${only} answers`, async () => (await answerer()) === only, waitMs);
await during(
  "network.no-carrier",
  async () => {
    await lan.bridge("link", "set", `${only}-2`, "down");
    const isDown = async (): Promise<boolean> =>
      (await incidents()).some(({ outages }) =>
        outages.some(({ isPartial, endedAt }) => !isPartial && !endedAt),
      );
    await eventually("the Service is down", isDown, waitMs, 1_000);
  },
  () => lan.bridge("link", "set", `${only}-2`, "up"),
);

await eventually("the ConfigMap has the end of every incident", isEverythingStored, waitMs, 1_000);
const ids = (await incidents()).map(({ id }) => `${id}\n`);
mkdirSync(folderOf(release), { recursive: true });
writeFileSync(join(folderOf(release), "incidents.yaml"), await cluster.kubectl(...getRecord, "-o", "yaml"));
writeFileSync(join(folderOf(release), "incident_ids.txt"), ids.join(""));

/** Keeps a fault until the release reports an incident with this cause, and then waits for the incident's end. */
async function during(
  cause: string,
  begin: () => Promise<unknown>,
  end: () => Promise<unknown>,
): Promise<void> {
  const find = async (): Promise<Incident | undefined> =>
    (await incidents()).find(({ fault }) => fault?.why?.code === cause);
  await begin();
  await eventually(`an incident with the cause ${cause} begins`, find, waitMs, 1_000);
  await end();
  await eventually(
    `the incident with the cause ${cause} ends`,
    async () => (await find())?.endedAt,
    waitMs,
    1_000,
  );
}

async function incidents(): Promise<Incident[]> {
  const answer = await cluster.get("controller", "/api/v1/incidents");
  return ((await answer.json()) as { rows: Incident[] }).rows;
}

async function answerer(): Promise<string | undefined> {
  const [first] = await lan.answerers(address, 3, "eth1");
  return first?.replace("/eth1", "");
}

async function isEverythingStored(): Promise<boolean> {
  const { binaryData } = await cluster.json(...getRecord);
  const { faults, outages } = decode(Object.values(binaryData as Record<string, string>)[0]);
  const hasBothCards = faults.filter(({ why }) => why).length >= 2;
  return hasBothCards && outages.length > 0 && ![...faults, ...outages].some(({ isOpen }) => isOpen);
}
