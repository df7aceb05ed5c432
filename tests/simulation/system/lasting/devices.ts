/** The devices of tests/lasting/compared_draw.ts in the simulated network. They treat the client's frames as they do the product's. */
import {
  arpOffsets,
  arpOperation,
  decodeArp,
  encodeArp,
  ndpOffsets,
  writeNdpChecksum,
} from "#core/l2/mod.ts";
import { broadcastMac, type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";
import type { Device } from "../../../lasting/compared_draw.ts";
import type { Card } from "../os/card.ts";
import type { FrameHook, Host, Lan } from "../os/lan.ts";

/** A switch forgets an address that it has not seen for this long. */
const cacheMs = 300_000;

export function addDevice(lan: Lan, nodes: readonly Host[], device: Device): void {
  if (device.kind === "delay")
    nodes.find(({ name }) => name === device.node).delayMs = device.roundTripMs / 2;
  else if (device.kind === "arp-cache") lan.onSend = arpCache(lan, device.answersUnicast);
  else if (device.kind === "mac-rewriting")
    rewriteMac(lan.cards.values().find(({ plug }) => plug.port === device.port));
  else if (device.place === "ports") lan.onSend = rateLimit(device, (host) => nodes.includes(host));
  else lan.onReceive = rateLimit(device, (host) => host.route !== undefined);
}

function isArp(frame: Uint8Array): boolean {
  return frame[arpOffsets.etherType] === 0x08;
}

/** Each limited card has a token bucket that holds the frames of one second. */
function rateLimit(
  { protocol, perSecond }: Extract<Device, { kind: "rate-limit" }>,
  isLimited: (host: Host) => boolean,
): FrameHook {
  const buckets = new Map<Card, { tokens: number; atMs: number }>();
  return (card, frame) => {
    if (!isLimited(card.host) || isArp(frame) !== (protocol === "ARP")) return frame;
    // A router's card ignores the solicitations for other hosts, because it is not in their multicast groups.
    if (card.host.route && isForOtherGroup(frame)) return frame;
    const nowMs = card.host.lan.scheduler.nowMs;
    const { tokens, atMs } = buckets.get(card) ?? { tokens: perSecond, atMs: nowMs };
    const available = Math.min(perSecond, tokens + ((nowMs - atMs) * perSecond) / 1_000);
    if (available < 1) return undefined;
    buckets.set(card, { tokens: available - 1, atMs: nowMs });
    return frame;
  };
}

/** The router's addresses end with 1, and the MAC of a solicited-node group is 33:33:ff with the last three bytes of the address. */
function isForOtherGroup(frame: Uint8Array): boolean {
  return frame[0] === 0x33 && frame[2] === 0xff && frame[5] !== 1;
}

/**
 * The switch learns from every ARP frame, and answers a request for a known address instead of forwarding it. It forwards probes and
 * gratuitous ARP (RFC 9161). It keeps answering for a host that has failed.
 */
function arpCache(lan: Lan, answersUnicast: boolean): FrameHook {
  const cache = new Map<string, { mac: Mac; untilMs: number }>();
  return (from, frame) => {
    const arp = decodeArp(frame);
    // The faults are defined between ports. A card reaches the switch if it reaches some other port.
    const others = [...lan.cards.values()].filter((card) => card !== from);
    const shareTo = (card: Card): number => lan.switchedShare(from, card) * lan.switchedShare(card, from);
    const [witness] = others
      .filter((card) => lan.connects(from, card))
      .sort((a, b) => shareTo(b) - shareTo(a));
    if (typeof arp === "string" || arp.senderAddress === 0 || !witness) return frame;
    const { nowMs } = lan.scheduler;
    cache.set(`${from.plug.subnet} ${arp.senderAddress}`, { mac: arp.senderMac, untilMs: nowMs + cacheMs });
    const known = cache.get(`${from.plug.subnet} ${arp.targetAddress}`);
    const isQuestion = arp.operation === arpOperation.request && arp.senderAddress !== arp.targetAddress;
    const isIntercepted = answersUnicast || arp.destination === broadcastMac;
    if (!isQuestion || !isIntercepted || !known || known.untilMs < nowMs) return frame;
    const reply = encodeArp({
      ...arp,
      operation: arpOperation.reply,
      source: known.mac,
      senderMac: known.mac,
      senderAddress: arp.targetAddress,
      destination: arp.source,
      targetMac: arp.senderMac,
      targetAddress: arp.senderAddress,
    });
    const transitMs = lan.frameMs(from, witness) && lan.frameMs(witness, from);
    if (transitMs) lan.kernel.after(transitMs, () => from.receiveFrame(reply));
    return undefined;
  };
}

/**
 * The bridge writes its own MAC into each frame that the card sends, also inside ARP and NDP, and forwards the frames that it gets.
 * A frame from outside to the card's real MAC reaches nobody.
 */
function rewriteMac(card: Card): void {
  const { lan } = card.host;
  const inner = macToBytes(card.mac);
  const outer = inner.with(0, 6);
  card.outerMac = macFromBytes(outer);
  lan.onSend = (from, frame) => {
    if (from !== card) return frame;
    const copy = frame.slice();
    copy.set(outer, arpOffsets.source);
    if (isArp(frame)) copy.set(outer, arpOffsets.senderMac);
    // The options 1 and 2 contain a link-layer address.
    else if ([1, 2].includes(frame[ndpOffsets.options])) {
      copy.set(outer, ndpOffsets.options + 2);
      writeNdpChecksum(copy);
    }
    return copy;
  };
  lan.onReceive = (to, frame) => {
    if (to !== card) return frame;
    const copy = frame.slice();
    for (const at of isArp(frame) ? [arpOffsets.destination, arpOffsets.targetMac] : [arpOffsets.destination])
      if (macFromBytes(frame.subarray(at, at + inner.length)) === card.outerMac) copy.set(inner, at);
    return copy;
  };
}
