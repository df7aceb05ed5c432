import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { errorMessage, resources, sleep } from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";
import type { SpeakerOptions } from "../options.ts";

const key = "secretkey";
const lookEveryMs = 1_000;

type Settings = Pick<SpeakerOptions, "secretKeyPath" | "memberlistSecretName">;
type Access = Pick<Connection, "client" | "namespace" | "log" | "clock" | "signal">;

/**
 * Reads the secret that all speakers share for memberlist and the heartbeat ring. It is the file `secretkey` in the folder where
 * the Secret is mounted. At the first start, the folder is empty until the controller has created the Secret, so the speaker also
 * asks the API server. It waits until one of them has the key, because anyone could forge the messages of a speaker without it.
 * The result is undefined only if no folder is configured.
 */
export async function ringSecret(
  { secretKeyPath: folder, memberlistSecretName: name = "memberlist" }: Settings,
  access: Access,
): Promise<Uint8Array | undefined> {
  if (folder === undefined) return undefined;
  const { namespace, log, clock, signal } = access;
  const place = { path: join(folder, key), secret: `${namespace}/${name}` };
  const sources = [() => keyInFile(place.path), () => keyInSecret(name, access)];
  const loggedErrors = new Map<number, string>();
  for (let attempt = 0; ; attempt++) {
    for (const [index, read] of sources.entries()) {
      try {
        const found = await read();
        if (found?.length) return new Uint8Array(found);
      } catch (error) {
        const message = errorMessage(error);
        if (loggedErrors.get(index) !== message)
          log.warn("cannot read the secret key", { ...place, error: message });
        loggedErrors.set(index, message);
      }
    }
    if (attempt === 0) log.info("waiting for the speakers' secret", place);
    await sleep(clock, lookEveryMs, signal);
    signal.throwIfAborted();
  }
}

async function keyInFile(path: string): Promise<Buffer | undefined> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

async function keyInSecret(name: string, { client, namespace }: Access): Promise<Buffer | undefined> {
  // The speakers' role allows a list with one name.
  const { items } = await client.list(resources.secrets, {
    namespace,
    fieldSelector: `metadata.name=${name}`,
  });
  const value = (items[0]?.data as Record<string, string> | undefined)?.[key];
  return value === undefined ? undefined : Buffer.from(value, "base64");
}
