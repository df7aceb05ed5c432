/**
 * The driver of memberlist, the gossip protocol by which both MetalLB's speakers and ours detect failures. It runs on the
 * main thread.
 *
 * ```ts
 * const gossip = new Gossip({ node, address, port: 7946, settings: lanSettings, … });
 * gossip.onChange(({ member }) => console.log(member.node, member.state));
 * await gossip.start();
 * gossip.setSeeds(["192.168.1.12", "192.168.1.13"]);
 * await gossip.leave();
 * ```
 */

export { nodeAsker } from "./ask_node.ts";
export { Gossip } from "./gossip.ts";
export { AesGcm, gossipCipher, gossipKey } from "./key.ts";
export { openMemberlist, settingsFile } from "./open.ts";
export { watchOwnAddress } from "./own_address.ts";
export { ringSecret } from "./ring_secret.ts";
export { SecretWatch } from "./secret_watch.ts";
