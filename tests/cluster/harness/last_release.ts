import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { debianPrograms } from "#tools/image/foreign.ts";
import { parsePlatforms } from "#tools/image/platform.ts";
import { checkOutRelease, previousRelease } from "../../released/release.ts";
import { must } from "../../support/run.ts";
import { patienceMs } from "./cluster.ts";

/** The files of the last release, prepared so that its image builds without a download. They are removed when the process ends. */
export async function checkOutLastRelease(): Promise<string> {
  const tree = await checkOutRelease(previousRelease);
  process.on("exit", () => rmSync(tree, { recursive: true, force: true }));
  mkdirSync(join(tree, ".tools"));
  for (const platform of parsePlatforms()) {
    const programs = await debianPrograms(platform);
    symlinkSync(programs, join(tree, ".tools", basename(programs)));
  }
  return tree;
}

/** Returns the path of the image. The release's own `./run` would download the development tools. */
export async function buildImageOf(tree: string): Promise<string> {
  const image = join(tree, "image.tar");
  await must(["env", `--chdir=${tree}`, process.execPath, "tools/image/build.ts", image], {
    timeoutMs: patienceMs,
  });
  return image;
}
