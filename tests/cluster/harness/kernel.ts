/** Faults of the speakers' `nft`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "../../support/run.ts";
import type { Cluster } from "./cluster.ts";
import { nodes } from "./plan.ts";

/**
 * A kernel without NFT_DUP_IPV4 and NFT_DUP_IPV6, as Talos builds it.
 * The nodes share this machine's kernel. So the `nft` of the images that they have loaded gets another name for the expression, and
 * the kernel refuses it as it does without the module. Returns the function that undoes this.
 */
export function removeDup(cluster: Cluster): () => void {
  const libraries = nftLibraries(cluster);
  const rename = (from: string, to: string): void => {
    // The linker may store the name as the end of a longer one.
    const name = new RegExp(`([\\0_])${from}\\0`, "g");
    for (const path of libraries) {
      const bytes = Buffer.from(readFileSync(path, "latin1").replace(name, `$1${to}\0`), "latin1");
      // Truncating the file would crash a running nft.
      writeFileSync(path, bytes, { flag: "r+" });
    }
  };
  rename("dup", "d_p");
  return () => rename("d_p", "dup");
}

/** No speaker's `nft` starts for that long, as on a busy node: it waits for a lease on its libraries (F_SETLEASE). */
export async function delayNft(cluster: Cluster, seconds: number): Promise<void> {
  const script = `$SIG{IO} = "IGNORE";
    for (@ARGV) { open my $file, "<", $_ or die $!; push @held, $file; select undef, undef, undef, 0.05 until fcntl $file, 1024, 1 }
    sleep ${seconds}`;
  await must(
    ["perl", "-e", script, ...nftLibraries(cluster).filter((path) => path.includes("libnftables"))],
    { timeoutMs: 60_000 },
  );
}

function nftLibraries({ state }: Cluster): string[] {
  const libraries = nodes.flatMap((node) => [
    ...new Bun.Glob("**/libnft*.so*").scanSync({ cwd: join(state, node, "lib/containerd"), absolute: true }),
  ]);
  if (libraries.length === 0) throw new Error("No node has an image with nft");
  return libraries;
}
