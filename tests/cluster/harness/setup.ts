/** Before each test the cluster is brought to the state that the test's file declares. Only what differs is changed. */
import { afterEach, beforeAll, beforeEach, describe, setDefaultTimeout } from "bun:test";
import { until } from "./client.ts";
import { Cluster, patienceMs } from "./cluster.ts";
import { type ProxyMode, usualMode } from "./configuration.ts";
import { listOf } from "./objects.ts";
import { provideProduct, type Rights, removeProduct, replaceSpeakers } from "./product.ts";
import { audit, cluster, joinCluster, system, undoChanges } from "./shared.ts";

export interface Setup {
  /** The permissions with which the product is installed. Without them, a test begins on an empty cluster. */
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

async function provide({ rights, objects = [], proxyMode = usualMode }: Setup): Promise<void> {
  await cluster.startAll();
  // An API server that starts refuses requests, and earlier files have judged their own.
  await audit.read();
  await cluster.setProxyMode(proxyMode);
  if (rights === undefined) return removeProduct();
  await provideProduct(rights);
  const restored = new Set<string>();
  await until("the objects are as declared", () => provideObjects(objects, restored), 500);
  if (cluster.note("fault")) await replaceSpeakers();
  await cluster.exec("client", "ip", "neighbour", "flush", "all");
}

interface KubeObject {
  kind: string;
  metadata: {
    name: string;
    generation?: number;
    deletionTimestamp?: string;
    annotations?: Record<string, string>;
    managedFields?: { manager: string }[];
    ownerReferences?: object[];
  };
  status?: { phase?: string };
}

const addressRecord = "configmap/metallb-addresses";
const hashKey = "test/declared";
const keyOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** Throws unless nothing had to change. The webhook may refuse a change until it has seen another. */
async function provideObjects(objects: readonly KubeObject[], restored: Set<string>): Promise<true> {
  const wanted = new Map(objects.map((object) => [keyOf(object), withHash(object)]));
  const listed = await listObjects();
  const present = new Map(
    listed.filter(({ metadata }) => !metadata.ownerReferences).map((object) => [keyOf(object), object]),
  );
  const outdated = [...present.values()].filter((object) => mustDelete(object, wanted.get(keyOf(object))));
  const changes = {
    delete: outdated,
    replace: [...wanted].flatMap(([key, object]) => {
      const stored = present.get(key);
      return stored && !outdated.includes(stored) && !restored.has(key) && differs(stored, object)
        ? object
        : [];
    }),
    create: [...wanted].flatMap(([key, object]) => (present.has(key) ? [] : object)),
  };
  // New Services get the lowest addresses only after the controller has forgotten those of the deleted ones.
  if (outdated.length > 0) changes.create = [];
  else if (!restored.has(addressRecord)) await system("delete", "--ignore-not-found", addressRecord);
  if (outdated.length === 0) restored.add(addressRecord);
  const refusals: unknown[] = [];
  for (const [verb, items] of Object.entries(changes)) {
    const flags =
      verb === "delete" ? ["--wait=false"] : ["--field-manager=setup", "--save-config", "--validate=false"];
    if (items.length > 0)
      await cluster.kubectlWith(listOf(items), verb, ...flags).catch((error) => refusals.push(error));
  }
  if (refusals.length > 0) throw new Error(refusals.join("\n"));
  for (const object of changes.replace) restored.add(keyOf(object));
  const open = [...Object.values(changes).flat(), ...listed.filter((object) => !isSettled(object))];
  if (open.length > 0) throw new Error(`not yet: ${open.map(keyOf).join(", ")}`);
  return true;
}

async function listObjects(): Promise<KubeObject[]> {
  const kinds =
    "services,deployments,pods,bgppeers,bfdprofiles,l2advertisements,bgpadvertisements,ipaddresspools";
  const { items } = JSON.parse(await cluster.kubectl("get", kinds, "-A", "-o=json", "--show-managed-fields"));
  return items.filter(({ apiVersion, kind, metadata, spec }) =>
    kind === "Service"
      ? spec.type === "LoadBalancer"
      : apiVersion.startsWith("metallb.io/") || metadata.namespace === "default",
  );
}

function isSettled({ kind, metadata, status }: KubeObject): boolean {
  if (metadata.deletionTimestamp) return false;
  if (kind === "Pod") return status.phase === "Running";
  const rolledOut = {
    observedGeneration: metadata.generation,
    replicas: 1,
    updatedReplicas: 1,
    readyReplicas: 1,
  };
  return kind !== "Deployment" || Bun.deepMatch(rolledOut, status);
}

function withHash(object: KubeObject): KubeObject {
  const annotations = {
    ...object.metadata.annotations,
    [hashKey]: Bun.hash(JSON.stringify(object)).toString(36),
  };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** A Service that another file has declared is created anew, because an update cannot change all its fields, such as `ipFamilies`. */
function mustDelete({ kind, metadata }: KubeObject, wanted: KubeObject | undefined): boolean {
  if (wanted === undefined) return true;
  return kind === "Service" && metadata.annotations?.[hashKey] !== wanted.metadata.annotations[hashKey];
}

/** Another file has declared it, or a test has written to it. The second may stay true after it is restored. */
function differs({ metadata }: KubeObject, wanted: KubeObject): boolean {
  return (
    !Bun.deepMatch(wanted.metadata.annotations, metadata.annotations ?? {}) ||
    metadata.managedFields.some(({ manager }) => manager.startsWith("kubectl"))
  );
}
