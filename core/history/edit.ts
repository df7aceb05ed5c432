import { isDraining } from "#core/cluster/mod.ts";
import { type Annotated, annotationsOfKind, helmApplied, serviceAnnotations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import type { HistoryKind, HistoryRow } from "#core/report/mod.ts";

export type Edit = NonNullable<HistoryRow["edit"]>;
export type EditedField = Edit["fields"][number];

/** The part of an object that is compared. Of a Service or a Node only this product's annotations count, and a load balancer's requested address, selector and ports. */
export interface Written extends Annotated {
  readonly labels?: Readonly<Record<string, string>>;
  readonly spec?: unknown;
  readonly type?: string;
  readonly loadBalancerIP?: string;
  readonly selector?: ServiceView["selector"];
  readonly ports?: ServiceView["ports"];
}

/** The length limit of the JSON of all fields of one change. A tenant's edits of its Services must not fill the stored history. */
const lengthMax = { service: 1_024, other: 8_192 };
const fieldsMax = 100;
const notStored = "(not stored)";
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** An absent version does not exist. Undefined if the object stays, and nothing that users write has changed. */
export function editOf(
  object: Edit["object"],
  before: Written | undefined,
  after: Written | undefined,
): Edit | undefined {
  // A Service that changes its type is compared as what it has become.
  const earlier = before && { ...before, type: after?.type };
  const fields = differences([], partOf(object.kind, earlier), partOf(object.kind, after));
  if (fields.length === 0 && before && after) return undefined;
  let left = object.kind === "Service" ? lengthMax.service : lengthMax.other;
  const kept: EditedField[] = [];
  for (const field of fields.slice(0, fieldsMax)) {
    const isSecret = field.path.join(".") === "spec.password";
    const fits = JSON.stringify(field).length <= left;
    const stored = isSecret || !fits ? withheld(field, isSecret ? "password" : "size") : field;
    left -= JSON.stringify(stored).length;
    if (left < 0 && kept.length > 0) break;
    kept.push(stored);
  }
  return { object, fields: kept, ...(kept.length < fields.length && { more: fields.length - kept.length }) };
}

function withheld({ path, before, after }: EditedField, why: "password" | "size"): EditedField {
  const hide = (value: unknown) => (value === undefined ? undefined : notStored);
  return { path, before: hide(before), after: hide(after), withheld: why };
}

/** Small and important fields come first, because the last ones may not fit. */
function partOf(
  kind: string,
  { labels = {}, annotations = {}, spec = {}, ...service }: Written = {},
): object {
  const kept = Object.entries(annotations).filter(([name]) => isConfiguration(kind, name));
  const metadata = { annotations: Object.fromEntries(kept) };
  if (kind === "Service") return { metadata, spec: serviceSpecOf(service) };
  return kind === "Node" ? { metadata } : { spec, metadata: { labels, ...metadata } };
}

function serviceSpecOf({ type, loadBalancerIP, selector, ports }: Written): object {
  const served = ports?.map(({ name, protocol, port, targetName, targetPort = port }) => ({
    ...(name !== "" && { name }),
    ...{ protocol, port, targetPort: targetName ?? targetPort },
  }));
  return {
    loadBalancerIP: loadBalancerIP || undefined,
    ...(type === "LoadBalancer" && { selector, ports: served }),
  };
}

/**
 * The product's own records, such as leases, are no configuration. Other tools keep copies of the whole object in
 * annotations, also compressed ones, so of a BGPPeer none of theirs is stored: it could hold the password.
 */
function isConfiguration(kind: string, name: string): boolean {
  const own = annotationsOfKind.get(kind)?.find((one) => one.name === name || one.formerName === name);
  if (own)
    return !own.isState && own !== serviceAnnotations.announcedAgain && own !== serviceAnnotations.probe;
  return name !== lastApplied && name !== helmApplied && !["Service", "Node", "BGPPeer"].includes(kind);
}

/** As in a merge patch, a list is one value. */
function differences(path: string[], before: unknown, after: unknown): EditedField[] {
  if (isEqual(before, after)) return [];
  if (!isFields(before) || !isFields(after)) return [{ path, before, after }];
  const [from, to] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const names = [...new Set([...from.keys(), ...to.keys()])];
  return names.flatMap((name) => differences([...path, name], from.get(name), to.get(name)));
}

function isFields(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Drain, pin and move have kinds of their own. */
export function editKind(
  { object }: Edit,
  before: Written | undefined,
  after: Written | undefined,
): HistoryKind {
  if (!before || !after) return before ? "deleted" : "created";
  if (object.kind === "Node" && isDraining(before) !== isDraining(after))
    return isDraining(after) ? "drained" : "undrained";
  if (object.kind !== "Service") return "changed";
  const { addressPool, loadBalancerIps } = serviceAnnotations;
  if (addressPool.text(before) !== addressPool.text(after)) return "pool-changed";
  if (loadBalancerIps.text(before) === loadBalancerIps.text(after)) return "changed";
  return loadBalancerIps.text(after) ? "pinned" : "unpinned";
}

/** Whether two changes of one object have a field in common. */
export function isOverlapping(a: Edit, b: Edit): boolean {
  const startsWith = (long: string[], short: string[]) => short.every((name, index) => long[index] === name);
  return a.fields.some(({ path }) =>
    b.fields.some((other) => startsWith(path, other.path) || startsWith(other.path, path)),
  );
}

/** One field of a change as texts. Of a list, only the items that went and came, unless just their order changed. */
export function fieldLines({ path, before, after }: EditedField): {
  name: string;
  removed: string[];
  added: string[];
} {
  const name = (path[1] === "annotations" ? path.slice(2) : path).join(".");
  const [from, to] = [textsOf(before), textsOf(after)];
  const [removed, added] = [from.filter((one) => !to.includes(one)), to.filter((one) => !from.includes(one))];
  return removed.length + added.length > 0 ? { name, removed, added } : { name, removed: from, added: to };
}

function textsOf(value: unknown): string[] {
  if (value === undefined) return [];
  const items: unknown[] = Array.isArray(value) && value.length > 0 ? value : [value];
  return items.map((item) => (typeof item === "string" && item !== "" ? item : JSON.stringify(item)));
}
