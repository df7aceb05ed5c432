/** Finds valid annotations of a Service that do not do what they seem to. The annotations alone show it, so `metallb check` does too. */
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Annotated, Annotation } from "../annotations/annotation.ts";
import { asksForEgress } from "../annotations/foreign.ts";
import { serviceAnnotations } from "../annotations/table.ts";
import { cidrStart } from "./cidr_start.ts";
import { type ConfigFinding, finding, noEffect, settingFinding } from "./types.ts";

const { egress, egressTo } = serviceAnnotations;
const renamed = Object.values<Annotation>(serviceAnnotations).filter(
  (each) => each.formerName && !each.isState,
);
/** kube-vip's limits of egress that have no equivalent here. */
const egressLimits = ["kube-vip.io/egress-denied-networks", "kube-vip.io/egress-destination-ports"];

export function lintServiceAnnotations(name: string, service: Annotated): ConfigFinding[] {
  const ignored = [...overriddenNames(service), ...egressSettings(service)];
  return [...ignored.map((why) => settingFinding("Service", name, why)), ...destinations(name, service)];
}

function overriddenNames({ annotations = {} }: Annotated): Reason[] {
  return renamed.flatMap(({ name, formerName = "" }) => {
    const [current, former] = [annotations[name], annotations[formerName]];
    const isOverridden = current !== undefined && former && former !== current;
    return isOverridden ? noEffect(formerName, reason("ignored.former-name", { name })) : [];
  });
}

function egressSettings(service: Annotated): Reason[] {
  if (asksForEgress(service)) {
    const written = egressLimits.filter((name) => service.annotations?.[name]);
    return written.map((name) => noEffect(name, reason("ignored.egress-limit")));
  }
  // An explicit "false" turns egress off on purpose.
  const isForgotten = egressTo.text(service) && egress.text(service) === undefined;
  return isForgotten
    ? [noEffect(egressTo.name, reason("ignored.needs-annotation", { name: egress.name }))]
    : [];
}

function destinations(name: string, service: Annotated): ConfigFinding[] {
  const foreign = egressTo.foreignOf(service);
  const entries = egressTo.read(foreign ? { annotations: { [egressTo.name]: foreign.text } } : service) ?? [];
  return entries.flatMap(({ text }) => {
    const why = cidrStart(text);
    return why
      ? finding("Service", name, `metadata.annotations["${foreign?.name ?? egressTo.name}"]`, why)
      : [];
  });
}
