import type { Owned, Probing } from "#core/l2/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Frames } from "./frames.ts";
import type { Ports } from "./ports.ts";

/**
 * Sends the ARP or NDP probes that are due, within the budgets of their interfaces. Returns the addresses whose probe was sent.
 *
 * A probe waits for room, unless it is only a spare for a lost one. A spare is left out, because clients wait for the address. It
 * also leaves room for the announcements that follow.
 */
export function sendProbes(
  due: readonly Owned[],
  { probing, ports, frames }: { probing: Probing<Owned>; ports: Ports; frames: Frames },
  now: SteadyMs,
): Owned[] {
  for (const entry of due)
    if (!probing.isRetry(entry)) for (const port of ports.carrying(entry)) port.arrived(entry, now);
  const announcements = due.filter(({ family }) => family === "ipv4").length;
  const sent: Owned[] = [];
  for (const entry of due) {
    const carrying = ports.carrying(entry);
    const isSpare = probing.isSpare(entry);
    const hasRoom = carrying.every(
      (port) =>
        port.hasRoom("question", 1, now) &&
        (!isSpare || port.hasRoom("announcement", 1 + announcements, now)),
    );
    // Without an interface that carries it, the address waits for one.
    if (carrying.length === 0) probing.hold(entry);
    else if (hasRoom) {
      for (const port of carrying)
        frames.send(port, port.protocol.probe(port, entry), "probe for an address", now);
      sent.push(entry);
    } else if (!isSpare) probing.postpone(entry);
  }
  return sent;
}
