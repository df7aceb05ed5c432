import { errorMessage, type KubeClient, KubeError } from "#k8s/mod.ts";
import { Refused } from "./read_object.ts";

/** The requests that the console sends for a user. */
export type UserClient = Pick<KubeClient, "get" | "create" | "patch" | "remove" | "review">;

/**
 * Turns the failure of a request that gets no answer into {@link Refused}. Errors of the network have no common type, so
 * further up they could not be told from a bug.
 */
export function userClient(client: KubeClient): UserClient {
  return {
    get: (...given) => client.get(...given).catch(refuseUnanswered),
    create: (...given) => client.create(...given).catch(refuseUnanswered),
    patch: (...given) => client.patch(...given).catch(refuseUnanswered),
    remove: (...given) => client.remove(...given).catch(refuseUnanswered),
    review: (...given) => client.review(...given).catch(refuseUnanswered),
  };
}

function refuseUnanswered(error: unknown): never {
  // The TypeErrors of `fetch` have a code.
  const isBug = error instanceof TypeError && !("code" in error);
  if (isBug || error instanceof KubeError) throw error;
  throw new Refused({ code: "away", message: errorMessage(error) });
}
