/** A kernel without NFT_DUP_IPV4 and NFT_DUP_IPV6, as Talos builds it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "./cluster.ts";
import { nodes } from "./plan.ts";

/**
 * The nodes share this machine's kernel. So the `nft` of the images that they have loaded gets another name for the expression, and
 * the kernel refuses it as it does without the module. Returns the function that undoes this.
 */
export function removeDup({ state }: Cluster): () => void {
  const libraries = nodes.flatMap((node) => [
    ...new Bun.Glob("**/libnft*.so*").scanSync({ cwd: join(state, node, "lib/containerd"), absolute: true }),
  ]);
  if (libraries.length === 0) throw new Error("Cannot remove dup: no node has an image with nft");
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
