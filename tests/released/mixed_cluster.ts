import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { speakerAudience } from "#core/cluster/mod.ts";
import { connectKubernetes, type KubeClient, resources } from "#k8s/mod.ts";
import { metallbNamespace, type SandboxStatus } from "#sandbox/mod.ts";
import { TestCluster } from "../e2e/support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { isAlive } from "../support/temporary.ts";
import { todaysTree } from "./release.ts";

export type Version = "released" | "today";
type Running = SandboxStatus["stations"][number]["processes"][number] & { station: string; version: string };

const speakerTokenFile = "speaker-token";
export const waitMs = 45_000;

/**
 * The release's sandbox, so with its definitions, rights and flags, in which each new Pod runs the version of your
 * choice. The sandbox starts every process by its `main.ts`, which is replaced by one that loads that version.
 */
export class MixedCluster {
  private constructor(
    readonly cluster: TestCluster,
    readonly client: KubeClient,
    readonly tree: string,
  ) {}

  static async start(tree: string, flags: string[]): Promise<MixedCluster> {
    const main = join(tree, "main.ts");
    renameSync(main, join(tree, "released_main.ts"));
    writeMain(tree, "released");
    const cluster = await TestCluster.start({ main, flags });
    const { client } = await connectKubernetes({ kubeconfig: cluster.kubeconfig, userAgent: "test" });
    // A manifest of today would mount this token.
    const account = ["controller", "-n", metallbNamespace, `--audience=${speakerAudience}`];
    writeFileSync(join(tree, speakerTokenFile), await cluster.kubectl("create", "token", ...account));
    return new MixedCluster(cluster, client, tree);
  }

  /** The processes that are ready. */
  async running(part: "speaker" | "controller"): Promise<Running[]> {
    return (await this.cluster.status()).stations.flatMap(({ name: station, processes }) =>
      processes
        .filter(({ name, state }) => name === part && state === "ready")
        .map((found) => ({
          ...found,
          station,
          version: readFileSync(join(this.tree, `${found.pid}.version`), "utf8"),
        })),
    );
  }

  /** What all speakers logged within three seconds of that time. */
  logAround(atMs: number): string {
    const files = new Bun.Glob("logs/speaker-*.log").scanSync({
      cwd: this.cluster.stateDirectory,
      absolute: true,
    });
    const lines = [...files].flatMap((file) => readFileSync(file, "utf8").split("\n"));
    const isNear = (line: string): boolean =>
      Math.abs(Date.parse(/"ts":"(.*?)"/.exec(line)?.[1] ?? "") - atMs) < 3_000;
    return lines.filter(isNear).sort().join("\n");
  }

  async replaceSpeaker(node: string, version: Version): Promise<void> {
    const selectors = { labelSelector: "component=speaker", fieldSelector: `spec.nodeName=${node}` };
    const { items } = await this.client.list(resources.pods, selectors);
    await this.replace("speaker", items[0]?.metadata.name ?? "", version);
  }

  /** One step of a rolling update: deletes the Pod, and waits until it is gone and its successor is ready. */
  async replace(part: "speaker" | "controller", pod: string, version: Version): Promise<void> {
    const before = (await this.running(part)).map(({ pid }) => pid);
    writeMain(this.tree, version);
    await this.#delete(pod, () => !before.every(isAlive));
    const isReplaced = async (): Promise<boolean> => {
      const now = await this.running(part);
      return (
        now.length === before.length &&
        now.some((one) => !before.includes(one.pid) && one.version === version)
      );
    };
    await eventually(`${pod} is replaced by version "${version}"`, isReplaced, waitMs, 200);
  }

  /**
   * A kubelet keeps a deleted Pod until its process has ended. The release's sandbox drops it at once, and the next
   * speaker may then find its ports in use and stay dead. So a finalizer keeps the Pod.
   */
  async #delete(name: string, hasEnded: () => boolean): Promise<void> {
    const target = { name, namespace: metallbNamespace };
    const setFinalizers = (finalizers: string[]): Promise<unknown> =>
      this.client.patch(resources.pods, target, "merge", { metadata: { finalizers } });
    await setFinalizers(["example.com/process"]);
    await this.client.remove(resources.pods, name, metallbNamespace);
    await eventually(`the process of ${name} ends`, hasEnded, waitMs);
    await setFinalizers([]);
  }
}

function writeMain(tree: string, version: Version): void {
  const program = version === "today" ? join(todaysTree, "main.ts") : join(tree, "released_main.ts");
  const lines = [
    `if (process.argv[2] === "speaker") await import(${JSON.stringify(join(import.meta.dir, "raise_priority.ts"))});`,
    `process.env.METALLB_SPEAKER_TOKEN_FILE = import.meta.dir + "/${speakerTokenFile}";`,
    `await Bun.write(import.meta.dir + "/" + process.pid + ".version", "${version}");`,
    `await import(${JSON.stringify(program)});`,
  ];
  writeFileSync(join(tree, "main.ts"), lines.join("\n"));
}
