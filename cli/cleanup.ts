import { Command } from "commander";
import { type ClusterFlags, withCluster } from "./cluster_flags.ts";
import { connect } from "./connect.ts";
import { commandName } from "./translate.ts";

/** `metallb cleanup`: lists and removes what an uninstall leaves in the cluster. */
export function cleanupCommand(version: string): Command {
  return withCluster(new Command("cleanup"))
    .description(
      "List what an uninstalled MetalLB or metallb-ts has left in the cluster. With --yes, delete it",
    )
    .option("-n, --namespace <name>", "Namespace in which MetalLB was installed", "metallb-system")
    .option(
      "--yes",
      "Delete everything that is listed, including the Services' addresses, all pools and peers, and MetalLB's CRDs and cluster roles",
      false,
    )
    .action(async (flags: ClusterFlags & { namespace: string; yes: boolean }) => {
      const { findLeftovers } = await import("./cleanup/leftovers.ts");
      const { waitForPods } = await import("./cleanup/pods.ts");
      const { translate } = await import("./cleanup/texts.ts");
      const { listing } = await import("./layout.ts");
      const { namespace, yes } = flags;
      const { client } = await connect(flags, `metallb/${version}`);

      await waitForPods(client, Bun.sleep, console.warn);
      const leftovers = await findLeftovers(client, namespace);
      if (leftovers.length === 0) return console.log(translate("clean"));

      if (!yes) console.log(`${translate("found")}\n`);
      console.log(listing(leftovers.map(({ object, detail = "" }) => [object, detail])));
      if (!yes) {
        return console.log(`\n${translate("howTo", { command: commandName() })}`);
      }
      for (const leftover of leftovers) await leftover.remove();
      console.log(`\n${translate("removed", { namespace })}`);
    });
}
