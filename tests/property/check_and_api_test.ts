/**
 * `metallb check` and the API server agree. For every field of every kind's schema this makes manifests that
 * break it in each possible way, and sends them to the sandbox's API server with the definitions of
 * `k8s/crds`, as `kubectl apply` does.
 */
import { beforeAll, describe, expect, test } from "bun:test";
import { checkManifests } from "#cli/check/check_manifests.ts";
import type { Schema } from "#core/schema/mod.ts";
import { installedDefinitions } from "#k8s/installation/mod.ts";
import { type Caller, testApi } from "#sandbox/api_server/testing/mod.ts";

type Value = Record<string, unknown>;

/** One valid object of each kind, with all fields that can be combined. */
const selectors = [
  { matchLabels: { a: "b" }, matchExpressions: [{ key: "a", operator: "In", values: ["b"] }] },
];
const specs: Record<string, Value> = {
  IPAddressPool: {
    addresses: ["10.0.0.0/24"],
    autoAssign: true,
    avoidBuggyIPs: false,
    serviceAllocation: {
      priority: 1,
      namespaces: ["a"],
      namespaceSelectors: selectors,
      serviceSelectors: selectors,
    },
  },
  L2Advertisement: {
    ipAddressPools: ["a"],
    ipAddressPoolSelectors: selectors,
    nodeSelectors: selectors,
    interfaces: ["eth0"],
  },
  BGPAdvertisement: {
    aggregationLength: 32,
    aggregationLengthV6: 128,
    localPref: 100,
    communities: ["65000:1"],
    ipAddressPools: ["a"],
    ipAddressPoolSelectors: selectors,
    nodeSelectors: selectors,
    peers: ["tor"],
  },
  BGPPeer: {
    myASN: 64500,
    peerASN: 64501,
    peerAddress: "10.0.0.1",
    sourceAddress: "10.0.0.2",
    peerPort: 179,
    holdTime: "90s",
    keepaliveTime: "30s",
    connectTime: "10s",
    routerID: "10.0.0.3",
    nodeSelectors: selectors,
    password: "secret",
    bfdProfile: "fast",
    ebgpMultiHop: true,
    enableGracefulRestart: true,
  },
  BFDProfile: {
    receiveInterval: 300,
    transmitInterval: 300,
    echoInterval: 50,
    echoMode: false,
    passiveMode: false,
    minimumTtl: 254,
    detectMultiplier: 3,
  },
  Community: { communities: [{ name: "a", value: "65000:1" }] },
};

interface Version {
  readonly kind: string;
  readonly plural: string;
  readonly name: string;
  readonly schema: Schema;
}

const versions: Version[] = installedDefinitions.flatMap((definition) => {
  const { names, versions } = definition.spec as {
    names: { kind: string; plural: string };
    versions: { name: string; schema: { openAPIV3Schema: Schema } }[];
  };
  if (!specs[names.kind]) return [];
  return versions.map(({ name, schema }) => ({ ...names, name, schema: schema.openAPIV3Schema }));
});

let call: Caller;
beforeAll(async () => {
  ({ call } = testApi());
  expect((await call("POST", "/api/v1/namespaces", { metadata: { name: "metallb-system" } })).status).toBe(
    201,
  );
  for (const definition of installedDefinitions) {
    const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    expect((await call("POST", path, structuredClone(definition))).status).toBe(201);
  }
});

function manifest({ kind, name, schema }: Version): Value {
  const known = schema.properties?.spec?.properties ?? {};
  const spec = Object.fromEntries(Object.entries(specs[kind] ?? {}).filter(([field]) => field in known));
  const metadata = { name: "a", namespace: "metallb-system", labels: { a: "b" }, annotations: { a: "b" } };
  return { apiVersion: `metallb.io/${name}`, kind, metadata, spec };
}

async function isTaken({ name, plural }: Version, object: Value): Promise<boolean> {
  const path = `/apis/metallb.io/${name}/namespaces/metallb-system/${plural}?dryRun=All&fieldValidation=Strict`;
  const { status } = await call("POST", path, structuredClone(object));
  return status === 201;
}

