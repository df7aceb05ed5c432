import { serviceAnnotations } from "#core/config/mod.ts";

/** `namespace/name`, the key of a Service in the allocator, the book and informers. */
export function serviceKey(service: { readonly namespace: string; readonly name: string }): string {
  return `${service.namespace}/${service.name}`;
}

/** The annotations that the controller writes with the status. Only their current spelling counts. */
export const poolAnnotation = serviceAnnotations.allocatedFromPool.name;
export const onRemovalAnnotation = serviceAnnotations.onRemoval.name;
export const takenOverAnnotation = serviceAnnotations.takenOverAt.name;
export const dhcpClientAnnotation = serviceAnnotations.dhcpClient.name;
