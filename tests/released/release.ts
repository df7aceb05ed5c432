import { join } from "node:path";
import { must } from "../support/run.ts";
import { temporaryDirectory } from "../support/temporary.ts";

/** The commits of the earlier releases, oldest first. The first two call themselves 0.1.0, the others 0.2.0 to 0.9.0. */
export const releases = [
  "9927fa4b2c7da8b16ba7e711bb3692098489aa49",
  "104f22a43809724c392b1df44b1a9988e80a5742",
  "ba1335467cadbdef78ab8b924d8a840c0d68b49d",
  "c060d0bfb0b198260621aa9da7d0642eb1cd1cf5",
  "6ae8999f3d4921011771a37764958d46639a0417",
  "3f718f4d661ea3633d22bbcdcfb82144f468b70b",
  "450185519d1edba391986fce772eebe5df272f05",
  "17a0313ac5b0f011e995584874442224d3ad505e",
  "4b0dde1a6f30857b5efb3171f2e825deafa2edc2",
  "beda2d0a4dddac5d7bf3f11a2a28350b3aad565c",
] as const;
export type Release = (typeof releases)[number];

export const todaysTree: string = join(import.meta.dir, "..", "..");

/** A checkout that belongs to another user, as in CI, is still readable for root. */
const git = ["git", "-c", `safe.directory=${todaysTree}`, "-C", todaysTree];

/** What is missing to run the releases; undefined if nothing is. */
export function missingHistory(): string | undefined {
  if (!Bun.which("git")) return "git";
  const absent = releases.find(
    (commit) => !Bun.spawnSync([...git, "cat-file", "-e", `${commit}^{tree}`]).success,
  );
  return absent && `commit ${absent.slice(0, 8)} in the git history (git fetch --unshallow)`;
}

/** The release's files with its own locked dependencies, in a directory that the caller removes. */
export async function checkOutRelease(commit: string): Promise<string> {
  const tree = temporaryDirectory("released");
  const archive = join(tree, "release.tar");
  const slow = { timeoutMs: 120_000 };
  await must([...git, "archive", "--output", archive, commit], slow);
  await must(["tar", "-xf", archive, "-C", tree], slow);
  await must([process.execPath, "install", "--cwd", tree, "--frozen-lockfile", "--production"], slow);
  return tree;
}
