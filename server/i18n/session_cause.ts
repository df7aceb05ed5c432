/** Finds the translatable cause for which a BGP session has failed. The speakers report that in English, with the protocol's own terms. */

/** The first match counts. */
const causes = [
  ["speakerSilent", /^the speaker on/],
  ["password", /password/i],
  ["ownAs", /received.*Bad Peer AS/],
  ["routerAs", /sent.*Bad Peer AS/],
  ["holdTimer", /Hold Timer Expired/],
  ["bfd", /BFD Down/],
  ["closedByRouter", /NOTIFICATION received|closed by the peer/],
  ["closedByNode", /NOTIFICATION sent/],
  ["refused", /refused/i],
  ["noRoute", /unreachable|no route/i],
  ["noAnswer", /no answer|timed out/i],
] as const;

/** Returns the key of the message for an error's text. */
export function sessionCauseKey(text: string): `bgp.cause.${(typeof causes)[number][0] | "other"}` {
  // The text may end with the error before the last one, which is less exact unless it is about an AS number.
  const [latest = ""] = text.includes("Bad Peer AS") ? [text] : text.split("; before that");
  const [cause = "other"] = causes.find(([, pattern]) => pattern.test(latest)) ?? [];
  return `bgp.cause.${cause}`;
}
