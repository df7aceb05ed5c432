/** The images that a cluster would pull from the Internet, made of Debian's programs. */
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { find } from "../../packages/replace.ts";
import { must, run } from "../../support/run.ts";

export const pauseImage = "localhost/pause:1";
/** The name in `docs/examples`. */
export const webImage = "nginx:1.27-alpine";
export const webCommand = ["/usr/sbin/nginx", "-c", "/nginx.conf"];
/** The name in `docs/egress.md`. */
export const shellImage = "busybox:1.37";

/** Answers with the Pod's name and the client's address. It closes no busy connection, so that tests can count cuts. */
const nginxConfiguration = `daemon off; master_process off; user root; pid /nginx.pid;
events { worker_connections 16384; }
http {
  access_log off;
  keepalive_requests 1000000; keepalive_time 24h; keepalive_timeout 5m;
  server { listen 80 backlog=4096; listen [::]:80 backlog=4096; return 200 "$hostname $remote_addr"; }
}`;

/** Writes `base.tar`. */
export async function writeBaseImages(directory: string): Promise<void> {
  const root = join(directory, "base.tar.work/root");
  const [sleep, nginx] = ["/bin/sleep", webCommand[0]];
  cpSync(find("busybox"), join(root, "bin/busybox"), { dereference: true });
  for (const applet of ["sh", "wget"]) symlinkSync("busybox", join(root, "bin", applet));
  for (const folder of ["etc", "var/lib/nginx"]) mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0::/:\n");
  writeFileSync(join(root, "etc/group"), "root:x:0:\n");
  writeFileSync(join(root, "nginx.conf"), nginxConfiguration);
  const commands = {
    [pauseImage]: [sleep, "infinity"],
    [webImage]: webCommand,
    [shellImage]: ["sh"],
  };
  await writeImages(join(directory, "base.tar"), commands, [sleep, nginx], [process.execPath]);
}

/** In the format of `docker save`. The images share one layer: the programs, their libraries, and what `FILE.work/root` has. */
export async function writeImages(
  archive: string,
  commands: Record<string, string[]>,
  programs: string[],
  /** Programs that a Pod mounts from its node. The layer has only their libraries. */
  mounted: string[] = [],
): Promise<void> {
  const work = `${archive}.work`;
  const root = join(work, "root");
  const libraries = (await run(["ldd", ...programs, ...mounted])).stdout.match(/\/\S+\.so\S*/g) ?? [];
  for (const file of new Set([...programs, ...libraries]))
    cpSync(file, join(root, file), { dereference: true });
  await must(["tar", "-cf", join(work, "layer.tar"), "-C", root, "."]);
  rmSync(root, { recursive: true });

  const digest = new Bun.CryptoHasher("sha256").update(readFileSync(join(work, "layer.tar"))).digest("hex");
  const manifest = Object.entries(commands).map(([name, Cmd], index) => {
    const config = {
      os: "linux",
      architecture: process.arch === "arm64" ? "arm64" : "amd64",
      config: { Cmd },
      rootfs: { type: "layers", diff_ids: [`sha256:${digest}`] },
    };
    writeFileSync(join(work, `${index}.json`), JSON.stringify(config));
    return { Config: `${index}.json`, RepoTags: [name], Layers: ["layer.tar"] };
  });
  writeFileSync(join(work, "manifest.json"), JSON.stringify(manifest));
  await must(["tar", "-cf", archive, "-C", work, "."]);
  rmSync(work, { recursive: true });
}
