import { type Clock, sleep } from "#clock/mod.ts";
import { type KubeClient, KubeError, resources } from "./types.ts";

interface Limits {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly limitMs: number;
}

const lookEveryMs = 1_000;

/**
 * Reads one key of a Secret's `data`, and waits if the Secret does not exist yet. Undefined after the time limit, and at once
 * if Secrets may not be read. Uses a list with one name, which the speakers' role allows.
 */
export async function secretValue(
  client: Pick<KubeClient, "list">,
  { namespace, name, key }: Record<"namespace" | "name" | "key", string>,
  { clock, signal, limitMs }: Limits,
): Promise<Uint8Array | undefined> {
  const until = clock.steady() + limitMs;
  while (!signal.aborted) {
    try {
      const fieldSelector = `metadata.name=${name}`;
      const { items } = await client.list(resources.secrets, { namespace, fieldSelector });
      const value = (items[0]?.data as Record<string, string> | undefined)?.[key];
      if (value !== undefined) return new Uint8Array(Buffer.from(value, "base64"));
    } catch (error) {
      if (error instanceof KubeError && error.isMissingRight) return undefined;
    }
    if (clock.steady() >= until) return undefined;
    await sleep(clock, lookEveryMs, signal);
  }
  return undefined;
}
