import type { V1PolicyRule, V1RoleBinding } from "@kubernetes/client-node";
import { installedRights } from "#k8s/installation/mod.ts";
import type { KubeObject, ObjectOf } from "#k8s/mod.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";
import type { Installed } from "./workload.ts";

interface Granted {
  readonly group: string;
  readonly resource: string;
  /** Empty: every object. */
  readonly name: string;
  readonly verb: string;
  readonly isClusterWide: boolean;
}

/** Compares the rights of the ServiceAccounts with those that our parts need. */
export function* checkRights({ rights, namespace }: UpgradeFacts, installed: Installed): Generator<Finding> {
  for (const part of ["controller", "speaker"] as const) {
    const workload = installed[part];
    if (!rights || !workload) continue;
    const has = [...grantedTo(workload.serviceAccount, namespace, rights)];
    const wants = [...grantedTo(part, ownNamespace, installedRights)];
    const more = wants.filter((want) => !has.some((one) => includes(one, want)));
    const less = has.filter((one) => !wants.some((want) => includes(one, want)));
    if (more.length > 0) yield finding("rights.more", { part, rules: inWords(more) });
    else yield finding("rights.ok", { part });
    if (less.length > 0) yield finding("rights.less", { part, rules: inWords(less) });
  }
}

/** The namespace in our own manifests. */
const ownNamespace = "metallb-system";

function* grantedTo(account: string, namespace: string, rbac: readonly KubeObject[]): Generator<Granted> {
  const bindings = rbac.filter(({ roleRef }) => roleRef);
  for (const binding of bindings) {
    const { roleRef, subjects = [] } = binding as ObjectOf<V1RoleBinding>;
    const isBound = subjects.some(
      ({ kind, name, namespace: inside }) =>
        kind === "ServiceAccount" && name === account && (inside ?? namespace) === namespace,
    );
    const role = rbac.find(({ kind, metadata }) => kind === roleRef.kind && metadata.name === roleRef.name);
    if (!isBound || !role) continue;
    const isClusterWide = binding.kind === "ClusterRoleBinding";
    for (const rule of (role.rules ?? []) as V1PolicyRule[]) {
      const { apiGroups = [], resources = [], resourceNames = [""], verbs = [] } = rule;
      for (const group of apiGroups)
        for (const resource of resources)
          for (const name of resourceNames)
            yield* verbs.map((verb) => ({ group, resource, name, verb, isClusterWide }));
    }
  }
}

function includes(granted: Granted, wanted: Granted): boolean {
  const covers = (one: string, other: string) => one === "*" || one === other;
  return (
    covers(granted.group, wanted.group) &&
    covers(granted.resource, wanted.resource) &&
    covers(granted.verb, wanted.verb) &&
    (granted.name === "" || granted.name === wanted.name) &&
    (granted.isClusterWide || !wanted.isClusterWide)
  );
}

/** `services/status: patch; nodes: watch`. */
function inWords(rules: readonly Granted[]): string {
  const byResource = Map.groupBy(rules, ({ group, resource }) =>
    group === "" ? resource : `${resource}.${group}`,
  );
  return named(
    [...byResource].map(
      ([resource, each]) => `${resource} ${[...new Set(each.map(({ verb }) => verb))].join("/")}`,
    ),
  );
}
