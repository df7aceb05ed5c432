/**
 * The ring of watchers in the data-plane worker: authenticated UDP on the port after memberlist's. The default gateway
 * confirms that this node's own link works.
 */
export { RingDriver } from "./ring_driver.ts";
