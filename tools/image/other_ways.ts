import { existsSync } from "node:fs";
import { debianRelease } from "./debian_programs.ts";
import { debianKeyring } from "./debian_sources.ts";

/** Says how to get a complete image on a machine where the build has failed to make one. */
export function otherWays(): string {
  if (Bun.which("apt-get") && !existsSync(debianKeyring))
    return "Install Debian's signing keys, and run the command again:\n  sudo apt-get install debian-archive-keyring";
  const engine = ["podman", "docker"].find((name) => Bun.which(name));
  const image = `docker.io/library/debian:${debianRelease.suite}`;
  return [
    `${engine ? "Start" : "Install Podman, start"} a Debian container in the checkout, and run the command again in it:`,
    `  ${engine ?? "podman"} run --rm -it -v "$PWD:/src:z" -w /src ${image}`,
    "The container needs access to a Debian mirror and to npm.",
    "To build only the image, you can also use the Dockerfile: docs/installation.md#build-on-macos-or-fedora",
  ].join("\n");
}
