/** What arrives from the API server: objects, watches and reviews. */

import { expect } from "bun:test";
import { systemClock } from "#clock/mod.ts";
import { Admission } from "#controller/webhooks/admission.ts";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import {
  type ConfigResources,
  lint,
  listOfKind,
  overridePeers,
  parseConfig,
  poolAnnotations,
} from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { configKinds } from "#k8s/schema/definitions.ts";
import * as views from "#k8s/views/mod.ts";
import { WatchDecoder } from "#k8s/watch_stream.ts";
import { builtInSchema } from "#sandbox/api_server/schema/mod.ts";
import { createWebhooks, validatedKinds } from "#server/webhooks/mod.ts";
import { conversionPath } from "#server/webhooks/webhooks.ts";
import { damageJson, damageText, inChunks } from "./damage.ts";
import { accepts, fuzz } from "./fuzz.ts";
import { anyAnnotations, configExamples, valueOfSchema, varied } from "./generators/objects.ts";

const namespace = "metallb-system";
const metadata = { name: "web", namespace, uid: "1", resourceVersion: "1" };

const viewsOf = [
  ["V1Service", views.serviceView],
  ["V1Service", views.announcedServiceView],
  ["V1EndpointSlice", views.announcedSliceView],
  ["V1Node", views.nodeView],
  ["V1Namespace", views.namespaceView],
  ["V1Pod", views.podView],
  ["V1Secret", views.secretFacts],
  ["CoreV1Event", views.eventView],
] as const;

fuzz("Kubernetes objects", {
  runs: 1_000,
  generate(choose) {
    const [type, view] = choose.pick(viewsOf);
    const content = damageJson(choose, valueOfSchema(choose, builtInSchema(type))) as object;
    const annotations = anyAnnotations(choose, type.replace("V1", ""));
    return { view, object: { ...content, kind: type, metadata: { ...metadata, annotations } } };
  },
  check: ({ view, object }) => accepts(() => view(object), views.ShapeError),
});

function stored(objects: readonly KubeObject[]): ConfigResources {
  const resources = objects.map((object) =>
    views.configObject({ ...object, metadata: { ...object.metadata, uid: "1" } }),
  );
  return { ...none, ...Object.groupBy(resources, ({ kind }) => listOfKind[kind] ?? "") };
}

const examples = stored(configExamples);
const inForce = parseConfig(examples).config;

fuzz("stored configuration", {
  runs: 150,
  generate: (choose) => ({
    objects: [...new Set(choose.list(8, () => choose.pick(configExamples)))]
      .map((example) => varied(choose, example))
      .map((object) => (choose.oneIn(2) ? object : { ...object, spec: damageJson(choose, object.spec) })),
    node: { name: "node1", annotations: anyAnnotations(choose, "Node") },
  }),
  check({ objects, node }) {
    const { config, issues } = parseConfig(stored(objects), inForce);
    expect(parseConfig(stored(objects.toReversed()), inForce).config).toEqual(config);
    lint(config, {
      nodes: [{ ...node, labels: {}, internalIPs: ["10.0.0.1"] }],
      namespaces: new Map([["default", {}]]),
    });
    overridePeers(config.peers, node);
    return issues.length === 0;
  },
});

const lease = { address: "10.0.0.7", server: "10.0.0.1", expiresAt: 1 };
const client = {
  mac: "02:00:00:00:00:01",
  lease,
  problem: { code: "dhcp.refused", params: { server: "a" } },
};
const prefixState = { current: "2001:db8::/64", former: { "2001:db8:1::/64": 1 }, seen: ["2001:db8::/64"] };

fuzz("stored leases and prefixes", {
  runs: 150,
  generate(choose): KubeObject {
    const [dhcp, leases, prefixFrom, currentPrefix] = (
      ["dhcp", "leases", "prefixFrom", "currentPrefix"] as const
    ).map((key) => poolAnnotations[key].name);
    const [source, name, state, addresses] = choose.pick([
      [dhcp, leases, { "default/a": client, "default/b": client }, []],
      [prefixFrom, currentPrefix, prefixState, ["::10-::20"]],
    ]);
    const annotations = {
      [source]: "eth0",
      [name]: damageText(choose, JSON.stringify(damageJson(choose, state))),
    };
    return {
      apiVersion: "metallb.io/v1beta1",
      kind: "IPAddressPool",
      metadata: { ...metadata, annotations },
      spec: { addresses },
    };
  },
  check(object) {
    const { config, issues } = parseConfig(stored([object]));
    // The controller writes such an annotation again, so it must not take the pool out of force.
    expect(issues).toEqual([]);
    lint(config);
    return config.pools.some(({ dhcp, prefix }) => dhcp?.clients ?? prefix?.state);
  },
});

fuzz("watch streams", {
  runs: 500,
  generate(choose) {
    const event = { type: choose.pick(["ADDED", "DELETED", "BOOKMARK", "ERROR"]), object: { metadata } };
    const text = choose.list(3, () => `${JSON.stringify(damageJson(choose, event))}\n`).join("");
    return inChunks(choose, new TextEncoder().encode(damageText(choose, text)));
  },
  check(chunks) {
    return accepts(async () => {
      const decoder = new WatchDecoder();
      for (const chunk of chunks)
        for (const { object } of decoder.read(chunk)) expect(object.metadata).toBeObject();
      decoder.end();
    }, /^(BrokenWatchError|KubeError)|ended inside a line/);
  },
});

const webhooks = createWebhooks({
  admission: new Admission(
    new TestCluster().configure(...Object.values(examples).flat()).lead().state,
    namespace,
    systemClock,
  ),
  fault(_, { error }) {
    throw error;
  },
});

async function isAnswered({ path, review }: { path: string; review: unknown }): Promise<boolean> {
  const { status } = await webhooks.request(path, { method: "POST", body: JSON.stringify(review) });
  expect(status).toBeOneOf([200, 400]);
  return status === 200;
}

fuzz("admission reviews", {
  runs: 150,
  generate(choose) {
    const { path, kind } = choose.pick(validatedKinds);
    const oldObject = choose.pick(configExamples.filter((example) => example.kind === kind));
    const request = {
      ...metadata,
      kind: { group: "metallb.io", version: "v1beta1", kind },
      operation: choose.pick(["CREATE", "UPDATE", "DELETE"]),
      object: damageJson(choose, varied(choose, oldObject)),
      oldObject,
    };
    const review = { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", request };
    return { path, review: damageJson(choose, review) };
  },
  check: isAnswered,
});

fuzz("conversion reviews", {
  runs: 150,
  generate(choose) {
    const versions = [...(configKinds.get("BGPPeer")?.schemas ?? [])];
    const [version, schema] = choose.pick(versions);
    const spec = valueOfSchema(choose, schema.properties?.spec ?? {});
    const objects = [{ apiVersion: `metallb.io/${version}`, kind: "BGPPeer", metadata, spec }];
    const request = { uid: "1", desiredAPIVersion: `metallb.io/${choose.pick(versions)[0]}`, objects };
    const review = { apiVersion: "apiextensions.k8s.io/v1", kind: "ConversionReview", request };
    return { path: conversionPath, review: damageJson(choose, review) };
  },
  check: isAnswered,
});
