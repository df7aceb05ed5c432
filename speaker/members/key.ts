import { createHash } from "node:crypto";

/**
 * The ring's AES-256 key as MetalLB derives it. MetalLB calls `Sum(secret)` of Go's hash, which appends the digest of
 * no input to the secret, and keeps 32 bytes. So the key is the secret's text followed by SHA-256(""), not a hash of
 * the secret. Only the first 32 bytes of a long secret count. Any other key would not work with MetalLB's speakers.
 */
export function gossipKey(secret: Uint8Array): Uint8Array {
  const digestOfNothing = createHash("sha256").digest();
  return new Uint8Array(Buffer.concat([secret, digestOfNothing]).subarray(0, 32));
}
