/** Lets the cards and the speakers' rules count the ordinary traffic of a round. Like the load, it sends no packets. */
import type { Stream } from "../../../lasting/site.ts";
import type { Lan } from "../os/lan.ts";
import type { Traffic } from "./traffic.ts";

const stepMs = 100;

export function startStreams(lan: Lan, traffic: Traffic, streams: readonly Stream[]): AsyncDisposable {
  const step = ({ service, from, card, bitsPerSecond }: Stream): void => {
    const to = service ? traffic.entryCardOf(service, 0) : lan.cards.get(card.ipv4);
    const sender = from ? lan.cards.get(from.ipv4) : to && traffic.lastHopTo(to);
    if (!sender?.host.hasPower || !sender.hasCarrier) return;
    const sent = (bitsPerSecond * stepMs) / 8_000;
    sender.bytes.sent += sent;
    const received = Math.round(sent * lan.switchedShare(sender, to));
    if (received === 0) return;
    to.bytes.received += received;
    to.showFrameOf(sender);
    if (service)
      to.host.addressBytes.getOrInsert(service.address, { received: 0, sent: 0 }).received += received;
  };
  const timer = setInterval(() => streams.forEach(step), stepMs);
  return { [Symbol.asyncDispose]: async () => clearInterval(timer) };
}
