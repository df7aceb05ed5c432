/** Reads from their logs why controllers do not become ready. Such a controller cannot tell the API server. */
import * as v from "valibot";
import type { ClusterState, LoggedFault } from "#core/cluster/mod.ts";
import type { Connection } from "#k8s/mod.ts";

const tailLines = 100;
/** The API server gets the log from the kubelet, which a firewall may hide too. */
const timeoutMs = 3_000;
const warningSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ level: v.picklist(["warn", "error"]), msg: v.string(), error: v.optional(v.string()) }),
);

/** A log that cannot be read is left out. */
export async function readLoggedFaults(
  { podLog, namespace }: Connection,
  state: ClusterState,
): Promise<Record<string, LoggedFault>> {
  const controllers = state.latest("ownPods")?.controllers ?? [];
  const byPod: Record<string, LoggedFault> = {};
  const read = async (pod: string): Promise<void> => {
    const log = await podLog(namespace, pod, { tailLines, previous: false, timeoutMs }).catch(() => "");
    const fault = loggedFault(log);
    if (fault) byPod[pod] = fault;
  };
  await Promise.all(
    controllers.filter(({ container }) => container?.failsReadiness).map(({ name }) => read(name)),
  );
  return byPod;
}

/** Returns the newest warning with a known cause, or else the newest of all. */
export function loggedFault(log: string): LoggedFault | undefined {
  const faults = log.split("\n").flatMap((line): LoggedFault | [] => {
    const { success, output } = v.safeParse(warningSchema, line);
    if (!success) return [];
    const { msg, error } = output;
    const cause = causeOf(error ?? "");
    const text = cause === "unknown" && error ? `${msg}: ${error}` : (error ?? msg);
    return { cause, text: text.replace(/^\w*Error: /, "").slice(0, 500) };
  });
  return faults.findLast(({ cause }) => cause !== "unknown") ?? faults.at(-1);
}

/** The first two texts are those of k8s/transport.ts, and the last one is the API server's. */
function causeOf(error: string): LoggedFault["cause"] {
  if (/Cannot reach the API server|The API server \S+ did not answer/.test(error)) return "no-api-server";
  return error.includes(" is forbidden: ") ? "forbidden" : "unknown";
}
