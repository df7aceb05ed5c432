import { isEqual } from "#core/equal/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { dnsLabel, duplicate, type FieldError, forbidden, invalid, required } from "#k8s/built_in/mod.ts";
import { isRecord, type KubeObject, record, records, text } from "../object.ts";
import { labelSelectorText, parseLabelSelector } from "../selectors/mod.ts";
import type { Strategy } from "./kind.ts";

/** No behaviour of its own. */
export const plainStrategy: Strategy = {};

/** Like {@link plainStrategy}, for kinds whose status is not set at creation. */
export const emptyStatusStrategy: Strategy = {
  prepareForCreate(draft) {
    draft.status = {};
  },
};

function labelWithName({ metadata }: KubeObject): void {
  if (metadata.name) metadata.labels = { ...metadata.labels, "kubernetes.io/metadata.name": metadata.name };
}

export const namespaceStrategy: Strategy = {
  complete: labelWithName,
  prepareForCreate(draft) {
    // A generated name is known only now.
    labelWithName(draft);
    draft.spec = { finalizers: ["kubernetes"] };
    draft.status = { phase: "Active" };
  },
  prepareForUpdate(draft, before) {
    draft.spec = structuredClone(before.spec);
  },
  refuseDelete: ({ metadata }) =>
    ["default", "kube-system", "kube-public"].includes(metadata.name)
      ? "this namespace may not be deleted"
      : undefined,
};

const dataKey = /^[-._a-zA-Z0-9]{1,253}$/;
const dataKeyProblem =
  "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

/** ConfigMaps and Secrets: keys that can be file names, and no change once `immutable`. */
export const dataStrategy: Strategy = {
  complete(draft) {
    if (!isRecord(draft.stringData)) return;
    const encoded = Object.entries(draft.stringData).map(([key, value]) => [
      key,
      Buffer.from(String(value)).toString("base64"),
    ]);
    draft.data = { ...record(draft, "data"), ...Object.fromEntries(encoded) };
    delete draft.stringData;
  },
  validate(draft) {
    return ["data", "binaryData"].flatMap((field) =>
      Object.keys(record(draft, field))
        .filter((key) => !dataKey.test(key))
        .map((key) => invalid(`${field}[${key}]`, key, dataKeyProblem)),
    );
  },
  validateUpdate(draft, before) {
    const errors: FieldError[] = [];
    if (draft.kind === "Secret" && draft.type !== before.type) {
      errors.push(invalid("type", draft.type, "field is immutable"));
    }
    if (before.immutable !== true) return errors;
    const detail = "field is immutable when `immutable` is set";
    if (draft.immutable !== true) errors.push(forbidden("immutable", detail));
    for (const field of ["data", "binaryData"]) {
      if (!isEqual(draft[field], before[field])) errors.push(forbidden(field, detail));
    }
    return errors;
  },
};

export const leaseStrategy: Strategy = {
  validate(draft) {
    const { leaseDurationSeconds, leaseTransitions } = record(draft, "spec");
    const errors: FieldError[] = [];
    if (typeof leaseDurationSeconds === "number" && leaseDurationSeconds <= 0) {
      errors.push(invalid("spec.leaseDurationSeconds", leaseDurationSeconds, "must be greater than 0"));
    }
    if (typeof leaseTransitions === "number" && leaseTransitions < 0) {
      errors.push(invalid("spec.leaseTransitions", leaseTransitions, "must be greater than or equal to 0"));
    }
    return errors;
  },
};

