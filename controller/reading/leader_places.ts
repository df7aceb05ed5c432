import * as v from "valibot";
import { type Connection, hasCode, podOf, readLease, resources } from "#k8s/mod.ts";
import { leaseName } from "../leader/leadership.ts";

/** An API server that cannot reach the Pods would otherwise keep a command waiting. */
const answerWithinMs = 1_000;
const defaultPort = 7472;
const answerSchema = v.object({ bitsPerSecond: v.record(v.string(), v.number()) });
const portsSchema = v.object({
  containers: v.array(
    v.object({
      ports: v.optional(v.array(v.object({ name: v.optional(v.string()), containerPort: v.number() })), []),
    }),
  ),
});

/** The traffic of each address that has any, or why it is unknown. */
export type AddressRates = ReadonlyMap<string, number> | "forbidden" | "unreachable";

/** Asks the leading controller through the API server, because the counters change too often to be stored there. */
export async function readAddressRates({ client, namespace, podProxy }: Connection): Promise<AddressRates> {
  try {
    const name = podOf(readLease(await client.get(resources.leases, leaseName, namespace)).holder);
    const { containers } = v.parse(portsSchema, (await client.get(resources.pods, name, namespace)).spec);
    const port = containers.flatMap(({ ports }) => ports).find((each) => each.name === "monitoring");
    const target = `${name}:${port?.containerPort ?? defaultPort}`;
    const answer = await podProxy(namespace, target, "/metrics/traffic", answerWithinMs);
    return new Map(Object.entries(v.parse(answerSchema, answer).bitsPerSecond));
  } catch (error) {
    return hasCode(error, 403) ? "forbidden" : "unreachable";
  }
}
