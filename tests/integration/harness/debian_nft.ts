import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { unpackWithDependencies } from "#tools/image/debian_package.ts";
import { debianRelease } from "#tools/image/debian_programs.ts";
import { debianPrograms, downloaded } from "#tools/image/foreign.ts";
import { parsePlatforms } from "#tools/image/platform.ts";

const [platform] = parsePlatforms();

/** Returns a shell command that runs the nft of a Debian release with the libraries of that release. */
export async function debianNft(suite: string): Promise<string> {
  return unpackedCommand(await packagesOf(suite), "sbin/nft")
    .map(Bun.$.escape)
    .join(" ");
}

/** The command that runs a program from the result of `unpackWithDependencies`, with the libraries there. */
export function unpackedCommand(unpacked: string, program: string): string[] {
  const find = (path: string): string[] =>
    readdirSync(unpacked)
      .flatMap((folder) => [join(unpacked, folder, path), join(unpacked, folder, "usr", path)])
      .filter(existsSync);
  const [linker] = find(join(platform.libraries, basename(platform.linker)));
  return [linker, "--library-path", find(platform.libraries).join(":"), ...find(program)];
}

function packagesOf(suite: string): Promise<string> {
  if (suite === debianRelease.suite) return debianPrograms(platform);
  return downloaded(`debian-${suite}-nftables-${platform.architecture}`, (into) => {
    const trouble = unpackWithDependencies(["nftables"], { suite }, into);
    if (trouble) throw new Error(`The nft of Debian ${suite} could not be downloaded: ${trouble}`);
  });
}
