/**
 * Returns the SHA-256 digest. This is the only function of the platform that core calls, and it is pure. A speaker hashes each new
 * nftables rule before the JIT compiler runs, and the interpreter would be 200 times slower.
 */
export function sha256(message: Uint8Array): Uint8Array {
  const digest = new Uint8Array(32);
  Bun.SHA256.hash(message, digest);
  return digest;
}
