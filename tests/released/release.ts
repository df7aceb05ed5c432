import { join } from "node:path";
import { must } from "../e2e/support/run.ts";
import { temporaryDirectory } from "../integration/harness/temporary.ts";

/** Version 0.1.0. */
export const releasedCommit = "9927fa4b2c7da8b16ba7e711bb3692098489aa49";
export const todaysTree: string = join(import.meta.dir, "..", "..");

/** A checkout that belongs to another user, as in CI, is still readable for root. */
const git = ["git", "-c", `safe.directory=${todaysTree}`, "-C", todaysTree];

/** What is missing to run the release; undefined if nothing is. */
export function missingHistory(): string | undefined {
  if (!Bun.which("git")) return "git";
  if (Bun.spawnSync([...git, "cat-file", "-e", `${releasedCommit}^{tree}`]).success) return undefined;
  return `commit ${releasedCommit.slice(0, 7)} in the git history (git fetch --unshallow)`;
}

/** The release's files with its own locked dependencies, in a directory that the caller removes. */
export async function checkOutRelease(): Promise<string> {
  const tree = temporaryDirectory("released");
  const archive = join(tree, "release.tar");
  const slow = { timeoutMs: 120_000 };
  await must([...git, "archive", "--output", archive, releasedCommit], slow);
  await must(["tar", "-xf", archive, "-C", tree], slow);
  await must([process.execPath, "install", "--cwd", tree, "--frozen-lockfile", "--production"], slow);
  return tree;
}
