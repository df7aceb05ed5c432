/**
 * The programs that the sandbox and the tests use beside Bun, by their Debian packages. `./run packages` installs
 * what is missing, as root on Debian; `./run test` does so first.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { provideCondaPrograms } from "./packages/conda.ts";
import { extendPath, find, replaceWrongPrograms, unpackProgram } from "./packages/replace.ts";
import { type Package, packages } from "./packages/table.ts";

/** `./run sandbox` needs these for its LAN, its router, or its client. */
const forSandbox = ["iproute2", "nftables", "conntrack", "bird2", "curl", "kubectl"];

const policyFile = "/usr/sbin/policy-rc.d";
const policyMark = "# Written by metallb-ts while it installs test packages.";

const isMissing = ({ program }: Package): boolean =>
  program.startsWith("/") ? !existsSync(program) : !find(program);
const isDebian = (): boolean => find("apt-get") !== null && find("dpkg") !== null;

/**
 * Installs missing packages if it may; returns a sentence for each that is still missing. Throws if a program is the wrong
 * one and cannot be replaced.
 */
export function preparePackages(wanted: readonly string[] = packages.map(({ name }) => name)): string[] {
  const notes = provideDebianPrograms(wanted);
  if (wanted !== forSandbox) notes.push(...provideCondaPrograms());
  if (process.getuid?.() !== 0) notes.push("root, for network namespaces: tests that need them are skipped");
  return notes;
}

function provideDebianPrograms(wanted: readonly string[]): string[] {
  extendPath();
  const rows = packages.filter(({ name }) => wanted.includes(name));
  const missing = () => rows.filter(isMissing);
  const mayInstall = missing().length > 0 && isDebian() && process.getuid?.() === 0;
  const troubles = mayInstall ? withoutStartingServices(() => installPackages(missing())) : new Map();
  for (const row of missing())
    if (row.suite || (mayInstall && row.right)) troubles.set(row.name, unpackProgram(row));
  replaceWrongPrograms(rows);
  return missing().map(({ name, program, use }) => {
    const trouble = troubles.get(name);
    return `${program}, for ${use}: apt-get install ${name}${trouble ? ` (${trouble})` : ""}`;
  });
}

/** Returns the errors by package. One that conflicts with a package of the user's is left out. */
function installPackages(rows: readonly Package[]): Map<string, string | undefined> {
  const install = (...some: Package[]) =>
    apt(["install", "-y", "-qq", "--no-remove", "--no-install-recommends", ...some.map(({ name }) => name)]);
  console.log(`Installing ${rows.map(({ name }) => name).join(" ")} …`);
  const ofThisRelease = rows.filter(({ suite }) => !suite);
  if (install(...ofThisRelease) !== undefined) {
    apt(["update", "-qq"]);
    install(...ofThisRelease);
  }
  return new Map(rows.filter(isMissing).map((row) => [row.name, install(row)]));
}

/** The last error line of apt-get, or undefined on success. */
function apt(args: string[]): string | undefined {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  const { exitCode, stderr } = Bun.spawnSync(["apt-get", ...args], { env, stdout: "ignore", stderr: "pipe" });
  return exitCode === 0
    ? undefined
    : (stderr.toString().trim().split("\n").at(-1) ?? `exit code ${exitCode}`);
}

/**
 * Debian's packages start their daemons unless policy-rc.d forbids it; an administrator's own policy is kept.
 */
function withoutStartingServices<Result>(action: () => Result): Result {
  const isOurs = existsSync(policyFile) && readFileSync(policyFile, "utf8").includes(policyMark);
  if (existsSync(policyFile) && !isOurs) return action();
  writeFileSync(policyFile, `#!/bin/sh\n${policyMark}\nexit 101\n`, { mode: 0o755 });
  try {
    return action();
  } finally {
    rmSync(policyFile, { force: true });
  }
}

if (import.meta.main && ["--help", "-h"].includes(process.argv[2])) {
  console.log(
    "Usage: ./run packages [sandbox|soak]\n\nInstalls the programs that the tests need, or only those of the sandbox or the soak.",
  );
} else if (import.meta.main && process.argv[2] === "soak") {
  for (const note of provideDebianPrograms([...forSandbox, "arping"])) console.log(note);
} else if (import.meta.main) {
  const notes = process.argv[2] === "sandbox" ? preparePackages(forSandbox) : preparePackages();
  for (const note of notes) console.log(note);
  const kubectl = find("kubectl");
  console.log(
    notes.length > 0 ? "The above is missing." : "Everything is there.",
    kubectl ? `kubectl is ${kubectl}.` : "",
  );
  process.exit(notes.length > 0 ? 1 : 0);
}
