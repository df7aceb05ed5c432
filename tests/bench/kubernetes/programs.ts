import { existsSync, rmSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { InvalidArgumentError, Option } from "commander";
import { patienceMs, projectRoot } from "../../cluster/harness/cluster.ts";
import { must } from "../../support/run.ts";
import { temporaryDirectory } from "../../support/temporary.ts";

/** A load balancer that reads MetalLB's resources, and has its Deployment and DaemonSet. */
export interface Program {
  readonly name: string;
  /** A file, or a folder with a kustomization. */
  readonly manifest: string;
  /** An archive with the images that the manifest names. */
  readonly images: string;
  /** Environment variables of the speakers, as `NAME=value`. */
  readonly variables?: readonly string[];
  /** The nodes' kernel cannot pass packets on. */
  readonly lacksDup?: boolean;
  /** The cluster is put into safe mode before the first round. */
  readonly isSafeMode?: boolean;
}

export const besideOption: Option = new Option(
  "--beside <X.yaml>",
  "another program's manifest; X.tar beside it has its images; may be repeated",
)
  .default([], "none")
  .argParser((file, earlier: Program[]) => [...earlier, otherProgram(file)]);

export function otherProgram(file: string): Program {
  const manifest = resolve(file);
  const images = `${manifest.replace(/\.ya?ml$/, "")}.tar`;
  for (const path of [manifest, images])
    if (!existsSync(path)) throw new InvalidArgumentError(`--beside needs ${path}`);
  return { name: basename(images, ".tar"), manifest, images };
}

/** Builds the checkout's image, which is removed when the process ends. */
export async function ownPrograms(): Promise<Record<string, Program>> {
  const directory = temporaryDirectory("image");
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  const images = join(directory, "metallb-ts.tar");
  await must([join(projectRoot, "run"), "image", images], { timeoutMs: patienceMs });
  const manifest = join(projectRoot, "k8s/manifests/rendered/metallb-native.yaml");
  const profile = join(projectRoot, "k8s/manifests/recommended");
  return {
    default: { name: "default settings", manifest, images },
    recommended: { name: "recommended settings", manifest: profile, images },
    "without-dup": { name: "recommended settings without dup", manifest: profile, images, lacksDup: true },
    marks: { name: "with marks", manifest: join(projectRoot, "k8s/manifests/with-marked-pods"), images },
    "net-admin": {
      name: "with NET_ADMIN",
      manifest: join(projectRoot, "k8s/manifests/with-net-admin"),
      images,
    },
    "no-takeover-delay": {
      name: "--takeover-delay=0s",
      manifest,
      images,
      variables: ["METALLB_TAKEOVER_DELAY=0s"],
    },
    "no-delivery-check": {
      name: "without the delivery check",
      manifest,
      images,
      variables: ["METALLB_DELIVERY_CHECK=false"],
    },
    lean: {
      name: "without the delivery check, 300 ms heartbeats",
      manifest,
      images,
      variables: ["METALLB_DELIVERY_CHECK=false", "METALLB_RING_INTERVAL=300ms"],
    },
  };
}
