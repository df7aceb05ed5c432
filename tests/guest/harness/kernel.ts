/** Debian's user-mode-linux, unpacked into `.tools/guest`. It has IPVS, bonds, VLANs, VRFs and cgroup v2. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { unpackDebianPackage } from "#tools/image/debian_package.ts";
import { hasDebianMirror } from "#tools/image/debian_sources.ts";
import { must } from "../../support/run.ts";

export const guestRoot: string = resolve(import.meta.dir, "../../../.tools/guest");
const builtMark = join(guestRoot, "has-built-modules");

/** The reason to skip, if there is one. */
export function missingForGuest(...programs: string[]): string | undefined {
  if (process.platform !== "linux" || process.arch !== "x64") return "Linux on amd64";
  if (process.getuid?.() !== 0) return "root";
  if (!existsSync(guestRoot) && !hasDebianMirror()) return "Debian's package user-mode-linux";
  return ["busybox", "socat", ...programs].find((name) => !Bun.which(name, { PATH: process.env.PATH ?? "" }));
}

/** The package lacks nftables for IP, and WireGuard. Building them takes minutes, once. */
export async function provideKernel({ withModules }: { withModules: boolean }): Promise<void> {
  if (!existsSync(guestRoot)) {
    const unfinished = `${guestRoot}.${process.pid}`;
    unpack("user-mode-linux", unfinished);
    mkdirSync(join(unfinished, "lib"));
    symlinkSync("../usr/lib/uml/modules", join(unfinished, "lib/modules"));
    await must(["busybox", "depmod", "-b", unfinished, versionIn(unfinished)]);
    if (existsSync(guestRoot)) rmSync(unfinished, { recursive: true });
    else renameSync(unfinished, guestRoot);
  }
  if (!withModules || existsSync(builtMark)) return;
  const source = join(guestRoot, "source");
  rmSync(source, { recursive: true, force: true });
  const version = versionIn(guestRoot);
  const control = await Bun.file(join(guestRoot, "DEBIAN/control")).text();
  const builtFrom = /^Built-Using: linux \(= (\S+)\)/m.exec(control)?.[1];
  unpack(`linux-source-${version.replace(/\.\d+$/, "")}`, source, builtFrom);
  await must(["bash", join(import.meta.dir, "build_modules.sh"), guestRoot, version, source], {
    timeoutMs: 20 * 60_000,
  });
  rmSync(source, { recursive: true });
  await Bun.write(builtMark, "");
}

function versionIn(root: string): string {
  return readdirSync(join(root, "usr/lib/uml/modules"))[0];
}

function unpack(name: string, directory: string, version?: string): void {
  const trouble = unpackDebianPackage({ name, version }, directory);
  if (trouble) throw new Error(`Cannot fetch ${name}: ${trouble}`);
}
