import type { builtInRoots } from "#k8s/built_in/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import { builtInSchema } from "#sandbox/api_server/schema/mod.ts";
import { service, widgetDefinition } from "#sandbox/api_server/testing/mod.ts";
import type { Choices } from "../choices.ts";
import { damageJson, damageText, inheritedNames, pathsIn } from "../damage.ts";
import { damagedDocument, valueOfSchema } from "./objects.ts";

export interface ApiRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Record<string, string>;
  readonly body?: string;
}

const labels = { app: "web" };
const selector = { matchLabels: labels };
const pod = { containers: [{ name: "web", image: "web", ports: [{ containerPort: 80 }] }] };
const workload = { spec: { selector, template: { metadata: { labels }, spec: pod } } };
const rbac = "rbac.authorization.k8s.io";

/** No webhook configurations: the server would connect to the addresses in them. */
const kinds: readonly [
  apiVersion: string,
  type: (typeof builtInRoots)[number] | "V1Widget",
  content: object,
][] = [
  ["v1", "V1Service", service("web", { type: "LoadBalancer" })],
  ["v1", "V1Pod", { spec: pod }],
  ["v1", "V1Node", {}],
  ["v1", "V1Namespace", {}],
  ["v1", "V1ServiceAccount", {}],
  ["v1", "V1ConfigMap", { data: labels }],
  ["v1", "V1Secret", { stringData: labels }],
  ["v1", "CoreV1Event", { involvedObject: { kind: "Pod", namespace: "default", name: "web" } }],
  ["apps/v1", "V1Deployment", workload],
  ["apps/v1", "V1DaemonSet", workload],
  ["policy/v1", "V1PodDisruptionBudget", { spec: { selector, minAvailable: "50%" } }],
  [
    "discovery.k8s.io/v1",
    "V1EndpointSlice",
    { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"] }] },
  ],
  ["coordination.k8s.io/v1", "V1Lease", { spec: { holderIdentity: "a" } }],
  [`${rbac}/v1`, "V1ClusterRole", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] }],
  [`${rbac}/v1`, "V1RoleBinding", { roleRef: { apiGroup: rbac, kind: "Role", name: "web" } }],
  ["authentication.k8s.io/v1", "V1TokenReview", { spec: { token: "e30.e30.e30" } }],
  [
    "authorization.k8s.io/v1",
    "V1SubjectAccessReview",
    { spec: { user: "a", resourceAttributes: { verb: "get" } } },
  ],
  ["example.io/v1", "V1Widget", { spec: { addresses: ["10.0.0.0/24"], mode: "a", ports: [{ port: 80 }] } }],
];
const clusterWide = /^(Node|Namespace|ClusterRole|.*Review)$/;
const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const asTable = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };

