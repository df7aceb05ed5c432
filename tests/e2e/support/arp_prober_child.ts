/**
 * Sends an ARP request for each target in every round. Each round has its own sender address, so a reply identifies
 * its request. Answers each {@link ProberOrder} on standard input with the {@link Probes} since the last one.
 */
import { readFileSync } from "node:fs";
import { arpFrameBytes, arpOffsets, encodeArp, etherTypeArp } from "#core/l2/mod.ts";
import { ipv4Number } from "#core/l2/testing/mod.ts";
import { arpFilter, MemoryBlock, PacketSocket } from "#io/mod.ts";
import { ProbeLedger, type ProberOrder } from "./probe_ledger.ts";

/** Unused addresses from 10.99.64.0 on; enough that none is reused while a reply may be on its way. */
const firstSender = 0x0a634000;
const senders = 4_096;

const link = (fact: string): string => readFileSync(`/sys/class/net/eth0/${fact}`, "utf8").trim();
const [index, mac] = [Number(link("ifindex")), link("address")];
const socket = new PacketSocket("eth0", index, etherTypeArp, arpFilter(index, "all"));
const block = new MemoryBlock(4_096);
const request = block.carve(arpFrameBytes);
const reply = block.carve(2_048);
const ledger = new ProbeLedger();
let rounds = 0;
let timer: Timer | undefined;

for await (const line of console) {
  if (line === "") continue;
  const { targets, everyMs }: ProberOrder = JSON.parse(line);
  ledger.setTargets(targets);
  timer ??= setInterval(runRound, everyMs);
  console.log(JSON.stringify(ledger.take()));
}
clearInterval(timer);

function runRound(): void {
  const nowMs = Date.now();
  receive();
  ledger.closeRounds(nowMs);
  const sender = firstSender + (rounds++ % senders);
  for (const target of ledger.openRound(sender, nowMs)) send(sender, target);
}

function send(senderAddress: number, target: string): void {
  request.bytes.set(
    encodeArp({
      destination: "ff:ff:ff:ff:ff:ff",
      source: mac,
      operation: 1,
      senderMac: mac,
      senderAddress,
      targetMac: "00:00:00:00:00:00",
      targetAddress: ipv4Number(target) ?? 0,
      trailer: new Uint8Array(0),
    }),
  );
  socket.send(request, arpFrameBytes);
}

function receive(): void {
  while (socket.receive(reply) > 0) {
    const address = reply.bytes.subarray(arpOffsets.senderAddress, arpOffsets.senderAddress + 4).join(".");
    ledger.answered(reply.view.getUint32(arpOffsets.targetAddress), address);
  }
}
