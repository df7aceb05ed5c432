import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { KubeError, resources, sleep } from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";
import type { SpeakerOptions } from "../options.ts";

const key = "secretkey";
const lookEveryMs = 1_000;

type Settings = Pick<SpeakerOptions, "secretKeyPath" | "memberlistSecretName">;

/**
 * Reads the secret that all speakers share for memberlist and the heartbeat ring. It is the file `secretkey` in the folder
 * where the Secret is mounted. At the first start, the folder is empty until the controller has created the Secret, so the
 * speaker waits for it and reads it from the API. Returns undefined without a folder, or if Secrets may not be read.
 */
export async function ringSecret(
  { secretKeyPath: folder, memberlistSecretName: name = "memberlist" }: Settings,
  {
    client,
    namespace,
    log,
    clock,
    signal,
  }: Pick<Connection, "client" | "namespace" | "log" | "clock" | "signal">,
): Promise<Uint8Array | undefined> {
  if (folder === undefined) return undefined;
  const path = join(folder, key);
  try {
    return new Uint8Array(await readFile(path));
  } catch (cause) {
    const error = (cause as NodeJS.ErrnoException).code === "ENOENT" ? undefined : { path, error: cause };
    if (error) log.warn("cannot read the secret key", error);
    else log.info("waiting for the speakers' secret", { path, secret: `${namespace}/${name}` });
  }
  while (!signal.aborted) {
    try {
      // The speakers' role allows a list with one name.
      const { items } = await client.list(resources.secrets, {
        namespace,
        fieldSelector: `metadata.name=${name}`,
      });
      const value = (items[0]?.data as Record<string, string> | undefined)?.[key];
      if (value !== undefined) return new Uint8Array(Buffer.from(value, "base64"));
    } catch (error) {
      if (error instanceof KubeError && error.isMissingRight) break;
    }
    await sleep(clock, lookEveryMs, signal);
  }
  return undefined;
}