/** Creates an object, sends requests for it, and lists its kind. */
export function anyRequests(choose: Choices): ApiRequest[] {
  const [apiVersion, type, content] = choose.pick(choose.oneIn(6) ? kinds.slice(-1) : kinds);
  const kind = type.replace(/.*V1/, "");
  const scope = clusterWide.test(kind) ? "" : "/namespaces/default";
  const collection = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${scope}/${kind.toLowerCase()}s`;
  const object = { ...content, apiVersion, kind, metadata: { name: "web", labels } };
  const fields = (): object =>
    type === "V1Widget" ? content : (valueOfSchema(choose, builtInSchema(type)) as object);
  const creation = choose.oneIn(2)
    ? json("POST", collection, object)
    : request("POST", collection, "yaml", damagedDocument(choose, { ...fields(), ...object }));
  return [
    ...(type === "V1Widget" ? [json("POST", definitions, damageJson(choose, widgetDefinition()))] : []),
    creation,
    ...choose.list(4, () => anyRequest(choose, collection, object, fields())),
    { method: "GET", path: collection, headers: asTable },
  ];
}

function anyRequest(choose: Choices, collection: string, object: KubeObject, fields: object): ApiRequest {
  const own = `${collection}/web`;
  const path = `${own}${choose.pick(["", "", "/status"])}?fieldManager=test&${anyQuery(choose)}`;
  const { apiVersion, kind, metadata } = object;
  const changed = { ...object, ...fields, apiVersion, kind, metadata };
  const options = (type: (typeof builtInRoots)[number]): object => ({
    ...(valueOfSchema(choose, builtInSchema(type)) as object),
    ...{ apiVersion: undefined, kind: undefined, metadata },
  });
  const damaged = (method: string, to: string, value: unknown, type?: string): ApiRequest =>
    json(method, to, damageJson(choose, value), type);
  return choose.pick<() => ApiRequest>([
    () => ({ method: "GET", path: `${collection}?${anyQuery(choose)}`, headers: {} }),
    () => ({ method: "GET", path: `/${damageText(choose, own.slice(1))}`, headers: asTable }),
    () => damaged("PUT", path, changed),
    () => damaged("PATCH", path, fields, "merge-patch+json"),
    () => damaged("PATCH", path, changed, "apply-patch+yaml"),
    () => damaged("PATCH", path, withDirectives(choose, changed), "strategic-merge-patch+json"),
    () => damaged("PATCH", path, jsonPatch(choose, object), "json-patch+json"),
    () => damaged("PATCH", path, changed, choose.pick(["json", "xml"])),
    () => damaged("DELETE", choose.pick([path, collection]), options("V1DeleteOptions")),
    () => {
      if (kind === "Pod") return damaged("POST", `${own}/eviction`, options("V1Eviction"));
      if (kind !== "ServiceAccount") return damaged("PUT", `${own}/scale`, options("V1Scale"));
      return damaged("POST", `${own}/token`, options("AuthenticationV1TokenRequest"));
    },
  ])();
}

const parameters = Object.entries({
  labelSelector: "app in (web,db),!old,tier!=a,size>1",
  fieldSelector: "metadata.name=web,metadata.namespace!=a",
  limit: "1",
  continue: "bnVsbA",
  resourceVersion: "1",
  resourceVersionMatch: "Exact",
  fieldValidation: "Strict",
  dryRun: "All",
  force: "true",
  gracePeriodSeconds: "0",
  propagationPolicy: "Foreground",
});

function anyQuery(choose: Choices): URLSearchParams {
  const chosen = choose.list(2, () => choose.pick(parameters));
  return new URLSearchParams(chosen.map(([name, value]) => [name, damageText(choose, value)]));
}

function jsonPatch(choose: Choices, object: object): object[] {
  const pointer = (): string => {
    const beyond = choose.oneIn(3)
      ? choose.list(2, () => choose.pick([...inheritedNames, "-", "9", "a"]))
      : [];
    return ["", ...choose.pick(pathsIn(object)), ...beyond].join("/");
  };
  const operations = ["add", "remove", "replace", "move", "copy", "test"];
  return choose.list(3, () => ({
    op: choose.pick(operations),
    path: pointer(),
    from: pointer(),
    value: "web",
  }));
}

const directives = [
  { $patch: "delete" },
  { $patch: "replace" },
  { $retainKeys: ["name"] },
  { "$setElementOrder/ports": [{ port: 80 }] },
  { "$deleteFromPrimitiveList/finalizers": ["a"] },
];

function withDirectives(choose: Choices, object: object): unknown {
  return JSON.parse(JSON.stringify(object), (_, value: unknown) =>
    value?.constructor === Object && choose.oneIn(5) ? { ...value, ...choose.pick(directives) } : value,
  );
}

function json(method: string, path: string, value: unknown, type = "json"): ApiRequest {
  return request(method, path, type, JSON.stringify(value));
}

function request(method: string, path: string, type: string, body: string): ApiRequest {
  return { method, path, headers: { "content-type": `application/${type}` }, body };
}
