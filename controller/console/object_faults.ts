/** Explains in the console why a write would be refused, or what it would warn of, with a translatable reason for each field. */
import { type ClusterState, configurationAfter, type ValidatedConfiguration } from "#core/cluster/mod.ts";
import {
  annotationsOfKind,
  isSameContent,
  listOfKind,
  parseConfig,
  type SecretFacts,
  serviceAnnotations,
  validateRemoval,
  validateResource,
} from "#core/config/mod.ts";
import { type AddressText, formatAddress } from "#core/net/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import {
  type Effects,
  lintFindings,
  type Prediction,
  secretPath,
  whyPreferenceUnmet,
} from "#core/report/mod.ts";
import { configObject, hasCode, type KubeClient, type KubeObject, resources, secretFacts } from "#k8s/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import type { FieldNote, ObjectName, Preview, WritableKind } from "#server/ports.ts";
import { isEffectSummary } from "../webhooks/admission_warnings.ts";

/** Why the API server or the webhook would refuse a write. An undefined `after` stands for a deletion. */
export function faultsOf(
  kind: WritableKind,
  { before, after }: { before: KubeObject | undefined; after: KubeObject | undefined },
  configuration: ValidatedConfiguration | undefined,
): FieldNote[] {
  if (!listOfKind[kind]) return after ? annotationFaults(kind, before, after) : [];
  if (!configuration) return [];
  const { resources, config } = configuration;
  if (!after) return before ? notesOf(validateRemoval(configObject(before), resources)) : [];
  const { resource, issues = [] } = validateObject(after) ?? {};
  if (!resource || (before && issues.length === 0 && isSameContent(resource, configObject(before))))
    return [];
  // A stored field that we do not know comes from a newer definition.
  const stored = new Set(validateObject(before)?.issues.map(({ message }) => message));
  const own = issues.filter(({ code, message }) => !(code.includes("unknown-field") && stored.has(message)));
  return notesOf(validateResource({ ...resource, issues: own }, resources, config));
}

/** Nothing refuses a wrong annotation of a Service or a Node: it would be stored, and have no effect. */
function annotationFaults(
  kind: WritableKind,
  before: KubeObject | undefined,
  after: KubeObject,
): FieldNote[] {
  return (annotationsOfKind.get(kind) ?? [])
    .filter((annotation) => annotation.text(after.metadata) !== annotation.text(before?.metadata ?? {}))
    .flatMap((annotation) =>
      annotation.faults(after.metadata).map((why) => ({ path: annotation.path, why })),
    );
}

function notesOf(issues: readonly Partial<FieldNote>[]): FieldNote[] {
  return issues.flatMap(({ path = "", why }) => (why ? { path, why } : []));
}

/**
 * Why the speakers would reject a BGPPeer for its `passwordSecret`. The controller may not read Secrets, so this takes the
 * user's client, and finds nothing if the user may not either.
 */
export async function secretFaults(
  client: Pick<KubeClient, "get">,
  peer: KubeObject,
  before: ValidatedConfiguration,
): Promise<FieldNote[]> {
  const object = configObject(peer);
  const { kind, metadata } = object;
  const after = configurationAfter(before, [], { kind, name: metadata.name, object });
  const name = after.config.peers.find((each) => each.name === metadata.name)?.passwordSecret;
  if (name === undefined) return [];
  const secrets = await client.get(resources.secrets, name, metadata.namespace).then(
    (secret): SecretFacts[] | undefined => [secretFacts(secret)],
    (error) => (hasCode(error, 404) ? [] : undefined),
  );
  const { issues } = parseConfig({ ...after.resources, secrets });
  return notesOf(issues.filter((issue) => issue.name === metadata.name && issue.path === secretPath));
}

/** Whether the object would be rejected, or is a Service whose new request nothing would fulfil. */
export function isIneffective(
  prediction: Prediction,
  effects: Effects,
  { kind, namespace, name }: ObjectName,
): boolean {
  if (kind !== "Service")
    return (
      prediction.after.configuration?.issues.some((issue) => issue.kind === kind && issue.name === name) ??
      false
    );
  const key = `${namespace}/${name}`;
  if (unmetPreference(prediction, key).length > 0) return true;
  return [...effects.refused, ...effects.unreachable].some(({ service }) => service === key);
}