export const endpointSliceStrategy: Strategy = {
  validate(draft) {
    const family = { IPv4: "ipv4", IPv6: "ipv6" }[String(draft.addressType)];
    if (family === undefined) return [];
    return records(draft, "endpoints").flatMap((endpoint, index) => {
      const addresses = Array.isArray(endpoint.addresses) ? endpoint.addresses : [];
      return addresses.flatMap((address, at) =>
        parseAddress(String(address))?.family === family
          ? []
          : [
              invalid(
                `endpoints[${index}].addresses[${at}]`,
                address,
                `must be a valid ${draft.addressType} address`,
              ),
            ],
      );
    });
  },
  validateUpdate: (draft, before) =>
    draft.addressType === before.addressType
      ? []
      : [invalid("addressType", draft.addressType, "field is immutable")],
};

const rbac = "rbac.authorization.k8s.io";

/** RoleBindings and ClusterRoleBindings: groups by default, and a role that never changes. */
export const bindingStrategy: Strategy = {
  complete(draft) {
    const role = record(draft, "roleRef");
    if (isRecord(draft.roleRef)) role.apiGroup ||= rbac;
    for (const subject of records(draft, "subjects")) {
      if (text(subject, "kind") !== "ServiceAccount") subject.apiGroup ||= rbac;
    }
  },
  validateUpdate: (draft, before) =>
    isEqual(draft.roleRef, before.roleRef)
      ? []
      : [invalid("roleRef", draft.roleRef, "cannot change roleRef")],
};

export const networkPolicyStrategy: Strategy = {
  complete(draft) {
    const spec = record(draft, "spec");
    if (isRecord(draft.spec)) {
      spec.policyTypes ??= Array.isArray(spec.egress) ? ["Ingress", "Egress"] : ["Ingress"];
    }
  },
};

export const eventStrategy: Strategy = {
  validate(draft) {
    const about = text(record(draft, "involvedObject"), "namespace");
    const own = draft.metadata.namespace ?? "";
    // Events about objects without a namespace live in "default" or "kube-system" (core/validation legacyValidateEvent).
    const isPlaced = about === own || (about === "" && (own === "default" || own === "kube-system"));
    return isPlaced ? [] : [invalid("involvedObject.namespace", about, "does not match event.namespace")];
  },
};

/** Deployments, ReplicaSets, DaemonSets and StatefulSets: a selector, and a template of the pods that it selects. */
export const workloadStrategy: Strategy = {
  complete(draft) {
    const spec = record(draft, "spec");
    const template = record(spec, "template");
    if (isRecord(template.spec)) completePodSpec(template.spec);
    if (draft.kind === "ReplicaSet" || draft.kind === "StatefulSet") return;
    completeRollingUpdate(
      draft.kind === "Deployment" ? record(spec, "strategy") : record(spec, "updateStrategy"),
      {
        ...(draft.kind === "Deployment"
          ? { maxUnavailable: "25%", maxSurge: "25%" }
          : { maxUnavailable: 1, maxSurge: 0 }),
      },
    );
  },
  prepareForCreate(draft) {
    draft.status = {};
  },
  validate: validateSelector,
  validateUpdate(draft, before) {
    const [selector, old] = [record(draft, "spec").selector, record(before, "spec").selector];
    return isEqual(selector, old) ? [] : [invalid("spec.selector", selector, "field is immutable")];
  },
};

function completeRollingUpdate(strategy: Record<string, unknown>, defaults: Record<string, unknown>): void {
  if (strategy.type === "RollingUpdate") strategy.rollingUpdate ??= defaults;
}

function validateSelector(draft: KubeObject): FieldError[] {
  const spec = record(draft, "spec");
  if (!isRecord(spec.selector) || !isRecord(spec.template)) return [];
  const text = labelSelectorText(spec.selector);
  if (text === "") {
    return [invalid("spec.selector", spec.selector, "empty selector is invalid for workloads")];
  }
  const labels = record(record(spec.template, "metadata"), "labels") as Record<string, string>;
  const errors: FieldError[] = [];
  if (parseLabelSelector(text)?.(labels) !== true) {
    const detail = "`selector` does not match template `labels`";
    errors.push(invalid("spec.template.metadata.labels", labels, detail));
  }
  if (!isRecord(record(spec, "template").spec)) errors.push(required("spec.template.spec.containers"));
  return errors;
}

