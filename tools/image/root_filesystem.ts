import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { appletNames } from "#k8s/image/mod.ts";
import type { ImagePlatform } from "./platform.ts";

const program = "usr/bin/metallb";

const accounts = {
  "etc/passwd": "root:x:0:0:root:/:/sbin/nologin\nnobody:x:65534:65534:nobody:/:/sbin/nologin\n",
  "etc/group": "root:x:0:\nnobody:x:65534:\n",
  "etc/nsswitch.conf": "hosts: files dns\n",
};

/** Loaded at run time by name resolution, so ldd does not list them. */
const loadedLater = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];

/** Libraries of Bun's binary for another architecture, which ldd cannot read. */
const linked = ["libc.so.6", "libpthread.so.0", "libdl.so.2", "libm.so.6"];

/** The name under which the program loads a library, and the path of its file. */
export interface Library {
  path: string;
  file: string;
}

/**
 * Fills the directory with the compiled program, its C library, two accounts, and links for the built-in programs. Without
 * `libraries` it copies this machine's C library, so build on a machine that you trust.
 */
export async function fillRootFilesystem(
  root: string,
  compiled: string,
  libraries?: Library[],
): Promise<void> {
  mkdirSync(join(root, dirname(program)), { recursive: true });
  cpSync(compiled, join(root, program));
  chmodSync(join(root, program), 0o755);
  mkdirSync(join(root, "bin"), { recursive: true });
  for (const name of appletNames) symlinkSync(`/${program}`, join(root, "bin", name));
  for (const { path, file } of libraries ?? (await librariesOf(compiled))) {
    const target = join(root, path);
    mkdirSync(dirname(target), { recursive: true });
    // Copies the targets of the system's symbolic links, under the names that the program loads.
    cpSync(realpathSync(file), target);
    chmodSync(target, 0o755);
  }
  for (const [path, text] of Object.entries(accounts)) {
    mkdirSync(join(root, dirname(path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  mkdirSync(join(root, "tmp"), { mode: 0o1777 });
  chmodSync(join(root, "tmp"), 0o1777);
}

/** The shared libraries, as the dynamic linker finds them. */
async function librariesOf(compiled: string): Promise<Library[]> {
  const listed = await Bun.$`ldd ${compiled}`.quiet().text();
  const found = [...listed.matchAll(/(\/\S+\.so\S*)/g)].map(([, path]) => path as string);
  const libc = found.find((path) => path.endsWith("/libc.so.6"));
  if (!libc) throw new Error(`The program is not linked with a C library that can be copied:\n${listed}`);
  const later = loadedLater.map((name) => join(dirname(libc), name)).filter((path) => existsSync(path));
  return [...new Set([...found, ...later])].map((path) => ({ path, file: path }));
}

/** The libraries for another architecture, from Debian's libc6 unpacked at `sysroot`. */
export function foreignLibraries({ libraries, linker }: ImagePlatform, sysroot: string): Library[] {
  const paths = [linker, ...[...linked, ...loadedLater].map((name) => join(libraries, name))];
  return paths.map((path) => ({ path, file: join(sysroot, path) }));
}

/** The distribution and version that the C library in a filled directory states, such as `Debian` and `2.36-9`. */
export function libcOf(root: string): { distribution: string; version: string } | undefined {
  const [file] = new Bun.Glob("**/libc.so.6").scanSync({ cwd: root, absolute: true });
  const banner = /GNU C Library \((Debian|Ubuntu) GLIBC ([^)]+)\)/.exec(
    file ? readFileSync(file, "latin1") : "",
  );
  return banner ? { distribution: banner[1] as string, version: banner[2] as string } : undefined;
}
