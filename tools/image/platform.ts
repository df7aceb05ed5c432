/** A system and an architecture, by their names in OCI, Bun and npm. */
export interface Platform {
  os: "linux" | "darwin";
  /** OCI and Debian. */
  architecture: "amd64" | "arm64";
  /** `bun build --compile --target=…`. */
  bunTarget: string;
  /** The npm package with Bun's binary. */
  bunPackage: string;
}

export interface ImagePlatform extends Platform {
  os: "linux";
  /** The directory of Debian's libraries. */
  libraries: string;
  /** The dynamic linker, by the name that programs ask for. */
  linker: string;
}

export const imagePlatforms: readonly ImagePlatform[] = [
  {
    os: "linux",
    architecture: "amd64",
    bunTarget: "bun-linux-x64",
    bunPackage: "@oven/bun-linux-x64",
    libraries: "/lib/x86_64-linux-gnu",
    linker: "/lib64/ld-linux-x86-64.so.2",
  },
  {
    os: "linux",
    architecture: "arm64",
    bunTarget: "bun-linux-arm64",
    bunPackage: "@oven/bun-linux-aarch64",
    libraries: "/lib/aarch64-linux-gnu",
    linker: "/lib/ld-linux-aarch64.so.1",
  },
];

/** The command also runs on an administrator's Mac. */
export const commandPlatforms: readonly Platform[] = [
  ...imagePlatforms,
  { os: "darwin", architecture: "amd64", bunTarget: "bun-darwin-x64", bunPackage: "@oven/bun-darwin-x64" },
  {
    os: "darwin",
    architecture: "arm64",
    bunTarget: "bun-darwin-arm64",
    bunPackage: "@oven/bun-darwin-aarch64",
  },
];

const ownArchitecture = process.arch === "arm64" ? "arm64" : "amd64";

export function isOwn({ os, architecture }: Platform): boolean {
  return os === process.platform && architecture === ownArchitecture;
}

export function platformName({ os, architecture }: Platform): string {
  return `${os}/${architecture}`;
}

/** Parses `linux/amd64,linux/arm64`; default: this machine's architecture. Throws on others. */
export function parsePlatforms(text = `linux/${ownArchitecture}`): ImagePlatform[] {
  return selectPlatforms(text, imagePlatforms);
}

/** The result has the order of `allowed`, so that the image's digest does not depend on that of the text. */
export function selectPlatforms<Kind extends Platform>(text: string, allowed: readonly Kind[]): Kind[] {
  const names = allowed.map(platformName);
  const wanted = text.split(",").map((name) => name.trim());
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const list = new Intl.ListFormat("en-GB").format(names);
    throw new Error(`--platform is "${unknown}"; allowed are ${list}, separated by commas`);
  }
  return allowed.filter((platform) => wanted.includes(platformName(platform)));
}
