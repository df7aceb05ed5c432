/** Talks to a registry through skopeo, which knows Docker's config.json, credential helpers and bearer tokens. */
import { digestOf } from "../image/oci_layout.ts";

/** An image or a chart in an OCI archive. */
export interface Artifact {
  /** `HOST/PATH/NAME:TAG`. */
  reference: string;
  archive: string;
  digest: string;
}

/** As in the OCI Distribution Specification. Tools take a first word without a dot or a port for a name on Docker Hub. */
const host = /localhost(:\d+)?|[a-z\d-]+(:\d+|(\.[a-z\d-]+)+(:\d+)?)/;
const component = /[a-z\d]+(([._]|__|-+)[a-z\d]+)*/;
const registryPattern = new RegExp(`^(${host.source})(/${component.source})*$`);

export function parseRegistry(text: string): string {
  if (registryPattern.test(text)) return text;
  throw new Error(
    `--registry is "${text}"; allowed is HOST/PATH in lower case, without a scheme or a tag, such as ` +
      "registry.example.com/team. HOST has a dot or a port, or is localhost",
  );
}

export const imagePath = "metallb-ts";
const pathPattern = new RegExp(`^${component.source}(/${component.source})*$`);

export function parseChartPath(text: string): string {
  if (text === imagePath)
    throw new Error(
      `--chart-path is "${text}", where the image has the same tag; allowed is any other path, such as metallb`,
    );
  if (pathPattern.test(text)) return text;
  throw new Error(
    `--chart-path is "${text}"; allowed is a path below --registry in lower case, without a scheme or a tag, such as ` +
      "metallb or helm/metallb",
  );
}

export class Registry {
  readonly #plainHttp: boolean;

  constructor({ plainHttp }: { plainHttp: boolean }) {
    if (!Bun.which("skopeo")) throw new Error("skopeo is needed to push. On Debian: apt-get install skopeo");
    this.#plainHttp = plainHttp;
  }

  /** The digest that the tag names now; undefined if there is no such tag. */
  async digestAt(reference: string): Promise<string | undefined> {
    const flags = ["--raw", `--tls-verify=${!this.#plainHttp}`];
    const { exitCode, stdout, stderr } = await skopeo(["inspect", ...flags, `docker://${reference}`]);
    if (exitCode === 0) return digestOf(stdout);
    if (/(manifest|name) unknown|not found/i.test(stderr.toString())) return undefined;
    throw failure(`${reference} could not be looked up`, stderr.toString());
  }

  async push({ reference, archive, digest }: Artifact): Promise<void> {
    const flags = ["--all", "--preserve-digests", "--retry-times=3", `--dest-tls-verify=${!this.#plainHttp}`];
    const { exitCode, stderr } = await skopeo([
      "copy",
      ...flags,
      `oci-archive:${archive}`,
      `docker://${reference}`,
    ]);
    if (exitCode !== 0) throw failure(`${reference} could not be pushed`, stderr.toString());
    const stored = await this.digestAt(reference);
    if (stored !== digest)
      throw new Error(`${reference} was pushed as ${digest}, but the registry has ${stored}`);
  }
}

/** The trust policy is about images that are pulled; these come from our own archives. */
function skopeo(args: string[]): Promise<Bun.$.ShellOutput> {
  return Bun.$`skopeo --insecure-policy --command-timeout=30m ${args}`.quiet().nothrow();
}

function failure(action: string, complaint: string): Error {
  const cause = /msg="(.*)"\s*$/.exec(complaint)?.[1]?.replaceAll('\\"', '"') ?? complaint.trim();
  if (cause.includes("HTTP response to HTTPS client"))
    return new Error(`${action}: ${cause}\nFor a registry without TLS, add --plain-http.`);
  if (/unauthorized|denied|authentication required|username\/password|forbidden/i.test(cause))
    return new Error(
      `${action}: ${cause}\nLog in with "docker login" or "skopeo login", with the right to push.`,
    );
  return new Error(`${action}: ${cause}`);
}
