/** Authenticates console users and asks the API server what RBAC allows them. */
import * as v from "valibot";
import type { ClusterState } from "#core/cluster/mod.ts";
import type { Connection, KubeClient, ResourceType } from "#k8s/mod.ts";
import { TokenReviewer } from "#k8s/mod.ts";
import { type AuthPort, type Grant, writeVerbs } from "#server/ports.ts";

function reviews(kind: string): ResourceType {
  const plural = `${kind.toLowerCase()}s`;
  return { group: "authorization.k8s.io", version: "v1", plural, kind, namespaced: false };
}

const answer = v.object({ status: v.object({ allowed: v.nullish(v.boolean(), false) }) });

/** Whether the client's account has that permission. The promise rejects if the API server is unreachable. */
export async function hasRight(
  client: Pick<KubeClient, "review">,
  resourceAttributes: Record<"group" | "resource" | "verb" | "namespace", string> & { subresource?: string },
): Promise<boolean> {
  const review = await client.review(reviews("SelfSubjectAccessReview"), { spec: { resourceAttributes } });
  return v.parse(answer, review).status.allowed;
}

/** In a larger cluster only the first namespaces by name are checked. */
const namespacesMax = 500;
const atOnce = 20;

/**
 * Admits users who may list Services in all namespaces. Users who may do so in some namespaces get a view of only those. Nothing
 * is cached, because a login by a one-time token must reach the API server.
 */
export function userAccess(connection: Connection, state: ClusterState): AuthPort {
  const reviewer = new TokenReviewer(connection.client);
  return {
    async authenticate(token) {
      const identity = await reviewer.authenticate(token);
      if (!identity?.isForbidden) return identity;
      const namespaces = await allowedIn(connection.as(token), state);
      const { username, groups } = identity;
      return namespaces.length === 0 ? identity : { username, groups, namespaces };
    },
  };
}

async function allowedIn(client: KubeClient, { namespaces }: ClusterState): Promise<string[]> {
  const asked = [...namespaces.keys()].sort().slice(0, namespacesMax);
  const allowed: string[] = [];
  while (asked.length > 0) {
    const some = asked.splice(0, atOnce);
    const answers = await Promise.all(
      some.map((namespace) => hasRight(client, { group: "", resource: "services", verb: "list", namespace })),
    );
    allowed.push(...some.filter((_, index) => answers[index]));
  }
  return allowed;
}

const texts = v.nullish(v.array(v.string()), []);
const rule = v.object({ verbs: texts, apiGroups: texts, resources: texts, resourceNames: texts });
const rules = v.object({
  status: v.object({ resourceRules: v.nullish(v.array(rule), []), incomplete: v.nullish(v.boolean()) }),
});

/** A review needs a namespace. None can have this name, so only ClusterRoleBindings count. */
const noNamespace = "-";

/** What the client's account may write in the namespace; undefined if the API server cannot list all its rules. */
export async function grantsOf(
  client: Pick<KubeClient, "review">,
  namespace: string | undefined,
  kinds: Readonly<Record<Grant["kind"], Pick<ResourceType, "group" | "plural">>>,
): Promise<Grant[] | undefined> {
  const review = await client.review(reviews("SelfSubjectRulesReview"), {
    spec: { namespace: namespace ?? noNamespace },
  });
  const { resourceRules, incomplete } = v.parse(rules, review).status;
  if (incomplete) return undefined;
  return resourceRules.flatMap(({ verbs, apiGroups, resources, resourceNames }) =>
    Object.entries(kinds)
      .filter(([, { group, plural }]) => has(apiGroups, group) && has(resources, plural))
      .map(([kind]) => ({
        kind: kind as Grant["kind"],
        verbs: writeVerbs.filter((verb) => has(verbs, verb)),
        names: resourceNames,
      })),
  );
}

// RBAC writes the subresource of every resource as `*` and `/proxy`.
function has(allowed: readonly string[], wanted: string): boolean {
  return allowed.some((one) => one === "*" || one === wanted || one === wanted.replace(/^\w+\//, "*/"));
}
