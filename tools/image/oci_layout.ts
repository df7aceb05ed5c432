import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface Descriptor {
  mediaType: string;
  digest: string;
  size: number;
  platform?: { architecture: string; os: string };
  annotations?: Record<string, string>;
}

const manifestType = "application/vnd.oci.image.manifest.v1+json";
const indexType = "application/vnd.oci.image.index.v1+json";

/** An image layout (OCI Image Format Specification 1.1) in a temporary directory. It holds an image or a chart. */
export class OciLayout implements Disposable {
  readonly #directory: string = mkdtempSync(join(tmpdir(), "metallb-layout-"));

  store(mediaType: string, bytes: Uint8Array): Descriptor {
    const digest = digestOf(bytes);
    mkdirSync(join(this.#directory, "blobs", "sha256"), { recursive: true });
    writeFileSync(join(this.#directory, "blobs", digest.replace(":", "/")), bytes);
    return { mediaType, digest, size: bytes.length };
  }

  storeJson(mediaType: string, value: object): Descriptor {
    return this.store(mediaType, Buffer.from(JSON.stringify(value)));
  }

  storeManifest(config: Descriptor, layer: Descriptor, annotations: Record<string, string>): Descriptor {
    const manifest = { schemaVersion: 2, mediaType: manifestType, config, layers: [layer], annotations };
    return this.storeJson(manifestType, manifest);
  }

  storeIndex(manifests: Descriptor[]): Descriptor {
    return this.storeJson(indexType, indexOf(manifests));
  }

  async writeArchive(output: string, named: Descriptor, created: Date): Promise<void> {
    writeFileSync(join(this.#directory, "index.json"), JSON.stringify(indexOf([named])));
    writeFileSync(join(this.#directory, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
    writeFileSync(output, await tar(this.#directory, ".", created));
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function indexOf(manifests: Descriptor[]): object {
  return { schemaVersion: 2, mediaType: indexType, manifests };
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${Bun.SHA256.hash(bytes, "hex")}`;
}

/** Sorted names, one owner and one time, so that the result does not depend on the machine. Needs GNU tar. */
export async function tar(
  directory: string,
  member: string,
  created: Date,
): Promise<Uint8Array<ArrayBuffer>> {
  const time = `--mtime=@${Math.floor(created.getTime() / 1_000)}`;
  const owner = ["--owner=0", "--group=0", "--numeric-owner"];
  const format = ["--format=pax", "--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime"];
  const archive = Bun.$`tar --sort=name ${time} ${owner} ${format} -cf - -C ${directory} ${member}`;
  return new Uint8Array(await archive.arrayBuffer());
}
