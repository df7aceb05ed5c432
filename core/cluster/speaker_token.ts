/*
 * The token that the controller shows to the speakers. It crosses the network in plain HTTP and reaches every node, so it must be
 * useless at the API server. It is a ServiceAccount token whose only audience is that of the speakers.
 */

/** The audience of the projected volume in the controller's Pod. */
export const speakerAudience = "metallb-speakers";

/** Whether the token claims the speakers' audience and no other. Only the API server can tell whether the token is valid. */
export function isSpeakerToken(token: string): boolean {
  const audiences = [unverifiedClaims(token).aud].flat();
  return audiences.length === 1 && audiences[0] === speakerAudience;
}

/** The claims of a JWT (RFC 7519 §4.1), without a check of its signature. Any other token has none. */
export function unverifiedClaims(token: string): { aud?: unknown; exp?: unknown } {
  try {
    const payload = Uint8Array.fromBase64(token.split(".")[1] ?? "", { alphabet: "base64url" });
    return JSON.parse(new TextDecoder().decode(payload)) ?? {};
  } catch {
    return {};
  }
}
