import {
  announcedPrefixes,
  type BgpMessage,
  type BgpMessageType,
  type Capability,
  decodeMessage,
  encodeMessage,
  ipv4Unicast,
  MessageFramer,
  withdrawnPrefixes,
} from "#core/bgp/mod.ts";
import { formatAddress, formatPrefix, type IpAddress } from "#core/net/mod.ts";
import type { Connection, ConnectionEvents } from "../connection.ts";
import type { Dial } from "../dial.ts";
import type { Accepted, Listen, ListenAt } from "../listeners.ts";
import type { LocalEnd } from "../next_hops.ts";

/** For tests without a network: a router in memory that answers OPEN with OPEN and KEEPALIVE. */
export class FakeRouter {
  /** Every connection made so far. */
  readonly connections: FakeConnection[] = [];
  refuses: string | undefined;
  /** Whether a new connection with a new password comes up. */
  acceptsPassword = false;
  /** Returned with each connection. */
  warning: string | undefined;
  /** New connections get no answer. */
  isMute = false;
  /** Its capabilities besides route refresh and its AS number. */
  capabilities: Capability[] = [{ name: "Multiprotocol", value: ipv4Unicast }];

  /** Addresses of the interface that leads here, first those of the connections: 10.99.0.8 and fd99::8. */
  speakerAddresses: IpAddress[] = [
    { family: "ipv4", value: 0x0a630008n },
    { family: "ipv6", value: (0xfd99n << 112n) + 8n },
  ];

  constructor(
    readonly asn: number,
    readonly holdTimeSeconds = 90,
    /** 10.99.0.3, lower than ours (10.99.0.8). */
    readonly bgpIdentifier = 0x0a630003,
  ) {}

  /** The `onSilence` of each attempt. */
  readonly looks: Parameters<Dial>[2][] = [];

  /** The listening sockets. */
  readonly listening: {
    at: ListenAt;
    keys: Map<string, string | undefined>;
    accepted: (one: Accepted) => void;
  }[] = [];
  /** The error for every attempt to listen, such as EADDRINUSE. */
  portIsTaken: Error | undefined;
  listenAttempts = 0;

  readonly listen: Listen = (at, accepted) => {
    this.listenAttempts++;
    if (this.portIsTaken) throw this.portIsTaken;
    const keys = new Map<string, string | undefined>();
    const entry = { at, keys, accepted };
    this.listening.push(entry);
    return {
      setKey: (peer, key) => keys.set(formatAddress(peer), key),
      stop: () => void this.listening.splice(this.listening.indexOf(entry), 1),
    };
  };

  /** Dials in, by default from 10.99.0.3. */
  dialIn(from: bigint = 0x0a630003n): FakeConnection {
    const connection = new FakeConnection(this);
    this.connections.push(connection);
    const peer = { family: "ipv4" as const, value: from };
    this.listening[0]?.accepted({ connection, peer, local: this.#local.address, requireTtl() {} });
    return connection;
  }

  readonly dial: Dial = async (_peer, _signal, onSilence) => {
    this.looks.push(onSilence);
    if (this.refuses !== undefined) throw new Error(this.refuses);
    const connection = new FakeConnection(this);
    this.connections.push(connection);
    return { connection, local: this.#local, warning: this.warning };
  };

  get #local(): LocalEnd {
    const [address, ...besides] = this.speakerAddresses;
    if (!address) throw new Error("The speaker has no address");
    return { address, besides };
  }

  get last(): FakeConnection {
    const last = this.connections.at(-1);
    if (!last) throw new Error("Nobody dialled");
    return last;
  }
}

export class FakeConnection implements Connection {
  hasUnread = false;
  /** Messages from the speaker. */
  readonly received: BgpMessage[] = [];
  readonly table = new Set<string>();
  isClosed = false;
  /** Every key that was set on it. */
  readonly keys: (string | undefined)[] = [];
  /** It reads and sends nothing. */
  isMute = false;
  /** It acknowledges nothing, because its key differs from ours. */
  isDeaf = false;
  /** While set, nothing is read and written data stays blocked. */
  #isStuck = false;
  #waiting: Uint8Array[] = [];
  readonly #framer = new MessageFramer();
  #events: ConnectionEvents | undefined;

  constructor(readonly router: FakeRouter) {
    this.isMute = router.isMute;
  }

  get isBlocked(): boolean {
    return this.#waiting.length > 0;
  }

  start(events: ConnectionEvents): void {
    this.#events = events;
  }

  write(bytes: Uint8Array): void {
    if (this.#isStuck) this.#waiting.push(bytes);
    else this.#read(bytes);
  }

  rekey(_peer: IpAddress, key: string | undefined): void {
    this.keys.push(key);
  }

  share(): undefined {}

  unacknowledged(): number {
    return this.isDeaf ? 1 : 0;
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }

  count(type: BgpMessageType): number {
    return this.received.filter((message) => message.type === type).length;
  }

  /** Stops reading, like a router whose process hangs. */
  stick(): void {
    this.#isStuck = true;
  }

  unstick(): void {
    this.#isStuck = false;
    for (const bytes of this.#waiting.splice(0)) this.#read(bytes);
    this.#events?.drained();
  }

  send(message: BgpMessage): void {
    this.sendBytes(encodeMessage(message));
  }

  sendBytes(bytes: Uint8Array): void {
    if (!this.isClosed) this.#events?.data(bytes);
  }

  lose(reason: string): void {
    this.#events?.lost(reason);
  }

  #read(bytes: Uint8Array): void {
    for (const whole of this.#framer.push(bytes)) {
      const message = decodeMessage(whole);
      this.received.push(message);
      if (message.type === "OPEN") queueMicrotask(() => this.#answer());
      if (message.type !== "UPDATE") continue;
      for (const prefix of withdrawnPrefixes(message)) this.table.delete(formatPrefix(prefix));
      for (const prefix of announcedPrefixes(message)) this.table.add(formatPrefix(prefix));
    }
  }

  #answer(): void {
    if (this.isMute) return;
    this.sendOpen();
    this.send({ type: "KEEPALIVE" });
  }

  sendOpen(): void {
    const { asn, holdTimeSeconds, bgpIdentifier } = this.router;
    this.send({
      type: "OPEN",
      myAS: asn,
      holdTimeSeconds,
      bgpIdentifier,
      capabilities: [
        ...this.router.capabilities,
        { name: "RouteRefresh", value: true },
        { name: "FourOctetAs", value: asn },
      ],
    });
  }
}
