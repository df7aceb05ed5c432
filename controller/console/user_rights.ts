import * as v from "valibot";
import type { KubeClient, ResourceType } from "#k8s/mod.ts";
import { type Grant, writeVerbs } from "#server/ports.ts";

const selfSubjectRulesReviews: ResourceType = {
  group: "authorization.k8s.io",
  version: "v1",
  plural: "selfsubjectrulesreviews",
  kind: "SelfSubjectRulesReview",
  namespaced: false,
};
const texts = v.nullish(v.array(v.string()), []);
const rule = v.object({ verbs: texts, apiGroups: texts, resources: texts, resourceNames: texts });
const answer = v.object({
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
  const review = await client.review(selfSubjectRulesReviews, {
    spec: { namespace: namespace ?? noNamespace },
  });
  const { resourceRules, incomplete } = v.parse(answer, review).status;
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
