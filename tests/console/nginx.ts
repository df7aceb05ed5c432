import { writeFileSync } from "node:fs";
import { join } from "node:path";

export const nginxPath = "/usr/sbin/nginx";

/** The command of an nginx in the foreground with these `server` blocks. Buffers and headers have their defaults. */
export function nginxCommand(directory: string, servers: readonly string[]): string[] {
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${join(directory, name)};`,
  );
  const file = join(directory, "nginx.conf");
  writeFileSync(
    file,
    `daemon off; master_process off; pid ${join(directory, "nginx.pid")}; events {}
    http { access_log off; gzip on; ${temporary.join(" ")} ${servers.map((one) => `server { ${one} }`).join("\n")} }`,
  );
  return [nginxPath, "-e", "stderr", "-c", file];
}
