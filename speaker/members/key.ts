/* The encryption of memberlist's traffic: the keys that MetalLB derives from the speakers' secret, and the cipher. */
import { createCipheriv, createDecipheriv, createHash, randomFillSync } from "node:crypto";
import { type Cipher, Keyring } from "#core/membership/memberlist/mod.ts";

/**
 * The AES-256 key of MetalLB before 0.16.2. That calls `Sum(secret)` of Go's hash, which appends the digest of no input to the
 * secret, and keeps 32 bytes. So the key is the secret's text followed by SHA-256(""), not a hash of the secret. Only the first
 * 32 bytes of a long secret count.
 */
export function gossipKey(secret: Uint8Array): Uint8Array {
  const digestOfNothing = createHash("sha256").digest();
  return new Uint8Array(Buffer.concat([secret, digestOfNothing]).subarray(0, 32));
}

/** Returns a cipher that works with every version of MetalLB. From 0.16.2 on, the key is the secret's SHA-256. */
export function gossipCipher(secret: Uint8Array): Cipher {
  return new Keyring(new AesGcm(gossipKey(secret)), new AesGcm(createHash("sha256").update(secret).digest()));
}

const nonceBytes = 12;
const tagBytes = 16;

/** AES-GCM (NIST SP 800-38D) with a random nonce for each message. The key has 16, 24 or 32 bytes. */
export class AesGcm implements Cipher {
  readonly #algorithm: "aes-128-gcm" | "aes-192-gcm" | "aes-256-gcm";

  constructor(private readonly key: Uint8Array) {
    if (![16, 24, 32].includes(key.length))
      throw new RangeError(`An AES key has 16, 24 or 32 bytes, not ${key.length}`);
    this.#algorithm = `aes-${(key.length * 8) as 128 | 192 | 256}-gcm`;
  }

  seal(plain: Uint8Array, associated: Uint8Array): Uint8Array {
    const sealed = new Uint8Array(nonceBytes + plain.length + tagBytes);
    const nonce = randomFillSync(sealed.subarray(0, nonceBytes));
    const cipher = createCipheriv(this.#algorithm, this.key, nonce).setAAD(associated);
    sealed.set(cipher.update(plain), nonceBytes);
    cipher.final();
    sealed.set(cipher.getAuthTag(), nonceBytes + plain.length);
    return sealed;
  }

  open(sealed: Uint8Array, associated: Uint8Array): Uint8Array | undefined {
    if (sealed.length < nonceBytes + tagBytes) return undefined;
    const nonce = sealed.subarray(0, nonceBytes);
    const decipher = createDecipheriv(this.#algorithm, this.key, nonce).setAAD(associated);
    decipher.setAuthTag(sealed.subarray(-tagBytes));
    try {
      const plain = decipher.update(sealed.subarray(nonceBytes, -tagBytes));
      decipher.final();
      return new Uint8Array(plain);
    } catch {
      return undefined;
    }
  }
}
