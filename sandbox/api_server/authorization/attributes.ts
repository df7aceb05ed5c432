import { record, text } from "../object.ts";

/** The resource of a URL; see `parseResourcePath`. */
interface ResourcePath {
  readonly group: string;
  readonly plural: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly subresource?: string;
}

/** A request in the terms of RBAC (kubernetes.io "Authorization", Review Your Request Attributes). */
export interface ResourceAttributes {
  readonly verb: string;
  /** "" is the core group. */
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  /** "" at the cluster scope. */
  readonly namespace: string;
  /** "" for a whole collection. */
  readonly name: string;
}

/** A request for a path that is no resource, such as `/version`. */
export interface PathAttributes {
  readonly verb: string;
  readonly path: string;
}

export type Attributes = ResourceAttributes | PathAttributes;

const objectVerbs: Readonly<Record<string, string>> = {
  GET: "get",
  HEAD: "get",
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

const isOn = (value: string | null) => value !== null && value !== "false" && value !== "0";

/** Returns the attributes by which a request for a resource is authorized (apiserver `RequestInfo`). */
export function resourceAttributes(
  method: string,
  query: URLSearchParams,
  path: ResourcePath,
): ResourceAttributes {
  const verb = objectVerbs[method] ?? method.toLowerCase();
  const isCollection = path.name === undefined;
  const isRead = verb === "get" && (isCollection || isOn(query.get("watch")));
  const readVerb = isOn(query.get("watch")) ? "watch" : "list";
  // A list with a selector for one name needs the right for that name only.
  const named = /^metadata\.name=([^,]+)$/.exec(query.get("fieldSelector") ?? "")?.[1];
  const isNamespace = path.plural === "namespaces" && path.group === "";
  return {
    verb: isRead ? readVerb : isCollection && verb === "delete" ? "deletecollection" : verb,
    group: path.group,
    resource: path.plural,
    subresource: path.subresource ?? "",
    namespace: path.namespace ?? (isNamespace ? (path.name ?? "") : ""),
    name: path.name ?? (isRead ? (named ?? "") : ""),
  };
}

/** From the `spec` of an access review; undefined if it names neither a resource nor a path. */
export function reviewedAttributes(spec: Record<string, unknown>): Attributes | undefined {
  if (spec.nonResourceAttributes !== undefined) {
    const attributes = record(spec, "nonResourceAttributes");
    return { verb: text(attributes, "verb"), path: text(attributes, "path") };
  }
  if (spec.resourceAttributes === undefined) return undefined;
  const attributes = record(spec, "resourceAttributes");
  return {
    verb: text(attributes, "verb"),
    group: text(attributes, "group"),
    resource: text(attributes, "resource"),
    subresource: text(attributes, "subresource"),
    namespace: text(attributes, "namespace"),
    name: text(attributes, "name"),
  };
}

/** `cannot list resource "services" in API group "" at the cluster scope`. */
export function cannot(attributes: Attributes): string {
  const { verb } = attributes;
  if ("path" in attributes) return `cannot ${verb} path "${attributes.path}"`;
  const { group, resource, subresource, namespace } = attributes;
  const what = subresource === "" ? resource : `${resource}/${subresource}`;
  const where = namespace === "" ? "at the cluster scope" : `in the namespace "${namespace}"`;
  return `cannot ${verb} resource "${what}" in API group "${group}" ${where}`;
}
