import { linkSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compileProgram, layOut } from "../image/build.ts";
import { type ImageFiles, writeOciArchive } from "../image/oci_archive.ts";
import { imagePlatforms, type Platform, platformName } from "../image/platform.ts";
import { created, projectRoot, version } from "../image/project.ts";
import { softwareBillOfMaterials } from "../image/sbom.ts";
import { renderedFiles } from "../manifests.ts";
import { packageChart, writeChartArchive } from "./chart.ts";
import { type Artifact, imagePath } from "./registry.ts";

export interface Release {
  /** The image comes first: a chart must not name an image that is not there yet. */
  artifacts: [image: Artifact, chart: Artifact];
  /** The directory with the files for download. */
  files: string;
}

export interface Destination {
  /** `HOST/PATH`. */
  registry: string;
  /** The chart's repository below it. */
  chartPath: string;
}

export const sbomFile = "metallb-ts.sbom.cdx.json";

export function imageReference(registry: string): string {
  return `${registry}/${imagePath}:${version}`;
}

/** Builds everything below `work`. It does not contact the registry. */
export async function buildRelease(
  { registry, chartPath }: Destination,
  platforms: Platform[],
  work: string,
): Promise<Release> {
  const files = join(work, "files");
  mkdirSync(files);
  const write = (name: string, content: string | Uint8Array): void =>
    writeFileSync(join(files, name), content);

  const images: ImageFiles[] = [];
  for (const platform of platforms) {
    console.log(`Compiling for ${platformName(platform)} …`);
    const name = `metallb-${platform.os}-${platform.architecture}`;
    renameSync(await compileProgram(work, { platform, withSandbox: true }), join(files, name));
    linkSync(join(files, name), join(files, `kubectl-${name}`));
    const linux = imagePlatforms.find((each) => each === platform);
    if (linux)
      images.push(
        await layOut(join(work, linux.architecture), linux, await compileProgram(work, { platform })),
      );
  }
  write(sbomFile, softwareBillOfMaterials(images));

  const image = await buildImage(registry, images, work);
  for (const name of Object.keys(renderedFiles)) write(name, manifestWithImage(name, pinned(image)));

  const tag = `${version}@${image.digest}`;
  const packaged = await packageChart({ repository: `${registry}/${imagePath}`, tag }, work);
  write(`metallb-${version}.tgz`, packaged);
  const archive = join(work, "chart.tar");
  const digest = await writeChartArchive(packaged, archive);
  const chart = { reference: `${registry}/${chartPath}:${version}`, archive, digest };

  write("digests.txt", `${pinned(image)}\n${pinned(chart)}\n`);
  write("SHA256SUMS", checksums(files));
  return { artifacts: [image, chart], files };
}

export function pinned({ reference, digest }: Artifact): string {
  return `${reference}@${digest}`;
}

async function buildImage(registry: string, images: ImageFiles[], work: string): Promise<Artifact> {
  const output = join(work, "image.tar");
  const { digest } = await writeOciArchive({
    images,
    output,
    reference: `metallb-ts:${version}`,
    version,
    created,
  });
  return { reference: imageReference(registry), archive: output, digest };
}

function manifestWithImage(name: string, image: string): string {
  const text = readFileSync(join(projectRoot, "k8s", "manifests", "rendered", name), "utf8");
  const local = `localhost/metallb-ts:${version}`;
  if (!text.includes(local)) throw new Error(`${name} does not name ${local}; run "bun run rendered"`);
  return text.replace(/^# Generated .*/, `# metallb-ts ${version}`).replaceAll(local, image);
}

/** In the format of `sha256sum`. */
function checksums(directory: string): string {
  return readdirSync(directory)
    .sort()
    .map((name) => `${Bun.SHA256.hash(readFileSync(join(directory, name)), "hex")}  ${name}\n`)
    .join("");
}
