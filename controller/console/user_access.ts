import * as v from "valibot";
import type { ClusterState } from "#core/cluster/mod.ts";
import type { Connection, KubeClient, ResourceType } from "#k8s/mod.ts";
import type { AuthPort, Identity } from "#server/ports.ts";

const selfSubjectAccessReviews: ResourceType = {
  group: "authorization.k8s.io",
  version: "v1",
  plural: "selfsubjectaccessreviews",
  kind: "SelfSubjectAccessReview",
  namespaced: false,
};
const answer = v.object({ status: v.object({ allowed: v.nullish(v.boolean(), false) }) });

/** Whether the client's account has that right; rejects if the API server is away. */
export async function hasRight(
  client: Pick<KubeClient, "review">,
  resourceAttributes: {
    group: string;
    resource: string;
    subresource?: string;
    verb: string;
    namespace: string;
  },
): Promise<boolean> {
  const review = await client.review(selfSubjectAccessReviews, { spec: { resourceAttributes } });
  return v.parse(answer, review).status.allowed;
}

/** In a larger cluster only the first namespaces by name are checked. */
const namespacesMax = 500;
const atOnce = 20;

/** Lets users in who may list Services in all namespaces, or, with a narrower view, in some namespaces. */
export class UserAccess implements AuthPort {
  /** The reviewer identifies the user of a token, and checks whether the user may list Services in all namespaces. */
  constructor(
    private readonly reviewer: AuthPort,
    private readonly connection: Pick<Connection, "as">,
    private readonly state: Pick<ClusterState, "namespaces">,
  ) {}

  async authenticate(token: string): Promise<Identity | undefined> {
    const identity = await this.reviewer.authenticate(token);
    if (!identity?.isForbidden) return identity;
    const namespaces = await this.#allowedIn(token);
    const { username, groups } = identity;
    return namespaces.length === 0 ? identity : { username, groups, namespaces };
  }

  async #allowedIn(token: string): Promise<string[]> {
    const client = this.connection.as(token);
    const asked = [...this.state.namespaces.keys()].sort().slice(0, namespacesMax);
    const allowed: string[] = [];
    while (asked.length > 0) {
      const some = asked.splice(0, atOnce);
      const answers = await Promise.all(
        some.map((namespace) =>
          hasRight(client, { group: "", resource: "services", verb: "list", namespace }),
        ),
      );
      allowed.push(...some.filter((_, index) => answers[index]));
    }
    return allowed;
  }
}
