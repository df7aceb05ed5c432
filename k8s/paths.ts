import type { ListOptions, ResourceType } from "./types.ts";

/** The path of an object, or without a name of its collection: `/api/v1/namespaces/ns/services/web/status`. */
export function resourcePath(
  resource: ResourceType,
  namespace?: string,
  name?: string,
  subresource?: string,
): string {
  let path = `${resource.group === "" ? "/api" : `/apis/${resource.group}`}/${resource.version}`;
  if (resource.namespaced && namespace) path += `/namespaces/${encodeURIComponent(namespace)}`;
  path += `/${resource.plural}`;
  if (name !== undefined) path += `/${encodeURIComponent(name)}`;
  return subresource ? `${path}/${subresource}` : path;
}

/** The query of a list or watch, without undefined values. */
export function listQuery(
  options: ListOptions,
  more: Record<string, string | number | undefined> = {},
): string {
  let query = parameter("labelSelector", options.labelSelector || undefined);
  query += parameter("fieldSelector", options.fieldSelector || undefined);
  for (const name in more) query += parameter(name, more[name]);
  return query && `?${query.slice(1)}`;
}

function parameter(name: string, value: string | number | undefined): string {
  return value === undefined ? "" : `&${name}=${encodeURIComponent(String(value).toWellFormed())}`;
}
