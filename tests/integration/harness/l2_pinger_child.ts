/**
 * Sends a request for an address every 10 ms from `eth0` of its namespace, `<index> <mac> <address>`: prints
 * a line when the first answer arrives, and the counts as JSON when its input ends. Late answers to an
 * earlier request do not count for the next, so two simultaneous answers do not hide a missing one.
 */
import { arpProbe, decodeArp, etherTypeArp } from "#core/l2/mod.ts";
import { ipv4Number } from "#core/l2/testing/mod.ts";
import { arpFilter, MemoryBlock, PacketSocket } from "#io/mod.ts";

const intervalMs = 10;
/** A busy machine may delay an answer this long; later ones do not count. */
const patienceMs = 1_000;

const [index = "", mac = "", address = ""] = process.argv.slice(2);
const target = ipv4Number(address) ?? 0;
const socket = new PacketSocket("eth0", Number(index), etherTypeArp, arpFilter(Number(index), [target]));
const block = new MemoryBlock(4_096);
const frame = block.carve(2_048);
const question = arpProbe(mac, target);

let asked = 0;
let unanswered = 0;
const answeredBy = new Set<string>();
let isOver = false;
process.stdin.on("end", () => (isOver = true));
process.stdin.resume();

while (!isOver) {
  // A late answer to an earlier request does not count for this one.
  while (socket.receive(frame) > 0);
  frame.bytes.set(question);
  socket.send(frame, question.length);
  const answer = await firstAnswer();
  if (answer) {
    answeredBy.add(answer);
    if (asked === unanswered) process.stdout.write("\n");
  } else unanswered++;
  asked++;
  await Bun.sleep(intervalMs);
}
process.stdout.write(JSON.stringify({ asked, unanswered, answeredBy: [...answeredBy] }));
socket.close();

/** Unicast answers to this node; multicast ones are announcements. */
async function firstAnswer(): Promise<string | undefined> {
  const until = performance.now() + patienceMs;
  while (performance.now() < until) {
    const length = socket.receive(frame);
    if (length <= 0) {
      await Bun.sleep(1);
      continue;
    }
    const arp = decodeArp(frame.bytes.slice(0, length));
    if (typeof arp !== "string" && arp.operation === 2 && arp.destination === mac) return arp.senderMac;
  }
  return undefined;
}
