/**
 * `held_up_sender_child.ts LINK TRIES`, both as JSON: sends the tries for another node, and is held up until their time is
 * over. Prints the tallies that the other node gets.
 */

import { decodeDelivery, replyWithinMs } from "#core/delivery/mod.ts";
import { ArpBudgets } from "#core/l2/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { DeliveryDriver } from "#speaker/data_plane/delivery/delivery_driver.ts";

const [link, packets] = process.argv.slice(2).map((text) => JSON.parse(text));
/** The clock stands still until the pause, so that all tries leave in one tick, and no reply is read before it. */
let nowMs = 0;
const now = () => nowMs;
const driver = new DeliveryDriver({
  budgets: new ArpBudgets(),
  messenger: { send: (_node, _topic, bytes) => console.log(JSON.stringify(decodeDelivery(bytes))) },
  socketsChanged() {},
  now,
} as never);
driver.sockets.setLinks([{ ...link, connected: link.connected.map(parsePrefix) }], []);
driver.receive("node2", { kind: "check", number: 1, packets }, now());
driver.tick(now());
Bun.sleepSync(2 * replyWithinMs);
nowMs += 2 * replyWithinMs;
driver.tick(now());
