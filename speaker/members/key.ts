import { createHash } from "node:crypto";
import { type Cipher, Keyring } from "#core/membership/memberlist/mod.ts";
import { AesGcm } from "./aes_gcm.ts";

/**
 * The AES-256 key of MetalLB before 0.16.2. That calls `Sum(secret)` of Go's hash, which appends the digest of no input to the
 * secret, and keeps 32 bytes. So the key is the secret's text followed by SHA-256(""), not a hash of the secret. Only the first
 * 32 bytes of a long secret count.
 */
export function gossipKey(secret: Uint8Array): Uint8Array {
  const digestOfNothing = createHash("sha256").digest();
  return new Uint8Array(Buffer.concat([secret, digestOfNothing]).subarray(0, 32));
}

/** For every version of MetalLB: from 0.16.2 on, the key is the secret's SHA-256. */
export function gossipCipher(secret: Uint8Array): Cipher {
  return new Keyring(new AesGcm(gossipKey(secret)), new AesGcm(createHash("sha256").update(secret).digest()));
}