/** Invalid replacements for `value` by the schema, each with its name. */
function brokenValues(value: unknown, schema: Schema | undefined): [string, unknown][] {
  const others: [string, unknown][] = [
    ["text", "x y"],
    ["number", 7],
    ["negative number", -1],
    ["huge number", 2 ** 33],
    ["fraction", 1.5],
    ["flag", true],
    ["null", null],
    ["empty text", ""],
    ["empty list", []],
    ["list of null", [null]],
    ["empty object", {}],
  ];
  const { minimum, maximum, minLength, maxLength, maxItems } = schema ?? {};
  if (minimum !== undefined) others.push(["below the minimum", minimum - 1]);
  if (maximum !== undefined) others.push(["above the maximum", maximum + 1]);
  if (minLength !== undefined) others.push(["too short", "x".repeat(minLength - 1)]);
  if (maxLength !== undefined) others.push(["too long", "x".repeat(maxLength + 1)]);
  if (maxItems !== undefined && Array.isArray(value))
    others.push(["too many", Array(maxItems + 1).fill(value[0])]);
  return others;
}

/** The object with one value changed, for every place in it. */
function* changes(root: Value, schema: Schema): Generator<[string, Value]> {
  function* walk(
    value: unknown,
    at: Schema | undefined,
    path: (string | number)[],
  ): Generator<[string, Value]> {
    const place = path.join(".");
    for (const [what, other] of brokenValues(value, at))
      yield [`${place}: ${what}`, withValue(root, path, other)];
    yield [`${place}: left out`, withValue(root, path, undefined)];
    if (Array.isArray(value)) yield* walk(value[0], at?.items, [...path, 0]);
    else if (typeof value === "object" && value !== null) {
      yield [`${place}: one more field`, withValue(root, [...path, "foreign"], 1)];
      for (const [key, inner] of Object.entries(value)) {
        const rest = typeof at?.additionalProperties === "object" ? at.additionalProperties : undefined;
        yield* walk(inner, at?.properties?.[key] ?? rest, [...path, key]);
      }
    }
  }
  for (const key of ["metadata", "spec"]) yield* walk(root[key], schema.properties?.[key], [key]);
  yield ["one more section", { ...root, specs: {} }];
}

function withValue(root: Value, path: readonly (string | number)[], value: unknown): Value {
  const copy = structuredClone(root);
  let holder: Record<string | number, unknown> = copy;
  for (const step of path.slice(0, -1)) holder = holder[step] as Record<string | number, unknown>;
  const last = path.at(-1) as string | number;
  if (value === undefined && Array.isArray(holder)) holder.splice(Number(last), 1);
  else if (value === undefined) delete holder[last];
  else holder[last] = value;
  return copy;
}

/** Names and keys that Kubernetes does not allow. */
const badMetadata: Value[] = [
  { name: "A" },
  { name: "a_b" },
  { name: "a".repeat(254) },
  { name: "풀" },
  { name: "a", labels: { "a b": "c" } },
  { name: "a", labels: { a: "b c" } },
  { name: "a", labels: { "x/y/z": "c" } },
  { name: "a", annotations: { "-a": "c" } },
  { name: "a", annotations: { a: "x".repeat(2 ** 18) } },
  { name: "a", label: {} },
];

describe.each(versions)("$kind $name", (version) => {
  const right = manifest(version);
  const isPassed = (object: Value) =>
    checkManifests([{ file: "a.json", text: JSON.stringify(object) }]).rejected === 0;

  test("both accept the valid object", async () => {
    expect([await isTaken(version, right), isPassed(right)]).toEqual([true, true]);
  });

  test("check accepts nothing that the API server refuses", async () => {
    const passed: string[] = [];
    let refused = 0;
    const all = [
      ...changes(right, version.schema),
      ...badMetadata.map((metadata): [string, Value] => [
        JSON.stringify(metadata).slice(0, 60),
        { ...right, metadata },
      ]),
    ];
    for (const [what, object] of all) {
      if (await isTaken(version, object)) continue;
      refused++;
      if (isPassed(object)) passed.push(what);
    }
    expect(passed).toEqual([]);
    expect(refused).toBeGreaterThan(50);
  });
});
