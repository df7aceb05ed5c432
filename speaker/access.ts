/** The Kubernetes permissions that a client of the speaker's HTTP server needs. */
import { type Caller, isAccountOf, type KubeClient, mayListServices, TokenReviewer } from "#k8s/mod.ts";
import type { SpeakerAuth } from "#server/speaker/mod.ts";

/** `namespace` is that of the controller and the speakers. */
export function speakerAuth(client: Pick<KubeClient, "review">, namespace: string): SpeakerAuth {
  // The name of the controller's ServiceAccount is a Helm value, so a permission that only the controller needs identifies it.
  const isController = async ({ username, may }: Caller): Promise<boolean> =>
    isAccountOf(namespace, username) &&
    (await may({ group: "", resource: "services", subresource: "status", verb: "patch" }));
  const mayProbe = async (caller: Caller): Promise<boolean> =>
    (await isController(caller)) ||
    (await caller.may({ group: "metallb.io", resource: "ipaddresspools", verb: "create", namespace })) ||
    (await caller.may({ group: "", resource: "pods", subresource: "proxy", verb: "create", namespace }));
  const options = { rememberMs: 60_000, ownNamespace: namespace, acceptsSpeakerTokens: true };
  return {
    readers: new TokenReviewer(client, { ...options, isAllowed: mayListServices }),
    probers: new TokenReviewer(client, { ...options, isAllowed: mayProbe }),
  };
}
