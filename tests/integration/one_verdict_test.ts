/**
 * `metallb check`, the webhook and a running controller agree on every object that the unit tests of the
 * configuration create.
 */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { join } from "node:path";
import { checkManifests } from "#cli/check/check_manifests.ts";
import { systemClock } from "#clock/mod.ts";
import { Admission } from "#controller/webhooks/admission.ts";
import { TestCluster as Known } from "#core/cluster/testing/mod.ts";
import type { Resource } from "#core/config/mod.ts";
import { type KubeObject, type ResourceType, resources } from "#k8s/mod.ts";
import { createWebhooks, validatedKinds } from "#server/webhooks/mod.ts";
import { eventually } from "../support/eventually.ts";
import { ownNamespace as namespace, TestCluster } from "./controller_support.ts";

const resourceOf: Readonly<Record<string, ResourceType>> = Object.fromEntries(
  Object.values<ResourceType>(resources).map((resource) => [resource.kind, resource]),
);
/** An object of each kind that all three reject. */
const wrong: Readonly<Record<string, object>> = {
  IPAddressPool: { addresses: [] },
  L2Advertisement: { nodeSelectors: 1 },
  BGPAdvertisement: { aggregationLength: 99 },
  BGPPeer: {},
  BFDProfile: { detectMultiplier: 1 },
  Community: { communities: [{ name: "x", value: "x" }] },
};
const webhook = createWebhooks({
  admission: new Admission(new Known().configure().state, namespace, systemClock),
});

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
  await cluster.startController();
});
afterAll(() => cluster?.stop());

const unitTests = [
  "check_advertisement",
  "community",
  "l2_policy",
  "lint/lint",
  "parse_advertisement",
  "parse_password",
  "parse_peer",
  "parse_pool",
  "peer_annotations",
  "pool_policy",
  "rejections",
];

/** The tests run in a process of their own, so that no filter or order of this one leaves any out. */
async function objectsOfUnitTests(): Promise<Resource[]> {
  const root = join(import.meta.dir, "..", "..");
  const preload = join(cluster.directory, "preload.ts");
  await Bun.write(
    preload,
    `import { afterAll } from "bun:test";
    import { objectsMade } from ${JSON.stringify(join(root, "core/config/testing/mod.ts"))};
    afterAll(() => Bun.write(import.meta.dir + "/objects.json", JSON.stringify(objectsMade)));`,
  );
  const files = unitTests.map((name) => `./core/config/${name}_test.ts`);
  await Bun.$`${process.execPath} test --timeout 120000 --preload ${preload} ${files}`.cwd(root).quiet();
  return Bun.file(join(cluster.directory, "objects.json")).json();
}

/** As it would be applied. */
function manifestOf({ kind, metadata, spec }: Resource, name = metadata.name): KubeObject {
  const { labels = {}, annotations = {} } = metadata;
  const apiVersion = `metallb.io/${resourceOf[kind]?.version}`;
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, labels, annotations },
    ...(spec !== undefined && { spec }),
  };
}

async function isPassedByWebhook(object: KubeObject): Promise<boolean> {
  const { kind, metadata } = object;
  const request = {
    ...{ uid: "1", operation: "CREATE", name: metadata.name, namespace, object, oldObject: null },
    kind: { group: "metallb.io", version: resourceOf[kind ?? ""]?.version, kind },
  };
  const answer = await webhook.request(validatedKinds.find((each) => each.kind === kind)?.path ?? "", {
    method: "POST",
    body: JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", request }),
  });
  const { response } = (await answer.json()) as { response: { allowed: boolean } };
  return response.allowed;
}

interface Issue {
  readonly kind: string;
  readonly name: string;
  readonly message: string;
}

/**
 * Whether the controller rejects the object. A wrong object of the same kind that follows shows when it was
 * judged.
 */
async function controllerIssues(object: KubeObject, turn: number): Promise<string[]> {
  const { client } = cluster;
  const resource = resourceOf[object.kind ?? ""] as ResourceType;
  const after = `after-${turn}`;
  const later = manifestOf({ kind: resource.kind, metadata: { name: after }, spec: wrong[resource.kind] });
  await client.create(resource, object);
  await client.create(resource, later);
  const issues = await eventually(`${resource.kind} ${after} is judged`, async () => {
    const all = await cluster.console<Issue[]>("configuration");
    return all.some(({ name }) => name === after) && all;
  });
  for (const { metadata } of [object, later]) await client.remove(resource, metadata.name, namespace);
  return issues.filter(({ name }) => name === object.metadata.name).map(({ message }) => message);
}

test("check, webhook and controller agree on every object of the unit tests", async () => {
  const objectsMade = await objectsOfUnitTests();
  const objects = new Map(objectsMade.map((made) => [JSON.stringify(manifestOf(made, "x")), made]));
  expect(objects.size).toBeGreaterThan(150);
  const differences: object[] = [];
  let turn = 0;
  for (const made of objects.values()) {
    if (made.metadata.name === "") continue;
    const object = manifestOf(made, `object-${++turn}`);
    const { lines, rejected } = checkManifests([{ file: "a.json", text: JSON.stringify(object) }]);
    const verdicts = {
      check: rejected === 0,
      webhook: await isPassedByWebhook(object),
      controller: await controllerIssues(object, turn),
    };
    // A reference to an object that may still be created is a warning in the first two, and keeps the object
    // out of force until then.
    const waits = lines.some(
      ({ severity, message }) => severity === "warning" && verdicts.controller.includes(message),
    );
    const isPassed = verdicts.controller.length === 0 || waits;
    if (verdicts.check !== isPassed || verdicts.webhook !== isPassed) {
      differences.push({ object: JSON.stringify(object), ...verdicts, lines });
    }
  }
  expect(differences).toEqual([]);
}, 120_000);
