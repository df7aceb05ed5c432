import { hkdfSync } from "node:crypto";

/** Binds the key to this purpose, because memberlist encrypts with the same secret (RFC 5869 §3.2). */
const purpose = "metallb-ts ring of watchers v2";

/**
 * The key of the heartbeats: 32 bytes by HKDF-SHA-256 (RFC 5869) from the secret that all speakers share. Without a
 * secret every speaker uses the same public key, and any host on the network can forge heartbeats.
 */
export function heartbeatKey(secret: Uint8Array | undefined): Uint8Array {
  const text = new TextDecoder().decode(secret).trim();
  return new Uint8Array(hkdfSync("sha256", text, "", purpose, 32));
}
