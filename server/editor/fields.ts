import { stringify } from "yaml";
import { annotationsOfKind, poolAnnotations, serviceAnnotations, type Translated } from "#core/config/mod.ts";
import { pathOf, type WritableKind } from "../ports.ts";

/** The kinds that have a form. */
export const formKinds = [
  "IPAddressPool",
  "L2Advertisement",
  "BGPAdvertisement",
  "BGPPeer",
  "BFDProfile",
  "Community",
] as const satisfies readonly WritableKind[];

export type FormKind = (typeof formKinds)[number];
/** A Service has a form too, in the playground. */
export type EditorKind = FormKind | "Service";

/** The editor shows either the fields of an object or its YAML. */
export type EditorView = "fields" | "text";

/** `block`: a text of several lines; `lines`: one value per line; `ranges`: address ranges; `pairs`: one `name=value` per line; `names`: names of objects of the kind `of`. */
export type FieldType =
  | "text"
  | "number"
  | "block"
  | "lines"
  | "ranges"
  | "flag"
  | "choice"
  | "names"
  | "pairs";

export interface Field {
  /** Path of the value in the object. */
  path: readonly string[];
  type: FieldType;
  /** Absent: the messages `field.…` and `help.…` of the catalogue. */
  label?: Translated;
  help?: Translated;
  /** Most users need it; the other fields are folded. */
  isUsual?: true;
  /** Shown while the field is empty. For a flag: its default. */
  unset?: string;
  choices?: readonly string[];
  of?: FormKind;
}

const isUsual = true;

const spec = (name: string, type: FieldType, more: Omit<Field, "path" | "type"> = {}): Field => ({
  path: ["spec", name],
  type,
  ...more,
});

/** The annotations that have a label in their table. */
function annotationFields(kind: EditorKind): Field[] {
  return (annotationsOfKind.get(kind) ?? []).flatMap((annotation): Field | [] => {
    const { name, label, help, value, example } = annotation;
    if (!label) return [];
    const field = { path: ["metadata", "annotations", name], label, help };
    if (annotation === serviceAnnotations.addressPool)
      return { ...field, type: "choice", of: "IPAddressPool", isUsual };
    if (annotation === serviceAnnotations.loadBalancerIps)
      return { ...field, type: "text", unset: example, isUsual };
    if (annotation === poolAnnotations.reservations) return { ...field, type: "block", unset: example };
    if (value.choices) return { ...field, type: "choice", choices: value.choices, unset: annotation.default };
    return { ...field, type: "text", unset: example ?? annotation.default };
  });
}

/** The common fields of each kind; everything else is edited as YAML. */
export const fields: Readonly<Record<EditorKind, readonly Field[]>> = {
  IPAddressPool: [
    spec("addresses", "ranges", { unset: "192.168.1.240-192.168.1.250", isUsual }),
    spec("autoAssign", "flag", { unset: "true", isUsual }),
    { path: ["spec", "serviceAllocation", "namespaces"], type: "lines", isUsual },
    spec("avoidBuggyIPs", "flag", { unset: "false" }),
    ...annotationFields("IPAddressPool"),
  ],
  L2Advertisement: [
    spec("ipAddressPools", "names", { of: "IPAddressPool", isUsual }),
    spec("interfaces", "lines", { unset: "eth0" }),
    ...annotationFields("L2Advertisement"),
  ],
  BGPAdvertisement: [
    spec("ipAddressPools", "names", { of: "IPAddressPool", isUsual }),
    spec("peers", "names", { of: "BGPPeer", isUsual }),
    spec("aggregationLength", "number", { unset: "32" }),
    spec("aggregationLengthV6", "number", { unset: "128" }),
    spec("localPref", "number", { unset: "100" }),
    spec("communities", "lines", { unset: "65535:65282" }),
    ...annotationFields("BGPAdvertisement"),
  ],
  BGPPeer: [
    spec("peerAddress", "text", { unset: "192.168.1.1", isUsual }),
    spec("peerASN", "number", { unset: "64512", isUsual }),
    spec("myASN", "number", { unset: "64513", isUsual }),
    spec("peerPort", "number", { unset: "179" }),
    spec("holdTime", "text", { unset: "90s" }),
    spec("ebgpMultiHop", "flag", { unset: "false" }),
    spec("bfdProfile", "choice", { of: "BFDProfile" }),
    { path: ["spec", "passwordSecret", "name"], type: "text", unset: "router-password" },
    ...annotationFields("BGPPeer"),
  ],
  BFDProfile: [
    spec("receiveInterval", "number", { unset: "300", isUsual }),
    spec("transmitInterval", "number", { unset: "300", isUsual }),
    spec("detectMultiplier", "number", { unset: "3", isUsual }),
    spec("echoMode", "flag", { unset: "false" }),
    spec("passiveMode", "flag", { unset: "false" }),
    spec("minimumTtl", "number", { unset: "254" }),
  ],
  Community: [spec("communities", "pairs", { unset: "no-export=65535:65281", isUsual })],
  Service: [
    { path: ["metadata", "namespace"], type: "text", unset: "default", isUsual },
    ...annotationFields("Service"),
    spec("externalTrafficPolicy", "choice", { choices: ["Cluster", "Local"], unset: "Cluster", isUsual }),
    spec("ipFamilyPolicy", "choice", {
      choices: ["SingleStack", "PreferDualStack", "RequireDualStack"],
      unset: "SingleStack",
    }),
  ],
};

export const nameField: Field = { path: ["metadata", "name"], type: "text", isUsual };

/** The field that shows what a path names, such as `spec.addresses[1]`. */
export function fieldAt(all: readonly Field[], path: string): Field | undefined {
  return all.find((field) => {
    const own = pathOf(field.path);
    return path === own || path.startsWith(`${own}[`);
  });
}

export function isFormKind(kind: string | undefined): kind is FormKind {
  return formKinds.some((one) => one === kind);
}

/** The Service that the playground starts with. */
export function exampleService(namespace = "default"): string {
  return `apiVersion: v1
kind: Service
metadata:
  name: my-app
  namespace: ${stringify(namespace).trim()}
spec:
  type: LoadBalancer
  selector:
    app: my-app
  ports:
    - port: 80
`;
}

const apiVersions: Partial<Record<FormKind, string>> = { BGPPeer: "metallb.io/v1beta2" };

/** The text that the editor starts with for a new object. A peer without graceful restart would get a warning. */
export function emptyText(kind: FormKind): string {
  const spec = kind === "BGPPeer" ? "\n  enableGracefulRestart: true" : " {}";
  return `apiVersion: ${apiVersions[kind] ?? "metallb.io/v1beta1"}\nkind: ${kind}\nmetadata:\n  name: ""\nspec:${spec}\n`;
}