/** Why the Service would not move to the node that it now names. */
function unmetPreference({ before, after }: Prediction, service: string): FieldNote[] {
  const { preferredNode } = serviceAnnotations;
  const [had, has] = [before, after].map(({ allocations }) =>
    preferredNode.read(allocations.view(service) ?? {}),
  );
  const why = has === had ? undefined : whyPreferenceUnmet(after, service);
  return why ? [{ path: "", why }] : [];
}

/** A Service keeps the address to which it is no longer pinned, which surprises whoever undoes the pin. */
function stayingUnpinned({ before, after }: Prediction, service: string): FieldNote[] {
  const isPinned = ({ allocations }: ClusterState): boolean => {
    const view = allocations.view(service);
    return Boolean(view && (serviceAnnotations.loadBalancerIps.text(view) || view.loadBalancerIP));
  };
  const [had, has] = [before, after].map(({ groups }) => groups.addressesOf(service).join(", "));
  if (!isPinned(before) || isPinned(after) || !has || has !== had) return [];
  return [{ path: "", why: reason("predict.stays-unpinned", { address: has }) }];
}

/** The Services that lost an address with their pool, and would not get it back although a pool has it again. */
function withoutFormerAddress({ before, after }: Prediction): FieldNote[] {
  const returned = (service: string): AddressText[] =>
    after.allocations.allocator
      .formerAddresses(service)
      .filter((address) => !before.allocations.allocator.poolOf(address))
      .map(formatAddress);
  return [...after.ownServices.keys()].flatMap((service) =>
    returned(service).map((address) => ({
      path: "",
      why: reason("predict.not-former", { service, address }),
    })),
  );
}

/**
 * The warnings for a preview: those of the API server, as reasons where they are known, the validation errors that a later
 * object can solve, and the findings about the object.
 */
export function warningsOf(
  prediction: Prediction,
  { kind, namespace, name }: ObjectName,
  texts: readonly string[],
): Preview["warnings"] {
  const issues = prediction.after.configuration?.issues ?? [];
  const isOwn = (one: { kind: string; name: string }): boolean => one.kind === kind && one.name === name;
  // The webhook does not warn of a missing advertisement, which is usually the next object in the file.
  const unadvertised =
    kind === "IPAddressPool"
      ? lintFindings(prediction.after).filter(({ why }) => why.code === "lint.pool-unadvertised")
      : [];
  const own = notesOf([...issues, ...unadvertised].filter(isOwn));
  // The webhook sums up effects that the preview lists anyway.
  const rest = [...new Set(texts)].filter((text) => !isEffectSummary(text));
  const known = rest.length === 0 ? [] : [...issues, ...lintFindings(prediction.after)];
  const says = (text: string, why: Reason | undefined): boolean =>
    why !== undefined && text.includes(reasonText(why));
  const others = rest
    .filter((text) => !own.some(({ why }) => says(text, why)))
    .map((text) => {
      const found = known.find(
        (one) => (isOwn(one) || text.includes(`"${one.name}"`)) && says(text, one.why),
      );
      if (!found?.why) return text;
      return {
        path: isOwn(found) ? found.path : `${found.kind} ${found.name}: ${found.path}`,
        why: found.why,
      };
    });
  const service = `${namespace}/${name}`;
  if (kind === "Service")
    return [...others, ...stayingUnpinned(prediction, service), ...unmetPreference(prediction, service)];
  return [...own, ...others, ...(kind === "IPAddressPool" ? withoutFormerAddress(prediction) : [])];
}

/** The fields of a Service's spec that decide only its address and its nodes, and those that Kubernetes derives from them. */
const predictedFields: ReadonlySet<string> = new Set([
  ...["type", "loadBalancerIP", "loadBalancerClass", "externalTrafficPolicy", "healthCheckNodePort"],
  ...["ipFamilies", "ipFamilyPolicy", "clusterIPs"],
]);

/** Every other field, such as the selector, decides which requests reach which Pods. A prediction does not know that. */
export function unpredictedEdits(before: KubeObject, after: KubeObject): Reason[] {
  const [one = {}, other = {}] = [before.spec, after.spec] as (Record<string, unknown> | undefined)[];
  return Object.keys({ ...one, ...other })
    .filter((name) => !predictedFields.has(name) && !Bun.deepEquals(one[name], other[name]))
    .map((name) => reason("predict.service-field", { field: `spec.${name}` }));
}
