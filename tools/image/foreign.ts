/** Bun for another platform, and Debian's packages. They are downloaded into `.tools/` if they are missing there. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { unpackWithDependencies } from "./debian_package.ts";
import { debianRelease, programPackages } from "./debian_programs.ts";
import type { ImagePlatform, Platform } from "./platform.ts";
import { bunVersion, projectRoot } from "./project.ts";

/** Bun's binary, into which the program is compiled. npm verifies the archive's digest. */
export async function foreignBun({ os, architecture, bunPackage }: Platform): Promise<string> {
  const wanted = `${bunPackage}@${bunVersion}`;
  const directory = await downloaded(`bun-${bunVersion}-${os}-${architecture}`, async (into) => {
    console.log(`Fetching ${wanted} …`);
    const packed = await Bun.$`npm pack --loglevel error ${wanted}`.cwd(into).quiet().nothrow();
    const file = packed.stdout.toString().trim().split("\n").at(-1);
    if (packed.exitCode !== 0 || !file)
      throw new Error(`${wanted} could not be downloaded from npm: ${packed.stderr.toString().trim()}`);
    await Bun.$`tar xzf ${file} && rm ${file}`.cwd(into).quiet();
  });
  return join(directory, "package", "bin", "bun");
}

/** A directory with a folder for each package that `nft`, `conntrack` and `ip` need, including the C library. */
export function debianPrograms({ architecture }: ImagePlatform): Promise<string> {
  const names = programPackages.join(", ");
  const { suite, version } = debianRelease;
  return downloaded(`debian-${suite}-${programPackages.join("-")}-${architecture}`, (into) => {
    console.log(`Fetching ${names} of Debian ${version} for ${architecture} …`);
    const trouble = unpackWithDependencies(
      programPackages,
      { suite, architecture, withSecurityUpdates: true },
      into,
    );
    if (trouble) throw new Error(`${names} for ${architecture} could not be downloaded: ${trouble}`);
  });
}

/** Returns a folder of the cache, and fills it first if it is missing. An interrupted download must not look complete. */
export async function downloaded(
  name: string,
  download: (into: string) => void | Promise<void>,
): Promise<string> {
  const directory = join(projectRoot, ".tools", name);
  if (existsSync(directory)) return directory;
  mkdirSync(join(projectRoot, ".tools"), { recursive: true });
  const unfinished = mkdtempSync(`${directory}.part`);
  try {
    await download(unfinished);
    renameSync(unfinished, directory);
  } catch (error) {
    // Another build may have filled the folder in the meantime.
    if (!existsSync(directory)) throw error;
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
  return directory;
}
