/**
 * A host that asks for addresses by ARP or NDP and times the answers; one JSON command and result per line. It asks for
 * the targets in turn, so that their responders meet the same disturbances.
 */
import { interfaceIndex, MemoryBlock, PacketSocket, PollSet, preferShortSlices } from "#io/mod.ts";
import { gatewayRequestFor } from "#speaker/data_plane/ring/gateway_probe.ts";

export interface ClientCommand {
  readonly mac: string;
  readonly addresses: readonly string[];
  readonly targets: readonly string[];
  readonly durationMs: number;
}

/** For one target. */
export interface Answers {
  readonly tookUs: number[];
  lost: number;
}

const giveUpMs = 200;
const block = new MemoryBlock(4_096);
const [request, answer] = [block.carve(256), block.carve(2_048)];

class Asker {
  readonly answers: Answers = { tookUs: [], lost: 0 };
  readonly socket: PacketSocket;
  readonly #frame: Uint8Array;
  readonly #poll = new PollSet();

  constructor(target: string, { mac, addresses }: ClientCommand) {
    const link = { name: "eth0", index: interfaceIndex("eth0"), mac, addresses };
    const question = gatewayRequestFor(target, link);
    if (!question) throw new Error(`Cannot ask for ${target} from ${addresses}`);
    this.#frame = question.frame;
    this.socket = new PacketSocket(link.name, link.index, question.etherType, question.filter);
    this.#poll.watch([this.socket.fd]);
  }

  ask(): void {
    // An answer that came too late must not count for this request.
    while (this.socket.receive(answer) > 0);
    request.bytes.set(this.#frame);
    const sentAt = performance.now();
    this.socket.send(request, this.#frame.length);
    if (this.#awaitAnswer(sentAt + giveUpMs)) this.answers.tookUs.push((performance.now() - sentAt) * 1e3);
    else this.answers.lost++;
  }

  #awaitAnswer(until: number): boolean {
    do {
      this.#poll.wait(until - performance.now());
      // A frame to a group is an announcement.
      if (this.socket.receive(answer) > 0 && (answer.view.getUint8(0) & 1) === 0) return true;
    } while (performance.now() < until);
    return false;
  }
}

// Keeps its own wait for the CPU out of the times.
preferShortSlices();
for await (const line of console) {
  if (line === "") break;
  const command: ClientCommand = JSON.parse(line);
  const askers = command.targets.map((target) => new Asker(target, command));
  for (const end = performance.now() + command.durationMs; performance.now() < end; )
    for (const asker of askers) {
      Bun.sleepSync(1);
      asker.ask();
    }
  for (const { socket } of askers) socket.close();
  process.stdout.write(`${JSON.stringify(askers.map(({ answers }) => answers))}\n`);
}
