import { readFile } from "node:fs/promises";
import { runInWorker } from "#k8s/image/mod.ts";

/** Where MetalLB's manifests mount the ConfigMap `metallb-excludel2`. */
export const excludedInterfacesFile = "/etc/metallb/excludel2.yaml";

/**
 * The interfaces on which nothing is announced, from MetalLB's file: a list of regular expressions under
 * `announcedInterfacesToExclude`, each matching anywhere in a name. As in MetalLB, a missing file excludes nothing. An
 * invalid one throws an Error with the cause: announcing on the wrong interface is worse than not starting.
 */
export async function readExcludedInterfaces(
  path = excludedInterfacesFile,
): Promise<{ patterns: string[]; path: string; isThere: boolean }> {
  let bytes: Uint8Array;
  try {
    bytes = await readFile(path);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return { patterns: [], path, isThere: false };
    throw new Error(`cannot read ${path}: ${cause instanceof Error ? cause.message : cause}`, { cause });
  }
  const script = "speaker/data_plane/excluded_interfaces_worker.ts";
  return { patterns: await runInWorker(script, { bytes, path }), path, isThere: true };
}
