import { serviceAnnotations } from "#core/config/mod.ts";

/** `namespace/name`, the key of a Service in the allocator, the cluster state and informers. */
export function serviceKey(service: { readonly namespace: string; readonly name: string }): string {
  return `${service.namespace}/${service.name}`;
}

/** The annotations that the controller writes with the status. Only their current spelling counts. */
export const poolAnnotation = serviceAnnotations.allocatedFromPool.name;
export const onRemovalAnnotation = serviceAnnotations.onRemoval.name;
export const takenOverAnnotation = serviceAnnotations.takenOverAt.name;
export const dhcpClientAnnotation = serviceAnnotations.dhcpClient.name;

/** Neither part can contain a slash. */
export function splitServiceKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf("/");
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}
