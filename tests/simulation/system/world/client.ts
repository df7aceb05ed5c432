import { arpOffsets, arpOperation, encodeArp, ndpOffsets, ndpSolicitation } from "#core/l2/mod.ts";
import { addressToBytes, broadcastMac, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { Host, Lan } from "../os/lan.ts";

const mac = "06:00:00:00:00:01";
const answerWithinMs = 1;

interface Target {
  readonly address: string;
  readonly request: Uint8Array;
  readonly answering: Set<Host>;
  answered: Host[];
  /** All answers so far. */
  answers: number;
}

/** Asks for addresses by ARP and NDP. It listens on every node's cable, so no partition hides an answer from it. */
export class Client {
  /** Called after each request, with the nodes that have answered the previous request and this one. */
  onAnswers: (address: string, before: readonly Host[], after: readonly Host[]) => void = () => {};
  readonly #byAddress = new Map<string, Target>();
  readonly #byHex = new Map<string, Target>();

  constructor(
    lan: Lan,
    private readonly nodes: readonly Host[],
  ) {
    lan.taps.push((_, frame) => {
      // No other MAC starts as the client's does.
      if (frame[0] !== 0x06) return;
      const [offset, length] = frame[12] === 0x08 ? [arpOffsets.senderAddress, 4] : [ndpOffsets.target, 16];
      const target = this.#byHex.get(frame.subarray(offset, offset + length).toHex());
      if (!target) return;
      target.answers++;
      const node = lan.announcedIn(frame);
      if (node) target.answering.add(node);
    });
  }

  async ask(addresses: Iterable<string>): Promise<void> {
    const targets = Array.from(addresses, (address) => this.#byAddress.get(address) ?? this.#add(address));
    for (const target of targets) {
      target.answering.clear();
      for (const { eth0 } of this.nodes) if (eth0.hasCarrier) eth0.receiveFrame(target.request);
    }
    await Bun.sleep(answerWithinMs);
    for (const target of targets) {
      const before = target.answered;
      target.answered = [...target.answering];
      this.onAnswers(target.address, before, target.answered);
    }
  }

  /** The nodes that answered the last request. */
  answered(address: string): readonly Host[] {
    return this.#byAddress.get(address)?.answered ?? [];
  }

  answers(address: string): number {
    return this.#byAddress.get(address)?.answers ?? 0;
  }

  #add(text: string): Target {
    const address = parseAddress(text) as IpAddress;
    const target = {
      address: text,
      request: requestFor(address),
      answering: new Set<Host>(),
      answered: [],
      answers: 0,
    };
    this.#byAddress.set(text, target);
    this.#byHex.set(addressToBytes(address).toHex(), target);
    return target;
  }
}

function requestFor(address: IpAddress): Uint8Array {
  if (address.family === "ipv6")
    return ndpSolicitation(mac, parseAddress("fe80::c") as IpAddress, addressToBytes(address));
  return encodeArp({
    ...{ destination: broadcastMac, source: mac, operation: arpOperation.request },
    ...{ senderMac: mac, senderAddress: 0xc0a8_0064 },
    ...{ targetMac: "00:00:00:00:00:00", targetAddress: Number(address.value), trailer: new Uint8Array(0) },
  });
}
