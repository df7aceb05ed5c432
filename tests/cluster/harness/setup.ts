/** Before each test the cluster is brought to the state that the test's file declares. Only what differs is changed. */
import { afterEach, beforeAll, beforeEach, describe, setDefaultTimeout } from "bun:test";
import { until } from "./client.ts";
import { Cluster, patienceMs } from "./cluster.ts";
import type { ProxyMode } from "./configuration.ts";
import { listOf } from "./objects.ts";
import { provideProduct, type Rights, removeProduct, replaceSpeakers } from "./product.ts";
import { audit, cluster, joinCluster, undoChanges } from "./shared.ts";

export interface Setup {
  /** Of the installed product. Without them a test begins on an empty cluster. */
  readonly rights?: Rights;
  /** The configuration and the workloads. All others are deleted. */
  readonly objects?: readonly object[];
  readonly proxyMode?: ProxyMode;
  /** A further reason to skip. */
  readonly lacking?: string;
}

export function onCluster(title: string, setup: Setup, body: () => void): void {
  const lacking = Cluster.missing() ?? setup.lacking;
  const mode = setup.proxyMode ? `, kube-proxy in ${setup.proxyMode} mode` : "";
  setDefaultTimeout(3 * patienceMs);
  describe.skipIf(lacking !== undefined)(`${title}${mode}${lacking ? ` (needs ${lacking})` : ""}`, () => {
    beforeAll(joinCluster);
    beforeEach(() => provide(setup));
    afterEach(() => undoChanges().then(() => audit.check()));
    body();
  });
}

async function provide({ rights, objects = [], proxyMode = "nftables" }: Setup): Promise<void> {
  await cluster.startAll();
  // An API server that starts refuses requests, and earlier files have judged their own.
  await audit.read();
  await cluster.setProxyMode(proxyMode);
  if (rights === undefined) return removeProduct();
  await provideProduct(rights);
  // The webhook may refuse an object until it has seen that another is gone.
  await until("the objects are as declared", () => provideObjects(objects));
  await untilPodsRun(objects.filter(({ kind }) => kind === "Deployment" || kind === "Pod").length);
  if (cluster.note("fault")) await replaceSpeakers();
  await cluster.exec("client", "ip", "neighbour", "flush", "all");
}

interface KubeObject {
  kind: string;
  metadata: {
    name: string;
    annotations?: Record<string, string>;
    managedFields?: { manager: string }[];
    ownerReferences?: object[];
  };
}

const hashKey = "test/declared";
const keyOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

async function provideObjects(objects: readonly KubeObject[]): Promise<true> {
  const wanted = new Map(objects.map((object) => [keyOf(object), withHash(object)]));
  const present = await presentObjects();
  const changes = {
    delete: [...present.values()].filter((object) => !wanted.has(keyOf(object))),
    replace: [...wanted].flatMap(([key, object]) =>
      present.has(key) && differs(present.get(key), object) ? object : [],
    ),
    create: [...wanted].flatMap(([key, object]) => (present.has(key) ? [] : object)),
  };
  const refusals: unknown[] = [];
  for (const [verb, items] of Object.entries(changes)) {
    const flags = verb === "delete" ? [] : ["--field-manager=setup", "--save-config"];
    if (items.length > 0)
      await cluster.kubectlWith(listOf(items), verb, ...flags).catch((error) => refusals.push(error));
  }
  if (refusals.length > 0) throw new Error(refusals.join("\n"));
  return true;
}

async function presentObjects(): Promise<Map<string, KubeObject>> {
  const lists = await Promise.all(
    [
      ["services", "--all-namespaces", "--field-selector=spec.type=LoadBalancer"],
      ["deployments,pods"],
      ["bgppeers,bfdprofiles,l2advertisements,bgpadvertisements,ipaddresspools", "--all-namespaces"],
    ].map((kinds) => cluster.kubectl("get", ...kinds, "-o=json", "--show-managed-fields")),
  );
  const objects: KubeObject[] = lists.flatMap((list) => JSON.parse(list).items);
  return new Map(
    objects.filter(({ metadata }) => !metadata.ownerReferences).map((object) => [keyOf(object), object]),
  );
}

function withHash(object: KubeObject): KubeObject {
  const annotations = {
    ...object.metadata.annotations,
    [hashKey]: Bun.hash(JSON.stringify(object)).toString(36),
  };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Another file has declared it, or a test has changed it. */
function differs({ metadata }: KubeObject, wanted: KubeObject): boolean {
  return (
    !Bun.deepMatch(wanted.metadata.annotations, metadata.annotations ?? {}) ||
    metadata.managedFields.some(({ manager }) => manager.startsWith("kubectl"))
  );
}

/** And until those of earlier tests are gone. */
async function untilPodsRun(count: number): Promise<void> {
  if (count > 0) await cluster.kubectl("rollout", "status", "deployments");
  await until(
    `${count} Pods run, and no other`,
    async () => {
      const lines = (await cluster.kubectl("get", "pods", "--no-headers")).match(/.+/g) ?? [];
      return lines.length === count && lines.every((line) => / 1\/1 +Running /.test(line));
    },
    500,
  );
}