/** Fields of a running pod's spec that may change (core/validation ValidatePodUpdate); containers only by image. */
const mutableFields = [
  "activeDeadlineSeconds",
  "tolerations",
  "terminationGracePeriodSeconds",
  "schedulingGates",
];

export const podStrategy: Strategy = {
  complete(draft) {
    if (!isRecord(draft.spec)) return;
    completePodSpec(draft.spec);
    draft.spec.enableServiceLinks ??= true;
    draft.spec.serviceAccountName ??= "default";
    draft.spec.serviceAccount = draft.spec.serviceAccountName;
  },
  prepareForCreate(draft) {
    draft.status = { phase: "Pending", qosClass: qosClass(record(draft, "spec")) };
  },
  /** Only a Pod that has a node and has not ended waits for its kubelet (core/pod CheckGracefulDelete). */
  gracePeriodSeconds({ spec, status }, requested) {
    if (text(spec, "nodeName") === "" || ["Succeeded", "Failed"].includes(text(status, "phase"))) return 0;
    const own = record({ spec }, "spec").terminationGracePeriodSeconds;
    const seconds = requested ?? (typeof own === "number" ? own : 0);
    return seconds < 0 ? 1 : seconds;
  },
  validate(draft) {
    const errors: FieldError[] = [];
    const names = new Set<string>();
    for (const [index, container] of records(draft.spec, "containers").entries()) {
      const name = text(container, "name");
      const wrong = name === "" ? undefined : dnsLabel(name);
      if (wrong !== undefined) errors.push(invalid(`spec.containers[${index}].name`, name, wrong));
      if (names.has(name)) errors.push(duplicate(`spec.containers[${index}].name`, name));
      names.add(name);
    }
    return errors;
  },
  validateUpdate(draft, before) {
    if (isEqual(comparable(draft, before), comparable(before, before))) return [];
    return [
      forbidden(
        "spec",
        "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)",
      ),
    ];
  },
};

/** Defaults that depend on other fields (core/v1 SetDefaults_PodSpec, SetDefaults_Container). */
export function completePodSpec(spec: Record<string, unknown>): void {
  for (const list of ["initContainers", "containers"]) {
    for (const container of records(spec, list)) {
      const image = text(container, "image");
      const isLatest = !image.includes("@") && (!/:[^/]+$/.test(image) || image.endsWith(":latest"));
      container.imagePullPolicy ??= isLatest ? "Always" : "IfNotPresent";
      if (spec.hostNetwork !== true) continue;
      for (const port of records(container, "ports")) port.hostPort ??= port.containerPort;
    }
  }
}

/** The spec without the mutable fields. A pod without a node can get one, as by the scheduler's binding. */
function comparable(pod: KubeObject, before: KubeObject): Record<string, unknown> {
  const spec = structuredClone(record(pod, "spec"));
  for (const field of mutableFields) delete spec[field];
  if (text(record(before, "spec"), "nodeName") === "") delete spec.nodeName;
  for (const list of ["initContainers", "containers"]) {
    for (const container of records(spec, list)) delete container.image;
  }
  return spec;
}

/** core/helper/qos: the class by which the kubelet evicts. */
function qosClass(spec: Record<string, unknown>): string {
  const resources = records(spec, "containers").map((container) => record(container, "resources"));
  const isSet = (each: Record<string, unknown>, key: string) => Object.keys(record(each, key)).length > 0;
  if (!resources.some((each) => isSet(each, "limits") || isSet(each, "requests"))) return "BestEffort";
  const isGuaranteed = resources.every((each) => {
    const limits = record(each, "limits");
    const requests = { ...limits, ...record(each, "requests") };
    return "cpu" in limits && "memory" in limits && isEqual(limits, requests);
  });
  return isGuaranteed ? "Guaranteed" : "Burstable";
}
