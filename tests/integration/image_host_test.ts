/** Builds the image on a machine that lacks what Debian has. A mount namespace hides those files and the download cache. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasDebianMirror } from "#tools/image/debian_sources.ts";
import { projectRoot } from "#tools/image/project.ts";
import { documented } from "../cluster/harness/docs.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const skipReason = cannotRun("unshare") ?? (hasDebianMirror() ? undefined : "needs a Debian mirror");
const limitMs = 600_000;

const withoutApt = 'mount --bind /dev/null "$(command -v apt-get)"';
const withoutKeys = "mount -t tmpfs none /usr/share/keyrings; mount -t tmpfs none /var/lib/apt/lists";
const readmeFlags = /^\.\/run image(.*)/m.exec(documented("README.md", "Install it"))[1];

describe.skipIf(skipReason !== undefined)(`the build machine${skipReason ? `: ${skipReason}` : ""}`, () => {
  let directory: string;
  beforeAll(async () => {
    directory = temporaryDirectory("image-host");
    mkdirSync(join(projectRoot, ".tools"), { recursive: true });
    // Bun itself may be in the folder that gets hidden.
    await Bun.$`cp ${process.execPath} ${directory}/bun`;
  });
  afterAll(() => directory && rmSync(directory, { recursive: true }));

  async function build(preparation: string, flags: string) {
    const archive = join(directory, `${crypto.randomUUID()}.tar`);
    const script = `${preparation}
      mount -t tmpfs none .tools
      exec ${directory}/bun tools/image/build.ts ${flags} ${archive}`;
    const { exitCode, stderr } = await Bun.$`unshare --mount sh -ec ${script}`
      .cwd(projectRoot)
      .quiet()
      .nothrow();
    return { exitCode, said: `${stderr}`, archive };
  }

  test.each([
    ["apt", withoutApt, "library/debian:bookworm"],
    ["Debian's keys", withoutKeys, "apt-get install debian-archive-keyring"],
  ])(
    "without %s, the README's command fails and names another way",
    async (_, preparation, way) => {
      const { exitCode, said, archive } = await build(preparation, readmeFlags);
      expect(said).toContain(way);
      expect([exitCode, existsSync(archive)]).toEqual([1, false]);
    },
    limitMs,
  );

  test(
    "without apt, the plain command warns and still builds an image",
    async () => {
      const { exitCode, said, archive } = await build(withoutApt, "");
      expect(said).toContain("WARNING: The image is incomplete");
      expect([exitCode, existsSync(archive)]).toEqual([0, true]);
    },
    limitMs,
  );

  test(
    "on another release, the packages are still those of Debian 12",
    async () => {
      await Bun.write(`${directory}/os-release`, "ID=debian\nVERSION_ID=13\nVERSION_CODENAME=trixie\n");
      const { exitCode, said, archive } = await build(
        `mount --bind ${directory}/os-release /etc/os-release`,
        "",
      );
      expect(exitCode, said).toBe(0);
      const sbom = readFileSync(`${archive}.sbom.cdx.json`, "utf8");
      expect(sbom).toMatch(/debian\/nftables@1\.0\.6-.*distro=debian-12/);
      expect(sbom).toMatch(/debian\/libc6@2\.36-.*distro=debian-12/);
    },
    limitMs,
  );
});
