import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberlistAction, MemberlistOptions, StreamPurpose } from "./actions.ts";
import { Broadcasts } from "./broadcasts.ts";
import { type DatagramMessage, type Endpoint, encodeMessage, encodePushPull } from "./messages.ts";
import { canDo, endpointOf, type Node, type NodeTable } from "./node_table.ts";
import { checksumBytes } from "./wire.ts";
import { compoundHeaderBytes, compoundOverheadBytes, compoundPartsMax, encodeCompound } from "./wrappers.ts";

interface OpenStream {
  readonly purpose: StreamPurpose;
  readonly to: Endpoint;
  /** Sends the message on a new stream. Absent if this is the second one. */
  readonly repeat?: () => void;
}

/**
 * Everything that is sent: messages with gossip in the remaining space, gossip alone, and streams that wait for an
 * answer.
 */
export class MemberlistOutbox {
  readonly #broadcasts: Broadcasts;
  readonly #streams = new Map<number, OpenStream>();
  #nextStream = 1;

  constructor(
    private readonly options: MemberlistOptions,
    private readonly nodes: NodeTable,
    private readonly emit: (action: MemberlistAction) => void,
  ) {
    this.#broadcasts = new Broadcasts(options.settings.retransmitMult);
  }

  get hasGossip(): boolean {
    return this.#broadcasts.length > 0;
  }

  broadcast(message: DatagramMessage & { node: string }, finished?: () => void): void {
    this.#broadcasts.add(message.node, encodeMessage(message), finished);
  }

  /** Sends a message, with gossip in the remaining space of the datagram. */
  send(to: Endpoint, message: DatagramMessage): void {
    const { settings, wire } = this.options;
    const own = encodeMessage(message);
    // memberlist does not count the length of the message itself here, nor the checksum in gossip: 2 and 5 bytes too
    // many.
    const room =
      settings.udpBufferSize - compoundHeaderBytes - compoundOverheadBytes - own.length - wire.overheadBytes;
    const gossip = this.#broadcasts.take(compoundOverheadBytes, room, this.nodes.size);
    const bytes = encodeCompound([own, ...gossip.slice(0, compoundPartsMax - 1)]);
    this.emit({ type: "datagram", to, bytes: wire.forPeer(to).sealPacket(bytes, false) });
  }

  sendDirectly(node: Node, messages: readonly DatagramMessage[]): void {
    this.#sendEncoded(node, messages.map(encodeMessage));
  }

  /**
   * Sends to random members, including recently dead ones: a member wrongly considered dead learns of it and refutes.
   */
  gossip(now: SteadyMs): void {
    const { name, settings, wire } = this.options;
    if (this.#broadcasts.length === 0) return;
    const isCandidate = (node: Node) =>
      node.name !== name &&
      node.state !== "left" &&
      (node.state !== "dead" || now - node.since <= settings.gossipToTheDeadTimeMs);
    const room = settings.udpBufferSize - compoundHeaderBytes - checksumBytes - wire.overheadBytes;
    for (const node of this.nodes.pick(settings.gossipNodes, isCandidate)) {
      const messages = this.#broadcasts.take(compoundOverheadBytes, room, this.nodes.size);
      if (messages.length === 0) return;
      for (let at = 0; at < messages.length; at += compoundPartsMax)
        this.#sendEncoded(node, messages.slice(at, at + compoundPartsMax));
    }
  }

  open(
    purpose: StreamPurpose,
    to: Endpoint,
    message: Uint8Array,
    timeoutMs: number,
    isRepeated = false,
  ): void {
    const id = this.#nextStream++;
    const repeat = isRepeated ? undefined : () => this.open(purpose, to, message, timeoutMs, true);
    this.#streams.set(id, { purpose, to, repeat });
    const bytes = this.options.wire.forPeer(to).sealStream(message);
    this.emit({ type: "stream", id, purpose, to, bytes, timeoutMs });
  }

  /** Removes a stream, because each gets one answer. */
  close(id: number): OpenStream | undefined {
    const stream = this.#streams.get(id);
    this.#streams.delete(id);
    return stream;
  }

  /** Everything this node knows, for a full exchange. */
  state(isJoin: boolean): Uint8Array {
    const nodes = [...this.nodes];
    return encodePushPull({ type: "push-pull", isJoin, nodes, userState: new Uint8Array(0) });
  }

  #sendEncoded(node: Node, messages: readonly Uint8Array[]): void {
    const to = endpointOf(node);
    const bytes = this.options.wire.forPeer(to).sealPacket(encodeCompound(messages), canDo(node, "checksum"));
    this.emit({ type: "datagram", to, bytes });
  }
}
