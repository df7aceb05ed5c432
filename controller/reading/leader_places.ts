/** Asks the leading controller where the Services are, through the API server's Pod proxy. */
import * as v from "valibot";
import { type ServicePlace, servicePlaceSchema } from "#core/report/shapes/mod.ts";
import { type Connection, hasCode, type KubeObject, ownPodView, resources } from "#k8s/mod.ts";
import { notSpeakerSelector } from "./installation.ts";

/** An API server that cannot reach the Pods would otherwise keep a command waiting. */
const answerWithinMs = 1_000;
const defaultPort = 7472;

const answerSchema = v.object({ items: v.array(servicePlaceSchema) });
const containerSchema = v.object({
  args: v.optional(v.array(v.string()), []),
  ports: v.optional(v.array(v.object({ name: v.optional(v.string()), containerPort: v.number() })), []),
});

/** The leader's list, or why there is none. */
export type LeaderPlaces = readonly ServicePlace[] | "forbidden" | "unreachable";

/** All controllers are asked at once, and only the leader answers. */
export async function readLeaderPlaces({ client, namespace, podProxy }: Connection): Promise<LeaderPlaces> {
  try {
    const { items } = await client.list(resources.pods, { namespace, labelSelector: notSpeakerSelector });
    const answers = items
      .filter((pod) => ownPodView(pod).container?.part === "controller")
      .map((pod) => podProxy(namespace, proxyTarget(pod), "/metrics/services", answerWithinMs));
    return v.parse(answerSchema, await Promise.any(answers)).items;
  } catch (error) {
    const causes = error instanceof AggregateError ? error.errors : [error];
    return causes.some((cause) => hasCode(cause, 403)) ? "forbidden" : "unreachable";
  }
}

function proxyTarget({ metadata, spec }: KubeObject): string {
  const { containers } = v.parse(v.object({ containers: v.array(containerSchema) }), spec);
  const port = containers.flatMap(({ ports }) => ports).find(({ name }) => name === "monitoring");
  const hasTls = containers.flatMap(({ args }) => args).some((arg) => arg.startsWith("--console-cert-dir"));
  return `${hasTls ? "https:" : ""}${metadata.name}:${port?.containerPort ?? defaultPort}`;
}
