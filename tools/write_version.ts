/** `bun run rendered` copies the version from package.json to the files that cannot import it; a test fails when they are stale. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dir, "..");
const files = [
  "k8s/chart/Chart.yaml",
  "k8s/manifests/base/controller.yaml",
  "k8s/manifests/base/speaker.yaml",
  "docs/examples/migration/shadow.yaml",
  "docs/start.md",
  "docs/ko/start.md",
  "docs/installation.md",
  "docs/ko/installation.md",
  "docs/k3s.md",
  "docs/ko/k3s.md",
  "docs/migration.md",
  "docs/ko/migration.md",
  "README.md",
  "README.ko.md",
  "Dockerfile",
];
/** A version after one of these is the product's. */
const versions = /(?<=metallb-ts[:-]|^version: |^appVersion: "|image\.version="|VERSION=)\d+\.\d+\.\d+/gm;

/** Path -> text, for each file that names another version. */
export function staleVersions(): Map<string, string> {
  const read = (file: string): string => readFileSync(join(root, file), "utf8");
  const { version } = JSON.parse(read("package.json")) as { version: string };
  const updated = files.map((file): [string, string] => [file, read(file).replaceAll(versions, version)]);
  return new Map(updated.filter(([file, text]) => text !== read(file)));
}

if (import.meta.main) for (const [file, text] of staleVersions()) writeFileSync(join(root, file), text);
