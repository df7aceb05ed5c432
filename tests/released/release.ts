import { join } from "node:path";
import { must } from "../support/run.ts";
import { temporaryDirectory } from "../support/temporary.ts";

/** Release 0.10.0, beside which today's program must work. */
export const previousRelease = "b5360a5674fa879076b4f600c5302944796b8f2f";
/** The second build of 0.1.0, which was the first to write the history file and the pools' annotations in today's formats. */
export const firstStoringRelease = "104f22a43809724c392b1df44b1a9988e80a5742";

export const todaysTree: string = join(import.meta.dir, "..", "..");

/** A checkout that belongs to another user, as in CI, is still readable for root. */
const git = ["git", "-c", `safe.directory=${todaysTree}`, "-C", todaysTree];

/** What is missing to run the releases; undefined if nothing is. */
export function missingHistory(): string | undefined {
  if (!Bun.which("git")) return "git";
  const absent = [previousRelease, firstStoringRelease].find(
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
