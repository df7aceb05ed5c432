import { chartStatusName, errorMessage, type KubeClient, resources } from "#k8s/mod.ts";
import { translate } from "./texts.ts";

const errorLengthMax = 4_000;

/**
 * Stores the Job's result where it outlasts the Job. `k8s/views/chart_status.ts` describes the keys.
 *
 * Argo CD ignores hooks in an Application's status. A failure therefore also removes the key that the chart renders, so that the
 * Application is OutOfSync. Every tool restores a missing key in its next attempt, whereas a changed one would be a conflict
 * in a server-side apply.
 */
export async function recordResult(
  client: KubeClient,
  namespace: string,
  revision: string,
  error: string | undefined,
): Promise<void> {
  const result =
    error === undefined ? { error: null } : { error: error.slice(0, errorLengthMax), wanted: null };
  const patch = { data: { tried: revision, ...result } };
  try {
    await client.patch(resources.configMaps, { name: chartStatusName, namespace }, "merge", patch);
  } catch (cause) {
    // Roles that the admin maintains may lack the permission, which is no reason to fail a release.
    console.log(translate("notRecorded", { error: errorMessage(cause) }));
  }
}
