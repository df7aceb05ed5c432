/** Packages the chart. `helm package` and `helm push` write the current time, so their digests differ from run to run. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse, parseDocument } from "yaml";
import { OciLayout, tar } from "../image/oci_layout.ts";
import { created, projectRoot } from "../image/project.ts";

const source = join(projectRoot, "k8s", "chart");

/** The chart as a `.tgz`, whose default values name that image. */
export async function packageChart(
  image: { repository: string; tag: string },
  work: string,
): Promise<Uint8Array> {
  const chart = join(work, "chart", "metallb");
  for (const file of new Bun.Glob("**").scanSync(source)) {
    mkdirSync(dirname(join(chart, file)), { recursive: true });
    writeFileSync(join(chart, file), readFileSync(join(source, file)));
  }
  const values = parseDocument(read("values.yaml"));
  const template = join("templates", "_repository.tpl");
  const local = String(values.getIn(["controller", "image", "repository"]));
  writeFileSync(join(chart, template), read(template).replace(local, image.repository));
  for (const part of ["controller", "speaker"])
    for (const [key, value] of Object.entries(image)) values.setIn([part, "image", key], value);
  writeFileSync(join(chart, "values.yaml"), values.toString({ lineWidth: 0 }));
  return Bun.gzipSync(await tar(dirname(chart), "metallb", created));
}

/** Writes the package as the OCI artifact that Helm pulls, and returns its digest. */
export async function writeChartArchive(packaged: Uint8Array, output: string): Promise<string> {
  const metadata = parse(read("Chart.yaml"));
  using layout = new OciLayout();
  const manifest = layout.storeManifest(
    layout.storeJson("application/vnd.cncf.helm.config.v1+json", metadata),
    layout.store("application/vnd.cncf.helm.chart.content.v1.tar+gzip", packaged),
    {
      "org.opencontainers.image.title": metadata.name,
      "org.opencontainers.image.version": metadata.version,
      "org.opencontainers.image.description": metadata.description,
    },
  );
  await layout.writeArchive(output, manifest, created);
  return manifest.digest;
}

function read(file: string): string {
  return readFileSync(join(source, file), "utf8");
}
