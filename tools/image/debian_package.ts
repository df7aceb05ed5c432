import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

export interface DebianPackage {
  name: string;
  /** Default: the suite's latest. */
  version?: string;
  /** `trixie`; default: this machine's release. */
  suite?: string;
  /** `arm64`; default: this machine's architecture. */
  architecture?: string;
}

const keyring = "/usr/share/keyrings/debian-archive-keyring.gpg";

/**
 * Downloads a package from this machine's Debian mirror and unpacks it into a directory. apt verifies it with Debian's keyring.
 * Nothing on the machine changes, and root is not needed. Returns what went wrong, or undefined.
 */
export function unpackDebianPackage(wanted: DebianPackage, directory: string): string | undefined {
  const { name, version, suite = codename(), architecture } = wanted;
  const target = version ? `${name}=${version}` : `${name}/${suite}`;
  return unpack({ suite, architecture }, ["download", target], () => directory);
}

/** The libraries that apt would add to this machine with a package. */
export function missingLibraries(name: string): string[] {
  const plan = outputOf(["apt-get", "install", "--simulate", "--no-install-recommends", name]);
  return plan.match(/(?<=^Inst )lib\S+(?= \()/gm) ?? [];
}

/** Unpacks packages and all that they depend on. Each gets a folder that is named after its file, with `DEBIAN/control`. */
export function unpackWithDependencies(
  names: readonly string[],
  architecture: string,
  directory: string,
): string | undefined {
  const verb = ["install", "--yes", "--download-only", "--no-install-recommends", ...names];
  return unpack({ suite: codename(), architecture }, verb, (file) => join(directory, basename(file, ".deb")));
}

export function hasDebianMirror(): boolean {
  return Bun.which("apt-get") !== null && debianMirror() !== undefined;
}

/** A field of os-release(5); empty if this machine has none. */
export function osRelease(field: "ID" | "VERSION_ID" | "VERSION_CODENAME"): string {
  return new RegExp(`^${field}="?([^"\n]+)`, "m").exec(outputOf(["cat", "/etc/os-release"]))?.[1] ?? "";
}

function codename(): string {
  return osRelease("VERSION_CODENAME");
}

function unpack(source: Source, verb: string[], directoryOf: (file: string) => string): string | undefined {
  const mirror = debianMirror();
  if (!mirror) return "no Debian mirror among the machine's package sources";
  const folder = mkdtempSync(join(tmpdir(), "debian-package-"));
  try {
    const trouble = fetchInto(folder, mirror, source, verb);
    if (trouble) return trouble;
    const files = [...new Bun.Glob("**/*.deb").scanSync(folder)];
    for (const file of files) {
      mkdirSync(directoryOf(file), { recursive: true });
      const failure =
        run(["dpkg", "-x", file, directoryOf(file)], folder) ??
        run(["dpkg", "-e", file, join(directoryOf(file), "DEBIAN")], folder);
      if (failure) return failure;
    }
    return files.length > 0 ? undefined : "apt-get downloaded nothing";
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

type Source = Omit<DebianPackage, "name"> & { suite: string };

function fetchInto(
  folder: string,
  mirror: string,
  { suite, architecture }: Source,
  download: string[],
): string | undefined {
  // The machine's own lists save fetching them, unless they are out of date.
  const isOwn = suite === codename() && !architecture;
  if (isOwn && download[0] === "download" && !run(["apt-get", "-q", ...download], folder)) return undefined;
  for (const path of ["lists/partial", "cache/archives/partial"])
    mkdirSync(join(folder, path), { recursive: true });
  writeFileSync(join(folder, "status"), "");
  writeFileSync(
    join(folder, "debian.sources"),
    `Types: deb\nURIs: ${mirror}\nSuites: ${suite}\nComponents: main\nSigned-By: ${keyring}\n`,
  );
  const options = [
    ...(architecture ? [`APT::Architecture=${architecture}`, `APT::Architectures=${architecture}`] : []),
    `Dir::Etc::SourceList=${folder}/debian.sources`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::Lists=${folder}/lists`,
    `Dir::State::Status=${folder}/status`,
    `Dir::Cache=${folder}/cache`,
    "APT::Sandbox::User=root",
    "Debug::NoLocking=true",
    "Acquire::Languages=none",
    "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false",
  ].flatMap((option) => ["-o", option]);
  for (const verb of [["update"], download]) {
    const trouble = run(["apt-get", "-q", ...options, ...verb], folder);
    if (trouble) return trouble;
  }
  return undefined;
}

/** Kept, because each start of apt may take seconds. */
let knownMirror: string | undefined;

function debianMirror(): string | undefined {
  knownMirror ??= findMirror(codename());
  return knownMirror;
}

/** The Debian mirror that this machine uses, as apt reads it from its sources. */
function findMirror(codename: string): string | undefined {
  const format = "$(SITE)|$(CODENAME)|$(COMPONENT)";
  return outputOf(["apt-get", "indextargets", "--format", format, "Created-By: Packages"])
    .split("\n")
    .map((line) => line.split("|"))
    .find(([, release, component]) => release === codename && component === "main")?.[0];
}

function outputOf(argv: string[]): string {
  return Bun.spawnSync(argv, { stderr: "ignore" }).stdout.toString();
}

/** Returns the error, or undefined. */
function run(argv: string[], cwd: string): string | undefined {
  const { exitCode, stderr } = Bun.spawnSync(argv, { cwd, stdout: "ignore", stderr: "pipe" });
  if (exitCode === 0) return undefined;
  const complaint = stderr.toString().trim().split("\n").at(-1) ?? "";
  return `"${argv[0]} ${argv.at(-1)}" failed: ${complaint || `exit code ${exitCode}`}`;
}
