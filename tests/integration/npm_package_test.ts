/** The package as `npm install` gets it: it has only what runs, and starts without an installed Bun. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { entryPoints } from "#tools/image/build.ts";
import manifest from "../../package.json" with { type: "json" };
import { temporaryDirectory } from "../support/temporary.ts";

const root = join(import.meta.dir, "..", "..");
const modules = join(root, "node_modules");
const hasNpm = Bun.which("npm") !== null;

describe.skipIf(!hasNpm || !("files" in manifest))(`the npm package${hasNpm ? "" : " (needs npm)"}`, () => {
  let directory: string;
  let installed: string;
  let files: string[];

  beforeAll(async () => {
    directory = temporaryDirectory("npm");
    const cache = join(directory, "cache");
    await Bun.$`npm pack --pack-destination ${directory} --cache ${cache}`.cwd(root).quiet();
    installed = join(directory, "node_modules", manifest.name);
    mkdirSync(installed, { recursive: true });
    const archive = join(directory, `${manifest.name}-${manifest.version}.tgz`);
    await Bun.$`tar -xzf ${archive} --strip-components=1 -C ${installed}`;
    files = (await Bun.$`find . -type f -printf "%P\n"`.cwd(installed).text()).trim().split("\n");
    linkDependencies(join(directory, "node_modules"));
  }, 60_000);
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  /** Started by its name in `node_modules/.bin`, with an empty home and without Bun in PATH. */
  async function metallb(...args: string[]) {
    const command = join(directory, "node_modules", ".bin", "metallb");
    const env = { HOME: join(directory, "home"), PATH: "/usr/bin:/bin" };
    const child = Bun.spawn([command, ...args], { cwd: directory, env, stdout: "pipe", stderr: "pipe" });
    const [stdout, stderr] = await Promise.all(
      [child.stdout, child.stderr].map((each) => new Response(each).text()),
    );
    return { code: await child.exited, stdout, stderr };
  }

  test("the package has every file that the program loads", async () => {
    const entrypoints = entryPoints.map((file) => join(root, file));
    const { metafile } = await Bun.build({
      ...{ entrypoints, root, target: "bun", splitting: true, metafile: true },
      outdir: join(directory, "built"),
    });
    const loaded = Object.keys(metafile?.inputs ?? {}).filter((file) => !file.includes("node_modules/"));
    expect(loaded.length).toBeGreaterThan(500);
    expect(loaded.filter((file) => !files.includes(file))).toEqual([]);
  });

  test("the package has no tests and no test helpers", async () => {
    const sources = files.filter((file) => /\.tsx?$/.test(file));
    const ofTests: string[] = [];
    for (const file of sources) {
      const text = await Bun.file(join(installed, file)).text();
      if (/from "(bun:test|fast-check)"/.test(text)) ofTests.push(file);
    }
    expect(ofTests).toEqual([]);
    expect(files.filter((file) => /^tests\/|_test\./.test(file))).toEqual([]);
  });

  test("the program starts without Bun in PATH", async () => {
    expect(await metallb("--version")).toEqual({ code: 0, stdout: `${manifest.version}\n`, stderr: "" });
  });

  test("manifests can be read, which needs modules that load later", async () => {
    const { code, stdout, stderr } = await metallb(
      "check",
      join(installed, "docs", "examples", "layer2.yaml"),
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).not.toBe("");
  });
});

/** The dependencies that npm installs with the package: all of this checkout except the development tools. */
function linkDependencies(into: string): void {
  const names = readdirSync(modules).flatMap((name) =>
    name.startsWith("@") ? readdirSync(join(modules, name)).map((each) => `${name}/${each}`) : [name],
  );
  for (const name of names.filter((name) => !name.startsWith(".") && !(name in manifest.devDependencies))) {
    const link = join(into, name);
    mkdirSync(dirname(link), { recursive: true });
    if (!existsSync(link)) symlinkSync(join(modules, name), link);
  }
  mkdirSync(join(into, ".bin"), { recursive: true });
  symlinkSync(join("..", manifest.name, manifest.bin.metallb), join(into, ".bin", "metallb"));
}
