import type { ConfigResources } from "./types.ts";

/** The name of each kind's list in {@link ConfigResources}. No prototype, because the kind is input. */
export const listOfKind: Readonly<Record<string, Exclude<keyof ConfigResources, "nodes" | "secrets">>> =
  Object.assign(Object.create(null), {
    IPAddressPool: "pools",
    L2Advertisement: "l2Advertisements",
    BGPAdvertisement: "bgpAdvertisements",
    BGPPeer: "peers",
    BFDProfile: "bfdProfiles",
    Community: "communities",
  });
