/** `./run image` builds the container image without a container engine. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { workerScripts } from "#k8s/image/mod.ts";
import { addDebianPrograms, checkLibraries, debianRelease, type PackageVersion } from "./debian_programs.ts";
import { hasDebianMirror } from "./debian_sources.ts";
import { debianPrograms, foreignBun } from "./foreign.ts";
import { addHostLibc } from "./host_libc.ts";
import { type ImageFiles, writeOciArchive } from "./oci_archive.ts";
import { otherWays } from "./other_ways.ts";
import { type ImagePlatform, isOwn, type Platform, parsePlatforms, platformName } from "./platform.ts";
import { created, projectRoot, version } from "./project.ts";
import { fillRootFilesystem } from "./root_filesystem.ts";
import { softwareBillOfMaterials } from "./sbom.ts";

const usage = `Usage: ./run image [--complete] [--platform LIST] [FILE]

Builds the container image as an OCI archive with an SBOM. FILE defaults to metallb-ts-${version}.oci.tar.

  --complete        Fail if the image cannot include nft, which the recommended settings need.
  --platform LIST   Build for linux/amd64, linux/arm64, or both with a comma. The default is this machine's architecture.
  --root DIRECTORY  Write the image's files to a directory instead of an archive, as the Dockerfile does.

A complete image needs Debian or Ubuntu. On other systems, see docs/installation.md#build-on-macos-or-fedora.`;

export const entryPoints: readonly string[] = ["main.ts", ...workerScripts];
const buildFlags = [
  // With splitting each part loads only its own code. Bytecode stays in the file, which the kernel shares and can drop,
  // whereas parsed code is private memory.
  ...["--compile", "--minify", "--splitting", "--bytecode", "--format=esm"],
  // The command runs in any directory. A .env there must not choose its cluster, nor a bunfig.toml load code.
  ...["--no-compile-autoload-dotenv", "--no-compile-autoload-bunfig"],
  // The console serves the manual (server/manual).
  "--asset=docs",
];

export interface CompileOptions {
  /** Default: this machine's. */
  readonly platform?: Platform;
  /** True for the command that users download. The image's program has neither the sandbox nor its API server. */
  readonly withSandbox?: boolean;
}

/** Compiles the program into one file and returns its path. */
export async function compileProgram(
  directory: string,
  { platform, withSandbox = false }: CompileOptions = {},
): Promise<string> {
  const features = withSandbox ? [] : ["--feature=NO_SANDBOX"];
  const output = join(directory, "metallb");
  const target =
    platform === undefined || isOwn(platform)
      ? []
      : [`--target=${platform.bunTarget}`, `--compile-executable-path=${await foreignBun(platform)}`];
  const { exitCode, stderr } =
    await Bun.$`${process.execPath} build ${buildFlags} ${features} ${target} ${entryPoints} --outfile ${output}`
      .cwd(projectRoot)
      .quiet()
      .nothrow();
  if (exitCode !== 0) throw new Error(`bun build failed:\n${stderr.toString()}`);
  return output;
}

/** Writes the image's files around the compiled program. It fails unless the image is complete. */
export async function layOut(root: string, platform: ImagePlatform, compiled: string): Promise<ImageFiles> {
  let packages: PackageVersion[];
  try {
    packages = addDebianPrograms(root, await debianPrograms(platform), platform);
    if (isOwn(platform)) checkLibraries(root, compiled, platform);
  } catch (cause) {
    throw new Error(`${(cause as Error).message}\n${otherWays()}`, { cause });
  }
  fillRootFilesystem(root, compiled);
  return { root, architecture: platform.architecture, system: debianRelease, packages };
}

/** Outside Debian, this accepts an image with the machine's C library. Such an image serves speakers without NET_ADMIN. */
async function layOutOrFallBack(
  root: string,
  platform: ImagePlatform,
  compiled: string,
): Promise<ImageFiles> {
  try {
    return await layOut(root, platform, compiled);
  } catch (error) {
    if (hasDebianMirror() || !isOwn(platform)) throw error;
    console.error("WARNING: The image is incomplete. Do not use it with profile=recommended or --net-admin.");
    console.error((error as Error).message);
    fillRootFilesystem(root, compiled);
    return { root, architecture: platform.architecture, ...(await addHostLibc(root, compiled)) };
  }
}

async function buildImage(
  file: string,
  platforms: ImagePlatform[],
  work: string,
  writeFiles: typeof layOut,
): Promise<void> {
  const images: ImageFiles[] = [];
  for (const platform of platforms)
    images.push(
      await writeFiles(join(work, platform.architecture), platform, await compileProgram(work, { platform })),
    );
  const reference = `metallb-ts:${version}`;
  const { digest, bytes } = await writeOciArchive({ images, output: file, reference, version, created });
  const sbomFile = `${file}.sbom.cdx.json`;
  writeFileSync(sbomFile, softwareBillOfMaterials(images));
  const names = platforms.map(platformName).join(" and ");
  console.log(`${file}: ${reference} for ${names}, ${(bytes / 1e6).toFixed(1)} MB, ${digest}`);
  console.log(`${sbomFile}: SBOM (CycloneDX)`);
  console.log(`Load it on each node: ctr -n k8s.io images import ${file}, or podman load -i ${file}`);
  console.log(
    `Or push it to a registry: skopeo copy --all oci-archive:${file} docker://HOST/PATH/${reference}`,
  );
}

async function main(work: string): Promise<void> {
  const { values, positionals } = parseArgs({
    options: {
      platform: { type: "string" },
      root: { type: "string" },
      complete: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
    allowPositionals: true,
  });
  if (values.help) return console.log(usage);
  const platforms = parsePlatforms(values.platform);
  const writeFiles = values.complete ? layOut : layOutOrFallBack;
  if (values.root === undefined) {
    const [file = `metallb-ts-${version}.oci.tar`] = positionals;
    return buildImage(resolve(file), platforms, work, writeFiles);
  }
  const [platform, ...others] = platforms;
  if (!platform || others.length > 0)
    throw new Error("--root lays out one platform; --platform names several");
  await writeFiles(resolve(values.root), platform, await compileProgram(work, { platform }));
}

/** Runs a build in a temporary directory. An error becomes one message and exit code 1. */
export async function runBuild(name: string, build: (work: string) => Promise<void>): Promise<void> {
  // The modes of files are part of the digests.
  process.umask(0o022);
  const work = mkdtempSync(join(tmpdir(), "metallb-build-"));
  try {
    await build(work);
  } catch (error) {
    const detail = error instanceof Bun.$.ShellError ? `: ${error.stderr.toString().trim()}` : "";
    console.error(`${name}: ${error instanceof Error ? error.message : error}${detail}`);
    process.exitCode = 1;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

if (import.meta.main) await runBuild("image", main);
