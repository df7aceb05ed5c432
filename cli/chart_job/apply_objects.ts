import {
  configResources,
  ignoreMissing,
  type KubeClient,
  KubeError,
  type KubeObject,
  type ResourceType,
  resources,
} from "#k8s/mod.ts";
import { checkManifests } from "../check/check_manifests.ts";
import { lossesOf } from "./losses.ts";
import { translate } from "./texts.ts";

/**
 * Marks an object of the chart. The value is the object's name, so that a user's copy under another name is not ours.
 * Helm's usual labels cannot do this: a parent chart's objects have them too, and Argo CD prunes by them.
 */
const mark = "chart.metallb.io/name";
/** Kinds, rights and webhooks are installed at the same time as the Job. Less than Helm's default timeout. */
const attemptsMax = 240;
/** The webhook judges by its cache, which may lag behind our last write. */
const refusalsMax = 5;
const lossesShownMax = 10;
const retryMs = 1_000;

const kinds: readonly ResourceType[] = Object.values(configResources);

type Write = () => Promise<unknown>;

/** Creates or changes the wanted objects, and deletes the chart's other ones. A wrong object stops it before any write. */
export async function applyObjects(
  client: KubeClient,
  namespace: string,
  wanted: readonly KubeObject[],
  mayRemoveInUse: boolean,
): Promise<void> {
  const lists = await patiently(() => Promise.all(kinds.map((kind) => client.list(kind, { namespace }))));
  const stored = lists.flatMap(({ items }) => items);
  const faults = faultsOf(wanted, stored, namespace);
  if (faults.length > 0) throw new Error([translate("refused"), ...faults].join("\n"));

  const apply = (object: KubeObject, dryRun: boolean): Promise<KubeObject> => {
    const { name, annotations } = object.metadata;
    const metadata = { ...object.metadata, annotations: { ...annotations, [mark]: name } };
    const options = { fieldManager: "metallb-chart", force: true, dryRun };
    return client.patch(kindOf(object), { name, namespace }, "apply", { ...object, metadata }, options);
  };
  // The cluster may have policies of its own.
  const after = stored.filter((object) => !isOurs(object));
  for (const object of wanted) after.push(await patiently(() => apply(object, true)));
  const isKept = (object: KubeObject): boolean =>
    after.some(
      (each) =>
        titleOf(each) === titleOf(object) &&
        Bun.deepEquals([each.spec, each.metadata.labels], [object.spec, object.metadata.labels]),
    );
  if (!mayRemoveInUse && !stored.every(isKept)) {
    const losses = lossesOf((await patiently(() => client.list(resources.services))).items, stored, after);
    if (losses.length > 0)
      throw new Error(
        [translate("inUse", { count: losses.length }), ...losses.slice(0, lossesShownMax)].join("\n"),
      );
  }

  const names = new Set(wanted.map(titleOf));
  const applies = wanted.map((object) => async (): Promise<void> => {
    await apply(object, false);
    console.log(translate("applied", { object: titleOf(object) }));
  });
  const deletions = stored
    .filter((object) => isOurs(object) && !names.has(titleOf(object)))
    .map((object) => async (): Promise<void> => {
      await client.remove(kindOf(object), object.metadata.name, namespace).catch(ignoreMissing);
      console.log(translate("deleted", { object: titleOf(object) }));
    });
  await writeAll([...applies, ...deletions]);
}

/** What the webhook would say about the result. It cannot be asked: on a new cluster it does not run yet. */
function faultsOf(wanted: readonly KubeObject[], stored: readonly KubeObject[], namespace: string): string[] {
  const users = stored.filter((object) => !isOurs(object));
  const taken = new Set(users.map(titleOf));
  const clashes = wanted.filter((object) => taken.has(titleOf(object)));
  if (clashes.length > 0) {
    return clashes.map((object) =>
      translate("notOurs", { object: titleOf(object), annotation: `${mark}=${object.metadata.name}` }),
    );
  }
  // Another object that is wrong already must not stop an upgrade.
  const changing = new Set(wanted.map(titleOf));
  const known = errorsOf(stored, namespace).filter(({ object }) => !changing.has(object));
  // A pool is deleted only after its successor exists. Between the two, Services would lose their addresses.
  const names = taken.union(changing);
  const leaving = stored.filter((object) => object.kind === "IPAddressPool" && !names.has(titleOf(object)));
  return errorsOf([...leaving, ...users, ...wanted], namespace)
    .map(({ text }) => text)
    .filter((text) => !known.some((error) => error.text === text));
}

function errorsOf(objects: readonly KubeObject[], namespace: string): { object: string; text: string }[] {
  const files = objects.map(({ apiVersion, kind, metadata: { name, labels, annotations }, spec }) => ({
    file: `${kind} ${name}`,
    text: JSON.stringify({ apiVersion, kind, metadata: { name, namespace, labels, annotations }, spec }),
  }));
  return checkManifests(files, { namespace, environment: process.env })
    .lines.filter(({ severity }) => severity === "error")
    .map(({ object, message }) => ({ object, text: `${object}: ${message}` }));
}

/** The webhook refuses a write that needs another one first, such as a pool that takes over a range: it is repeated. */
async function writeAll(writes: readonly Write[]): Promise<void> {
  let left = writes;
  for (let idleRounds = 0; left.length > 0; ) {
    const refused = new Map<Write, unknown>();
    for (const write of left) {
      try {
        await patiently(write);
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refused.set(write, error);
      }
    }
    idleRounds = refused.size < left.length ? 0 : idleRounds + 1;
    if (idleRounds === refusalsMax) throw refused.values().next().value;
    if (idleRounds > 0) await Bun.sleep(retryMs);
    left = [...refused.keys()];
  }
}

/** Repeats a request until the API server accepts or refuses it. */
async function patiently<Result>(request: () => Promise<Result>): Promise<Result> {
  let said = "";
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (isRefusal(error) || attempt === attemptsMax) throw error;
      if (said !== String(error)) console.log(String(error));
      said = String(error);
      await Bun.sleep(retryMs);
    }
  }
}

function isRefusal(error: unknown): boolean {
  return error instanceof KubeError && [400, 403, 422].includes(error.code) && !error.isMissingRight;
}

function isOurs({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[mark] === metadata.name;
}

function titleOf({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.name}`;
}

function kindOf(object: KubeObject): ResourceType {
  const found = kinds.find(({ kind }) => kind === object.kind);
  if (!found) throw new Error(`${titleOf(object)} is not a kind of the configuration`);
  return found;
}
