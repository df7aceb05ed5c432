/** `./run release` for this machine's platform, against Debian's docker-registry. Each test builds on those before it. */

import { afterAll, beforeAll, describe, expect, onTestFinished, setDefaultTimeout, test } from "bun:test";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { renderedFiles } from "#tools/manifests.ts";
import manifest from "../../package.json" with { type: "json" };
import { ControlPlane, missingPrograms } from "../cluster/harness/control_plane.ts";
import { condaProgram } from "../packages/conda.ts";
import { eventually } from "../support/eventually.ts";
import { type Finished, must, run } from "../support/run.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { credentials, startRegistry } from "./harness/registry.ts";

const lacking =
  ["docker-registry", "skopeo", "git"].find((name) => !Bun.which(name)) ??
  missingPrograms("helm3", "helm4", "etcd", "kube-apiserver");
const root = join(import.meta.dir, "..", "..");
const { version } = manifest;
const architecture = process.arch === "arm64" ? "arm64" : "amd64";
const timeoutMs = 300_000;
setDefaultTimeout(timeoutMs);

describe.skipIf(lacking !== undefined)(`a release${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let directory: string;
  let port: number;
  let registry: AsyncDisposable;
  let env: Record<string, string>;
  /** As `NAME:TAG@DIGEST`. */
  let image: string;
  let chart: string;

  const path = (...names: string[]): string => join(directory, ...names);
  const read = (...names: string[]): string => readFileSync(path(...names), "utf8");
  const imagesIn = (text: string): string[] =>
    [...text.matchAll(/^ +image: "?([^"\s]+)/gm)].map(([, name]) => `${name}`);
  const helm = (name: "helm3" | "helm4", ...args: string[]): Promise<string> =>
    must([condaProgram(name) as string, ...args], { env });

  function release(tree: string, flags: string[], home = env): Promise<Finished> {
    const target = ["--registry", `127.0.0.1:${port}/lab`, "--platform", `linux/${architecture}`];
    const command = [process.execPath, join(tree, "tools", "release", "main.ts"), ...target, ...flags];
    return run(["sh", "-c", `umask ${tree === root ? "022" : "077"} && exec "$@"`, "sh", ...command], {
      env: home,
      timeoutMs,
    });
  }

  /** The digest of the image's tag in the registry. */
  async function published(): Promise<string> {
    const name = `docker://127.0.0.1:${port}/lab/metallb-ts:${version}`;
    return (
      await must(["skopeo", "inspect", "--tls-verify=false", "--format={{.Digest}}", name], { env })
    ).trim();
  }

  function homeWith(name: string, auth: string): Record<string, string> {
    mkdirSync(path(name, ".docker"), { recursive: true });
    writeFileSync(
      path(name, ".docker", "config.json"),
      JSON.stringify({ auths: { [`127.0.0.1:${port}`]: { auth } } }),
    );
    return {
      HOME: path(name),
      DOCKER_CONFIG: path(name, ".docker"),
      XDG_RUNTIME_DIR: path(name),
      LC_ALL: "C.UTF-8",
    };
  }

  async function useRegistry(login: "password" | "token", folder = "registry"): Promise<void> {
    await registry?.[Symbol.asyncDispose]();
    registry = await startRegistry(port, path(folder), login);
  }

  beforeAll(async () => {
    directory = temporaryDirectory("release");
    {
      using free = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
      port = free.port;
    }
    await useRegistry("password");
    env = homeWith("home", credentials);
    const made = await release(root, ["--plain-http", "--allow-dirty", "--output", path("dist")]);
    expect(made).toMatchObject({ code: 0, stderr: "" });
    [image = "", chart = ""] = read("dist", "digests.txt").split("\n");
  });
  afterAll(async () => {
    await registry?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true });
  });

  test("every file has a checksum", async () => {
    const files = [
      ...Object.keys(renderedFiles),
      ...[`metallb-linux-${architecture}`, `kubectl-metallb-linux-${architecture}`],
      ...[`metallb-${version}.tgz`, "metallb-ts.sbom.cdx.json", "digests.txt"],
    ].sort();
    expect(readdirSync(path("dist")).sort()).toEqual(["SHA256SUMS", ...files]);
    const checked = await must(["env", "-C", path("dist"), "sha256sum", "--check", "SHA256SUMS"], {
      env,
      timeoutMs,
    });
    expect(checked).toBe(files.map((file) => `${file}: OK\n`).join(""));
  });

  test("the manifests name the pushed image by digest", async () => {
    expect(image).toBe(`127.0.0.1:${port}/lab/metallb-ts:${version}@${await published()}`);
    for (const file of Object.keys(renderedFiles))
      expect(imagesIn(read("dist", file))).toEqual([image, image]);
  });

  test.each(["helm3", "helm4"] as const)("%s pulls the chart, which names that image", async (name) => {
    const source = [`oci://127.0.0.1:${port}/lab/charts/metallb`, "--version", version, "--plain-http"];
    expect(imagesIn(await helm(name, "template", "metallb", ...source))).toEqual([image, image]);
    const pull = await run([condaProgram(name) as string, "pull", ...source, "--destination", directory], {
      env,
    });
    expect(pull.stdout + pull.stderr).toContain(`Digest: ${chart.split("@")[1]}`);
    expect(readFileSync(path(`metallb-${version}.tgz`))).toEqual(
      readFileSync(path("dist", `metallb-${version}.tgz`)),
    );
  });

  test("the chart has the files that helm package takes", async () => {
    await helm("helm3", "package", join(root, "k8s", "chart"), "--destination", path("packaged"));
    const filesOf = async (folder: string): Promise<string[]> =>
      (await must(["tar", "-tzf", path(folder, `metallb-${version}.tgz`)]))
        .split("\n")
        .filter((name) => !name.endsWith("/"))
        .sort();
    expect(await filesOf("dist")).toEqual(await filesOf("packaged"));
  });

  test("kubectl metallb reads a cluster that has the released manifests", async () => {
    mkdirSync(path("bin"));
    symlinkSync(path("dist", `kubectl-metallb-linux-${architecture}`), path("bin", "kubectl-metallb"));
    await using plane = await ControlPlane.start();
    const plugin = (...args: string[]): Promise<Finished> =>
      run(["kubectl", "metallb", ...args], {
        env: { ...env, ...plane.env, PATH: `${path("bin")}:${process.env.PATH}` },
      });
    await plane.kubectl("apply", "-f", path("dist", "metallb-native.yaml"));
    await plane.kubectl("wait", "--for=condition=Established", "crd", "--all");
    // No controller runs that could answer them.
    await plane.kubectl("delete", "validatingwebhookconfiguration", "metallb-webhook-configuration");
    await plane.kubectl("apply", "-f", join(root, "docs", "examples", "layer2.yaml"));
    // In its first seconds a Service is no problem.
    await eventually(
      "status names it",
      async () => (await plugin("status")).stdout.includes("metallb-demo"),
      30_000,
      1_000,
    );
    expect((await plugin("status")).stdout).toMatch(
      /default\/metallb-demo.*first-pool +192\.168\.1\.240-192\.168\.1\.250/s,
    );
    expect((await plugin("status", "--help")).stdout).toStartWith("Usage: kubectl metallb status");
    expect((await plugin("cleanup")).stdout).toContain("kubectl metallb cleanup --yes");
  });

  test("the command loads nothing from the current directory, and says that it has no sandbox", async () => {
    mkdirSync(path("project"));
    writeFileSync(path("project", "bunfig.toml"), 'preload = ["./loaded.ts"]');
    writeFileSync(path("project", "loaded.ts"), 'console.log("loaded");');
    writeFileSync(path("project", ".env"), "METALLB_TRACE=1");
    const command = ["env", "-C", path("project"), path("dist", `metallb-linux-${architecture}`)];
    expect(await must([...command, "--help"], { env })).toStartWith("Usage: metallb ");
    const { code, stderr } = await run([...command, "sandbox"], { env });
    expect(stderr).toMatch(/^metallb: .*\.\/run sandbox\n$/);
    expect(code).toBe(1);
  });

  test("a wrong password, a missing --plain-http, the image's path for the chart and a directory with other files are refused before the build", async () => {
    const refusals: [Promise<Finished>, string][] = [
      [
        release(
          root,
          ["--allow-dirty", "--output", path("new"), "--plain-http"],
          homeWith("guest", btoa("maintainer:wrong")),
        ),
        "docker login",
      ],
      [release(root, ["--allow-dirty", "--output", path("new")]), "add --plain-http"],
      [
        release(root, [
          "--allow-dirty",
          "--output",
          path("new"),
          "--plain-http",
          "--chart-path",
          "metallb-ts",
        ]),
        "where the image has the same tag",
      ],
      [
        release(root, ["--allow-dirty", "--output", path("home"), "--plain-http"]),
        "allowed is a new or empty directory",
      ],
    ];
    for (const [refused, advice] of refusals)
      expect(await refused).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(advice) });
    expect(existsSync(path("new"))).toBe(false);
  });

  test("a clone at another path, with another umask, releases the same bytes again; now with bearer tokens", async () => {
    await cloneWorkingTree(path("clone"));
    await useRegistry("token");
    onTestFinished(() => useRegistry("password"));
    expect(await release(path("clone"), ["--plain-http"])).toMatchObject({ code: 0, stderr: "" });
    expect(read("clone", "dist", "SHA256SUMS")).toBe(read("dist", "SHA256SUMS"));
    expect(image).toEndWith(await published());
  });

  test("--chart-path puts the same chart elsewhere, and digests.txt names it", async () => {
    const flags = ["--plain-http", "--output", path("flat"), "--chart-path", "metallb-chart"];
    expect(await release(root, [...flags, "--allow-dirty"])).toMatchObject({ code: 0, stderr: "" });
    const repository = `127.0.0.1:${port}/lab/metallb-chart`;
    expect(read("flat", "digests.txt")).toBe(`${image}\n${repository}:${version}@${chart.split("@")[1]}\n`);
    for (const name of ["helm3", "helm4"] as const) {
      const source = [`oci://${repository}`, "--version", version, "--plain-http"];
      expect(imagesIn(await helm(name, "template", "metallb", ...source))).toEqual([image, image]);
    }
  });

  test("a changed program needs --allow-dirty, and --overwrite to take the tag", async () => {
    await cloneWorkingTree(path("clone"));
    cpSync(path("dist"), path("clone", "dist"), { recursive: true });
    cpSync(path("registry"), path("copy"), { recursive: true });
    await useRegistry("password", "copy");
    onTestFinished(() => useRegistry("password"));
    const changed = (...flags: string[]): Promise<Finished> =>
      release(path("clone"), ["--plain-http", ...flags]);
    writeFileSync(path("clone", "main.ts"), 'console.log("another program");');
    expect(await changed()).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/M main\.ts.*--allow-dirty/s),
    });
    expect(await changed("--allow-dirty")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("--overwrite"),
    });
    expect(image).toEndWith(await published());
    expect(read("clone", "dist", "SHA256SUMS")).toBe(read("dist", "SHA256SUMS"));

    expect(await changed("--allow-dirty", "--overwrite")).toMatchObject({ code: 0 });
    expect(image).not.toEndWith(await published());
    expect(read("clone", "dist", "metallb-native.yaml")).toContain(await published());
  });
});

/** A repository whose only commit is the working tree, with a copy of its dependencies. */
async function cloneWorkingTree(target: string): Promise<void> {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const names = (await must(["git", "-c", `safe.directory=${root}`, "-C", root, ...list])).split("\0");
  const files = names.filter((name) => name !== "" && existsSync(join(root, name)));
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target);
  await must(["env", "-C", root, "cp", "-r", "--parents", ...files, target], { timeoutMs });
  // Hard links save copying 400 MB, but need one file system.
  const dependencies = [join(root, "node_modules"), target];
  const linked = await run(["cp", "-al", ...dependencies], { timeoutMs });
  if (linked.code !== 0) await must(["cp", "-a", ...dependencies], { timeoutMs });
  const git = ["git", "-C", target, "-c", "user.name=test", "-c", "user.email=test@example.com"];
  for (const step of [["init"], ["add", "."], ["commit", "--no-gpg-sign", "--message=test"]])
    await must([...git, ...step], { timeoutMs });
}
