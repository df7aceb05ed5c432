import type { Cipher } from "./encryption.ts";
import { streamNodesMax } from "./stream.ts";

/**
 * Two keys of one secret. MetalLB has only the new key from 0.16.2 on. Its earlier versions, and ours up to 0.5.0, have only the
 * old key. A message opens with either, and each peer gets the key of its own last message.
 *
 * A peer that has sent nothing gets the old key, until any peer has used the new one. A wrong guess costs one exchange, because
 * memberlist encrypts its refusal of a stream.
 */
export class Keyring implements Cipher {
  readonly #byPeer = new Map<string, Cipher>();
  #guess: Cipher;

  constructor(
    private readonly oldKey: Cipher,
    private readonly newKey: Cipher,
  ) {
    this.#guess = oldKey;
  }

  forPeer(address: string): Cipher {
    return {
      seal: (plain, associated) => this.seal(plain, associated, address),
      open: (sealed, associated) => this.open(sealed, associated, address),
    };
  }

  seal(plain: Uint8Array, associated: Uint8Array, peer = ""): Uint8Array {
    return this.#keyOf(peer).seal(plain, associated);
  }

  open(sealed: Uint8Array, associated: Uint8Array, peer = ""): Uint8Array | undefined {
    for (const key of new Set([this.#keyOf(peer), this.oldKey, this.newKey])) {
      const plain = key.open(sealed, associated);
      if (!plain) continue;
      // A recorded message can be replayed from any address.
      if (this.#byPeer.size >= streamNodesMax) this.#byPeer.clear();
      this.#byPeer.set(peer, key);
      if (key === this.newKey) this.#guess = key;
      return plain;
    }
    return undefined;
  }

  #keyOf(peer: string): Cipher {
    return this.#byPeer.get(peer) ?? this.#guess;
  }
}
