/**
 * The support bundle: everything needed to diagnose a problem without access to the cluster, except Secrets and
 * passwords.
 *
 * ```ts
 * const { archive, missing } = await makeBundle(connection, "metallb-bundle", version, { "status.txt": text });
 * ```
 */
import { collect, type Source } from "./collect.ts";

export { redactHistory } from "./redact.ts";

export interface Bundle {
  /** The bundle as a .tar.gz file. */
  archive: Uint8Array;
  fileCount: number;
  /** Sentences about what could not be read; the archive contains them, too. */
  missing: string[];
}

/** Adds `files` to what is read from the API server. Everything is in `folder`. */
export async function makeBundle(
  connection: Source,
  folder: string,
  version: string,
  files: Readonly<Record<string, string>>,
): Promise<Bundle> {
  const { files: collected, missing } = await collect(connection);
  const about = { madeAt: new Date().toISOString(), by: `metallb ${version}`, missing };
  const all = { ...files, "bundle.json": JSON.stringify(about, undefined, 2), ...collected };
  const named = Object.fromEntries(Object.entries(all).map(([path, text]) => [`${folder}/${path}`, text]));
  const archive = await new Bun.Archive(named, { compress: "gzip" }).bytes();
  return { archive, fileCount: Object.keys(all).length, missing };
}
