/** `./run release --registry HOST/PATH`; docs/internals/releasing.md describes it. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { Command } from "commander";
import { runBuild } from "../image/build.ts";
import { commandPlatforms, platformName, selectPlatforms } from "../image/platform.ts";
import { projectRoot, version } from "../image/project.ts";
import { staleVersions } from "../write_version.ts";
import { buildRelease, imageReference, pinned, sbomFile } from "./build.ts";
import { type Artifact, parseChartPath, parseRegistry, Registry } from "./registry.ts";

interface Flags {
  registry: string;
  chartPath: string;
  output?: string;
  platform: string;
  plainHttp: boolean;
  allowDirty: boolean;
  overwrite: boolean;
}

async function release(flags: Flags, work: string): Promise<void> {
  const path = parseRegistry(flags.registry);
  const chartPath = parseChartPath(flags.chartPath);
  const platforms = selectPlatforms(flags.platform, commandPlatforms);
  if (!platforms.some(({ os }) => os === "linux"))
    throw new Error(`--platform is "${flags.platform}"; the image needs linux/amd64 or linux/arm64`);
  if (!flags.allowDirty) await requireCleanTree();
  const stale = [...staleVersions().keys()];
  if (stale.length > 0)
    throw new Error(`not version ${version}: ${stale.join(", ")}. Run "bun run rendered"`);
  const output = resolve(flags.output ?? join(projectRoot, "dist"));
  const earlierFiles = earlierRelease(output);
  const registry = new Registry(flags);
  // A wrong host or password shows before the build.
  if (!flags.overwrite) await registry.digestAt(imageReference(path));
  mkdirSync(output, { recursive: true });

  const { artifacts, files } = await buildRelease({ registry: path, chartPath }, platforms, work);
  if (!flags.overwrite) for (const artifact of artifacts) await requireFreeTag(registry, artifact);
  for (const artifact of artifacts) {
    await registry.push(artifact);
    console.log(`Pushed ${pinned(artifact)}`);
  }
  for (const name of earlierFiles) rmSync(join(output, name));
  // mv also crosses file systems, and keeps the hard links.
  const names = readdirSync(files).sort();
  await Bun.$`mv ${names} ${output}`.cwd(files).quiet();
  console.log(`Wrote to ${output}: ${names.join(", ")}`);
}

async function requireCleanTree(): Promise<void> {
  const { exitCode, stdout, stderr } = await Bun.$`git status --porcelain`.cwd(projectRoot).quiet().nothrow();
  const advice = "or add --allow-dirty for a trial";
  if (exitCode !== 0)
    throw new Error(`"git status" failed: ${stderr.toString().trim()}\nRelease from a git clone, ${advice}.`);
  if (stdout.length > 0) throw new Error(`these changes are in no commit:\n${stdout}Commit them, ${advice}.`);
}

/** The same digest is no conflict, so an interrupted release can be run again. */
async function requireFreeTag(registry: Registry, { reference, digest }: Artifact): Promise<void> {
  const existing = await registry.digestAt(reference);
  if (existing === undefined || existing === digest) return;
  throw new Error(
    `${reference} exists as ${existing}, but this build is ${digest}. Nothing was pushed.\n` +
      "Raise the version in package.json, or add --overwrite if nobody uses that release.",
  );
}

/** The files that an earlier run left in the directory. Any other file there would be published with ours. */
function earlierRelease(output: string): string[] {
  const names = existsSync(output) ? readdirSync(output) : [];
  const checksums = names.includes("SHA256SUMS") ? readFileSync(join(output, "SHA256SUMS"), "utf8") : "";
  const isListed = (name: string): boolean => name === "SHA256SUMS" || checksums.includes(`  ${name}\n`);
  const other = isListed(sbomFile) ? names.find((name) => !isListed(name)) : names[0];
  if (other === undefined) return names;
  throw new Error(
    `--output ${output} holds "${other}"; allowed is a new or empty directory, or that of an earlier release`,
  );
}

await new Command("./run release")
  .description(`Pushes the image and the chart of version ${version}, and writes the files for download`)
  .requiredOption(
    "--registry <host/path>",
    "Registry path to push to. Uses the credentials of docker login or skopeo login",
  )
  .option(
    "--chart-path <path>",
    "Repository of the chart below --registry. For Docker Hub, use metallb",
    "charts/metallb",
  )
  .option(
    "--output <directory>",
    "Directory for the manifests, executables, checksums and SBOM (default: dist/ in the checkout)",
  )
  .option(
    "--platform <list>",
    "Build only for these comma-separated platforms",
    commandPlatforms.map(platformName).join(","),
  )
  .option(
    "--plain-http",
    "Allow a registry without TLS, or with a certificate that cannot be verified",
    false,
  )
  .option("--allow-dirty", "Allow uncommitted changes in the release", false)
  .option("--overwrite", "Overwrite tags that already exist with another digest", false)
  .showHelpAfterError("(add --help for usage)")
  .action((flags: Flags) => runBuild("release", (work) => release(flags, work)))
  .parseAsync();
