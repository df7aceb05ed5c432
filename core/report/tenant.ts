/** What a user sees of the report who may list Services in some namespaces only. */
import { type ClusterState, computedFor } from "#core/cluster/mod.ts";
import { servesNamespace } from "#core/config/mod.ts";
import {
  causeIn,
  hiddenValue,
  type ParameterKind,
  parameterKind,
  type Reason,
  reason,
  withCause,
} from "#core/reason/mod.ts";
import type { Effects } from "./shapes/prediction.ts";

export interface Tenant {
  readonly namespaces: readonly string[];
  /** The pools that serve one of these namespaces, or hold an address of one. */
  readonly pools: ReadonlySet<string>;
  readonly otherNamespaces: ReadonlySet<string>;
}

export const tenantOf: (state: ClusterState, namespaces: readonly string[]) => Tenant = computedFor(
  (_, namespaces) => namespaces.join(),
  findTenant,
);

function findTenant(state: ClusterState, namespaces: readonly string[]): Tenant {
  const eligible = state.config.pools.filter((pool) =>
    namespaces.some((name) => servesNamespace(pool, name, state.namespaces.get(name))),
  );
  const pools = new Set(eligible.map(({ name }) => name));
  for (const key of state.ownServices.keys()) {
    const decision = namespaces.includes(namespaceOf(key)) ? state.allocations.announced(key) : undefined;
    if (decision?.pool !== undefined && decision.addresses.length > 0) pools.add(decision.pool);
  }
  const otherNamespaces = new Set(state.namespaces.keys().filter((name) => !namespaces.includes(name)));
  return { namespaces, pools, otherNamespaces };
}

/**
 * Any value of the report without the names of other namespaces, their Services, and the pools that do not serve the
 * tenant. Lists lose their entries about these, and reasons and texts have {@link hiddenValue} in their place.
 */
export function visibleTo<Value>(tenant: Tenant, value: Value): Value {
  return visible(tenant, value, "") as Value;
}

/** The effects that a tenant may see. Sessions and routes are left out, because they belong to the whole cluster. */
export function visibleEffects(tenant: Tenant, effects: Effects): Effects {
  const { unreachable, staying, addresses, announcers, refused, unknown, isPartial } = effects;
  return visibleTo(tenant, {
    ...{ unreachable, staying, addresses, announcers, refused, isPartial, sessions: [], routes: [], more: 0 },
    unknown: unknown.length > 0 ? [reason("predict.not-shown")] : [],
  });
}

function visible(tenant: Tenant, value: unknown, field: string): unknown {
  if (typeof value === "string") {
    if (field === "message" || field === "text") return visibleText(tenant, value);
    // Not every name with a slash is a Service.
    return withoutServices(value, (namespace) => tenant.otherNamespaces.has(namespace));
  }
  if (Array.isArray(value)) {
    return value
      .filter((item) => !isForeign(tenant, item, field))
      .map((item) => visible(tenant, item, field));
  }
  if (typeof value !== "object" || value === null) return value;
  if ("code" in value && "params" in value) return visibleReason(tenant, value as Reason);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, visible(tenant, part, name)]));
}

/** Whether an entry of the list in that field is about something that the tenant may not see. */
function isForeign({ namespaces, pools }: Tenant, item: unknown, field: string): boolean {
  const isService = (key: unknown) => typeof key === "string" && !namespaces.includes(namespaceOf(key));
  const isPool = (name: unknown) => typeof name === "string" && !pools.has(name);
  if (typeof item === "string") {
    return field === "pools"
      ? isPool(item)
      : (field === "services" || field === "sharedWith") && isService(item);
  }
  const { service, namespace, pool, name, is, kind, stage, subject, verdict, why } = Object(item);
  if (namespace !== undefined || typeof service === "string") return isService(namespace ?? service);
  if (is === "service") return isService(name);
  if (is === "pool" || kind === "IPAddressPool") return isPool(name);
  if (stage === "pool") return isPool(subject);
  // These may be advertisements of other pools, and are often named after them.
  if (stage === "advertisement") return verdict === "noted" || why.code === "announce.other-pool";
  return isPool(pool);
}

function visibleReason(tenant: Tenant, { code, params }: Reason): Reason {
  const entries = Object.entries(params).map(([name, value]) => [
    name,
    typeof value === "number" ? value : visibleParameter[parameterKind(code, name)](tenant, value),
  ]);
  const shown = Object.fromEntries(entries);
  const cause = causeIn({ code, params });
  if (cause) return withCause(code, shown, visibleReason(tenant, cause));
  if (code !== "pool.all-failed") return { code, params: shown };
  const details = String(shown.details).split("; ");
  const own = details.filter((one) => !one.startsWith(`pool "${hiddenValue}"`));
  return { code, params: { details: (own.length > 0 ? own : details.slice(0, 1)).join("; ") } };
}

const visibleParameter: Record<ParameterKind, (tenant: Tenant, value: string) => string> = {
  plain: (_, value) => value,
  private: () => hiddenValue,
  namespace: ({ namespaces }, name) => (namespaces.includes(name) ? name : hiddenValue),
  pool: ({ pools }, name) => (pools.has(name) ? name : hiddenValue),
  services: ({ namespaces }, list) =>
    [
      ...new Set(list.split(", ").map((key) => (namespaces.includes(namespaceOf(key)) ? key : hiddenValue))),
    ].join(", "),
  pools: ({ pools }, list) => kept(list, (name) => pools.has(name)),
  ranges: ({ pools }, list) =>
    kept(list, (range) => pools.has(/\((.+)\)$/.exec(range)?.[1] ?? "") || /^and \d+ more$/.test(range)),
  sentences: visibleText,
};

function kept(list: string, isVisible: (entry: string) => boolean): string {
  return list.split(", ").filter(isVisible).join(", ") || "none";
}

/** Events and nested reasons are English text. These are the places of the parameters in it. */
const places: readonly [RegExp, ParameterKind][] = [
  [/(?<=\bpool ")[^"]+/g, "pool"],
  [/(?<=\bnamespace ")[^"]+/g, "namespace"],
  [/(?<=known pools: )[^;]+/g, "pools"],
  [/(?<=known ranges: )[^;]+/g, "ranges"],
  [/(?<=sharing key is ").*(?=", not ")/g, "private"],
];

/** A command names its Service in another way. */
const commands = /kubectl -n (\S+) patch service \S+ -p '[^']*'/g;

function visibleText(tenant: Tenant, text: string): string {
  // Also Services of namespaces that were deleted since.
  const isHidden = (namespace: string) => !tenant.namespaces.includes(namespace);
  const rest = withoutServices(text, isHidden).replace(commands, (command, namespace: string) =>
    isHidden(namespace) ? hiddenValue : command,
  );
  return places.reduce(
    (shown, [place, kind]) => shown.replace(place, (value) => visibleParameter[kind](tenant, value)),
    rest,
  );
}

/** `namespace/name`, but neither `metallb.io/name` nor `192.0.2.0/24`. */
const serviceKeys = /(?<=^|[^\w./-]|\/services\/)([a-z0-9-]+)\/(?=\d*[a-z-])[a-z0-9-]+/g;

function withoutServices(text: string, isHidden: (namespace: string) => boolean): string {
  if (!text.includes("/")) return text;
  return text.replace(serviceKeys, (key, namespace: string) => (isHidden(namespace) ? hiddenValue : key));
}

/** The namespace of a `namespace/name`. A namespace alone is returned as it is. */
function namespaceOf(service: string): string {
  return service.split("/", 1)[0] ?? "";
}
