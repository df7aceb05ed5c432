import { Command } from "commander";
import { type InstallationFlags, type OutputFlags, withOutput } from "../cluster_flags.ts";
import { withConnection } from "../inspect.ts";

export interface GetFlags extends InstallationFlags, OutputFlags {
  readonly lbClass: string;
  readonly headers: boolean;
  readonly watch: boolean;
}

const subjects = {
  services: {
    aliases: ["service", "svc"],
    description: "List where each Service is: its address, pool, mode, announcing nodes, state and traffic",
    filter: "Show only the Services with this text in their namespace/name, address, pool or node",
  },
  pools: {
    aliases: ["pool", "ipaddresspools"],
    description: "List the address pools with their usage",
    filter: "Show only the pools with this text in their name",
  },
  nodes: {
    aliases: ["node", "no", "speakers"],
    description: "List the nodes with the number of addresses and routes that each one announces",
    filter: "Show only the nodes with this text in their name",
  },
  peers: {
    aliases: ["peer", "bgppeers", "sessions"],
    description: "List the BGP sessions of each peer",
    filter: "Show only the sessions with this text in their peer, node or address",
  },
};

export type ListName = keyof typeof subjects;

/** `metallb get LIST [FILTER]`: the console's lists in the terminal. */
export function getCommand(version: string): Command {
  const get = new Command("get").description(
    "List Services with their addresses and announcing nodes, or list pools, nodes or BGP peers",
  );
  for (const [name, { aliases, description, filter }] of Object.entries(subjects)) {
    const list = withOutput(withConnection(new Command(name)), "wide", "name")
      .aliases(aliases)
      .description(description)
      .argument("[filter]", filter, "")
      .option("--no-headers", "Leave out the headings")
      .option("-w, --watch", "After the list, print each row that changes", false)
      .option("-A, --all-namespaces", "Has no effect, because the list always covers all namespaces")
      .action(async (text: string, flags: GetFlags) => {
        const { printLeaderPlaces } = await import("./service_places.ts");
        if (name === "services") await printLeaderPlaces(text, flags, version);
        const { printList } = await import("./print_list.ts");
        await printList(name as ListName, text, flags, version);
      });
    get.addCommand(list);
  }
  return get;
}
