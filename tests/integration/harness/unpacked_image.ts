import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const build = join(import.meta.dir, "..", "..", "..", "tools", "image", "build.ts");

interface Descriptor {
  digest: string;
}

export interface UnpackedImage {
  /** The OCI layout of the archive. */
  layout: string;
  /** The root directory, `/`. */
  root: string;
  /** The image's environment variables, as NAME=VALUE. */
  variables: string[];
}

/** Builds the image, by default for this machine, into the directory and unpacks its one layer. */
export async function unpackedImage(directory: string, ...flags: string[]): Promise<UnpackedImage> {
  const archive = join(directory, "image.tar");
  const layout = join(directory, "layout");
  const root = join(directory, "root");
  for (const path of [layout, root]) mkdirSync(path);
  await Bun.$`${process.execPath} ${build} ${flags} ${archive}`.quiet();
  await Bun.$`tar xf ${archive} -C ${layout}`.quiet();
  const blob = ({ digest }: Descriptor) => join(layout, "blobs", digest.replace(":", "/"));
  const json = (file: string) => JSON.parse(readFileSync(file, "utf8"));
  const [entry] = json(join(layout, "index.json")).manifests;
  const { config, layers } = json(blob(entry));
  await Bun.$`tar xzf ${blob(layers[0])} -C ${root}`.quiet();
  return { layout, root, variables: json(blob(config)).config.Env };
}
