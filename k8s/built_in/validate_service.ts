import { parseAddress, parsePrefix } from "#core/net/mod.ts";
import { duplicate, type FieldError, forbidden, invalid, required } from "./field_error.ts";
import { dnsLabel, dnsSubdomain, invalidName, qualifiedNameProblem, validateLabels } from "./names.ts";
import {
  completeSpec,
  isExternallyAccessible,
  isHeadless,
  type ServicePort,
  type ServiceSpec,
} from "./service.ts";

/** core/validation ValidateService, with its order and messages. */
export function* validateServiceSpec(spec: ServiceSpec): Generator<FieldError> {
  const ports = spec.ports ?? [];
  const isLoadBalancer = spec.type === "LoadBalancer";
  if (ports.length === 0 && spec.type !== "ExternalName" && !isHeadless(spec)) {
    yield required("spec.ports");
  }
  if (spec.type === "ExternalName") yield* validateExternalName(spec);
  for (const [index, port] of ports.entries())
    yield* validatePort(port, `spec.ports[${index}]`, ports.length > 1);
  yield* validateLabels(spec.selector, "spec.selector");
  for (const [index, address] of (spec.clusterIPs ?? []).entries()) {
    if (address === "None" ? index > 0 : parseAddress(address) === undefined) {
      yield invalid(`spec.clusterIPs[${index}]`, address, "must be empty, 'None', or a valid IP address");
    }
  }
  for (const [index, address] of (spec.externalIPs ?? []).entries()) {
    if (parseAddress(address) === undefined) {
      yield invalid(
        `spec.externalIPs[${index}]`,
        address,
        "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
      );
    }
  }
  yield* findDuplicates(ports);
  if (spec.type === "ClusterIP") {
    for (const [index, port] of ports.entries()) {
      if (port.nodePort) {
        yield forbidden(`spec.ports[${index}].nodePort`, "may not be used when `type` is 'ClusterIP'");
      }
    }
  }
  const sourceRanges = spec.loadBalancerSourceRanges ?? [];
  if (sourceRanges.length > 0 && !isLoadBalancer) {
    yield forbidden("spec.loadBalancerSourceRanges", onlyLoadBalancer);
  }
  for (const [index, range] of sourceRanges.entries()) {
    if (parsePrefix(range.trim()) === undefined) {
      const detail = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
      yield invalid(`spec.loadBalancerSourceRanges[${index}]`, range, detail);
    }
  }
  if (spec.allocateLoadBalancerNodePorts !== undefined && !isLoadBalancer) {
    yield forbidden("spec.allocateLoadBalancerNodePorts", onlyLoadBalancer);
  }
  if (spec.loadBalancerClass !== undefined) {
    if (!isLoadBalancer) yield forbidden("spec.loadBalancerClass", onlyLoadBalancer);
    else yield* invalidName("spec.loadBalancerClass", spec.loadBalancerClass, qualifiedNameProblem);
  }
  if (spec.externalTrafficPolicy && !isExternallyAccessible(spec)) {
    const detail = "may only be set for externally-accessible services";
    yield invalid("spec.externalTrafficPolicy", spec.externalTrafficPolicy, detail);
  }
  const timeoutSeconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (timeoutSeconds !== undefined && (timeoutSeconds < 1 || timeoutSeconds > 86_400)) {
    const path = "spec.sessionAffinityConfig.clientIP.timeoutSeconds";
    yield invalid(path, timeoutSeconds, "must be greater than 0 and less than 86400");
  }
}

const onlyLoadBalancer = "may only be used when `type` is 'LoadBalancer'";

function validateExternalName(spec: ServiceSpec): FieldError[] {
  const name = (spec.externalName ?? "").replace(/\.$/, "");
  if (name === "") return [required("spec.externalName")];
  const wrong = dnsSubdomain(name);
  return wrong === undefined ? [] : [invalid("spec.externalName", spec.externalName, wrong)];
}

function* validatePort(port: ServicePort, path: string, needsName: boolean): Generator<FieldError> {
  if (port.name) yield* invalidName(`${path}.name`, port.name, dnsLabel);
  else if (needsName) yield required(`${path}.name`);
  yield* invalidPort(`${path}.port`, port.port ?? 0);
  const { targetPort } = port;
  if (typeof targetPort === "number") yield* invalidPort(`${path}.targetPort`, targetPort);
  else if (typeof targetPort === "string") {
    for (const wrong of portNameProblems(targetPort)) {
      yield invalid(`${path}.targetPort`, targetPort, wrong);
    }
  }
  if (port.appProtocol !== undefined)
    yield* invalidName(`${path}.appProtocol`, port.appProtocol, qualifiedNameProblem);
}

/** Names and pairs of port and protocol are unique, and so are node ports per protocol. */
function* findDuplicates(ports: readonly ServicePort[]): Generator<FieldError> {
  const seen = new Set<string>();
  const isNew = (key: string) => !seen.has(key) && seen.add(key) !== undefined;
  for (const [index, { name, port, protocol, nodePort }] of ports.entries()) {
    const path = `spec.ports[${index}]`;
    if (name && !isNew(`name ${name}`)) yield duplicate(`${path}.name`, name);
    if (!isNew(`port ${protocol}/${port}`)) yield duplicate(path, { port, protocol });
    if (nodePort && !isNew(`nodePort ${protocol}/${nodePort}`)) {
      yield duplicate(`${path}.nodePort`, nodePort);
    }
  }
}

function* invalidPort(path: string, port: number): Generator<FieldError> {
  if (port < 1 || port > 65_535) yield invalid(path, port, "must be between 1 and 65535, inclusive");
}

/** RFC 6335 §5.1, worded like apimachinery's IsValidPortName. */
function* portNameProblems(name: string): Generator<string> {
  if (name.length > 15) yield "must be no more than 15 characters";
  if (!/^[-a-z0-9]+$/.test(name)) {
    yield "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)";
  }
  if (!/[a-z]/.test(name)) yield "must contain at least one letter (a-z)";
  if (name.includes("--")) yield "must not contain consecutive hyphens";
  if (/^-|-$/.test(name)) yield "must not begin or end with a hyphen";
}

/** The errors in a Service that fits its schema, as far as no other object decides them. */
export function validateNewService({ metadata, spec }: Readonly<Record<string, unknown>>): FieldError[] {
  // As in Go, null is the same as no value.
  const draft: ServiceSpec = JSON.parse(JSON.stringify(spec ?? {}, (_, value) => value ?? undefined));
  completeSpec(draft);
  const { name } = (metadata ?? {}) as { name?: string };
  return [...(name ? invalidName("metadata.name", name, dnsLabel) : []), ...validateServiceSpec(draft)];
}
