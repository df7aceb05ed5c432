import { addressToBytes, type IpAddress } from "#core/net/mod.ts";
import { type Datagram, hasIndex } from "#io/mod.ts";
import type { DrivenSession } from "./session.ts";
import type { ReceiverKind } from "./sockets.ts";

/**
 * The BFD sessions, indexed by everything that identifies them, so that a received packet finds its session (RFC 5880 §6.3).
 */
export class SessionBook {
  readonly #byKey = new Map<string, DrivenSession>();
  readonly #byDiscriminator = new Map<number, DrivenSession>();
  /** The sessions by UDP port, VRF and the peer's address. */
  readonly #bySender = new Map<string, DrivenSession[]>();

  get size(): number {
    return this.#byKey.size;
  }

  all(): Iterable<DrivenSession> {
    return this.#byKey.values();
  }

  byKey(key: string): DrivenSession | undefined {
    return this.#byKey.get(key);
  }

  byDiscriminator(localDiscr: number): DrivenSession | undefined {
    return this.#byDiscriminator.get(localDiscr);
  }

  discriminators(): number[] {
    return [...this.#byDiscriminator.keys()];
  }

  /** Several sessions may have the same peer address: on other interfaces, or with other addresses of this node. */
  bySender(
    kind: ReceiverKind,
    { source, destination, interfaceIndex: index }: Datagram,
  ): DrivenSession | undefined {
    const sessions = this.#bySender.get(senderKey(kind, source)) ?? [];
    const here = sessions.filter(
      ({ settings: { interface: name } }) => name === undefined || hasIndex(name, index),
    );
    return (
      here.find(({ localBytes }) => !localBytes || Buffer.compare(localBytes, destination) === 0) ?? here[0]
    );
  }

  /** Returns a discriminator that is unique, not zero, and hard to guess (RFC 5880 §6.8.1). */
  freeDiscriminator(): number {
    for (;;) {
      const [discr = 0] = crypto.getRandomValues(new Uint32Array(1));
      if (discr !== 0 && !this.#byDiscriminator.has(discr)) return discr;
    }
  }

  add(session: DrivenSession, address: IpAddress): void {
    const { key } = session.settings;
    this.#byKey.set(key, session);
    this.#byDiscriminator.set(session.localDiscr, session);
    const sender = senderKey(kindOf(session), addressToBytes(address));
    this.#bySender.set(sender, [...(this.#bySender.get(sender) ?? []), session]);
  }

  /** Removes the session from look-ups by key and sender; the peer may still send its discriminator. */
  retire(session: DrivenSession): void {
    this.#byKey.delete(session.settings.key);
    for (const [sender, sessions] of this.#bySender) {
      const others = sessions.filter((each) => each !== session);
      if (others.length === 0) this.#bySender.delete(sender);
      else this.#bySender.set(sender, others);
    }
  }

  forget(session: DrivenSession): void {
    this.#byDiscriminator.delete(session.localDiscr);
  }
}

/** Returns which receiving socket a session's packets arrive on. */
export function kindOf({ settings: { address, isMultihop, vrf = "" } }: DrivenSession): ReceiverKind {
  return { family: address.includes(":") ? "ipv6" : "ipv4", isMultihop, vrf };
}

function senderKey({ isMultihop, vrf }: ReceiverKind, source: Uint8Array): string {
  return `${isMultihop} ${vrf} ${source.toHex()}`;
}
