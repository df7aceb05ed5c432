import { dhcpClientAnnotation, onRemovalAnnotation, poolAnnotation } from "./service_key.ts";
import type { ServiceView } from "./types.ts";

/** Whether two versions of a Service must lead to the same decision: only their status may differ. */
export function sameRequest(a: ServiceView, b: ServiceView): boolean {
  return (
    a.type === b.type &&
    a.loadBalancerClass === b.loadBalancerClass &&
    a.loadBalancerIP === b.loadBalancerIP &&
    a.ipFamilyPolicy === b.ipFamilyPolicy &&
    a.externalTrafficPolicy === b.externalTrafficPolicy &&
    a.creationTimestampMs === b.creationTimestampMs &&
    sameList(a.externalIPs ?? [], b.externalIPs ?? []) &&
    sameList(a.clusterIPs, b.clusterIPs) &&
    sameList(a.ipFamilies, b.ipFamilies) &&
    a.ports.length === b.ports.length &&
    a.ports.every(
      ({ port, protocol }, at) => b.ports[at]?.port === port && b.ports[at]?.protocol === protocol,
    ) &&
    sameMap(a.labels, b.labels) &&
    sameMap(a.selector, b.selector) &&
    hasAll(a.annotations, b.annotations, isResult) &&
    hasAll(b.annotations, a.annotations, isResult)
  );
}

/** Our own annotations contain results, not requests. */
function isResult(name: string): boolean {
  return name === poolAnnotation || name === onRemovalAnnotation || name === dhcpClientAnnotation;
}

function sameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((text, at) => text === b[at]);
}

type Texts = Readonly<Record<string, string>>;

function sameMap(a: Texts, b: Texts): boolean {
  return hasAll(a, b) && hasAll(b, a);
}

function hasAll(map: Texts, of: Texts, isIgnored?: (name: string) => boolean): boolean {
  if (map === of) return true;
  for (const name in of) if (map[name] !== of[name] && !isIgnored?.(name)) return false;
  return true;
}
