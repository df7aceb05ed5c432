import { backoffMs, hasCode, sleep } from "#k8s/mod.ts";
import type { ApiContext } from "../context.ts";
import { readSecret, writeSecret } from "../webhooks/secret.ts";

const dataKey = "console.key";
const keyBytes = 32;

/**
 * The key that encrypts the console's logins. All replicas share it, and it survives restarts. It is created if
 * missing; without the right to do that, a temporary key is used.
 */
export async function sharedSessionKey(context: ApiContext, secretName: string): Promise<Uint8Array> {
  const { log, clock, signal } = context;
  const own = crypto.getRandomValues(new Uint8Array(keyBytes));
  for (let failures = 0; !signal.aborted; ) {
    try {
      return await keptKey(own, context, secretName);
    } catch (error) {
      // Another replica was faster: its key is the shared one.
      if (hasCode(error, 409)) continue;
      if (hasCode(error, 403)) {
        log.warn("logins to the console end with this run: the shared key cannot be kept", {
          secret: secretName,
          error: String(error),
        });
        return own;
      }
      await sleep(clock, backoffMs(++failures, clock.random()), signal);
    }
  }
  return own;
}

async function keptKey(own: Uint8Array, context: ApiContext, secretName: string): Promise<Uint8Array> {
  const stored = await readSecret(context, secretName);
  const text = (stored?.data as Record<string, string> | undefined)?.[dataKey] ?? "";
  const shared = new Uint8Array(Buffer.from(text, "base64"));
  if (shared.length === keyBytes) return shared;
  await writeSecret(context, secretName, stored, { [dataKey]: Buffer.from(own).toString("base64") });
  return own;
}
