/** Says in the reader's language why a BGP session has failed. The speakers report that in English, with the protocol's own terms. */
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { Words } from "./i18n/mod.ts";

/** The first match counts. */
const causes = [
  ["speakerSilent", /^the speaker on/],
  ["password", /password/i],
  ["ownAs", /received.*Bad Peer AS/],
  ["holdTimer", /Hold Timer Expired/],
  ["bfd", /BFD Down/],
  ["closedByRouter", /NOTIFICATION received|closed by the peer/],
  ["closedByNode", /NOTIFICATION sent/],
  ["refused", /refused/i],
  ["noRoute", /unreachable|no route/i],
  ["noAnswer", /no answer|timed out/i],
] as const;

export function sessionCause({ text, why }: NonNullable<BgpSessionRow["lastError"]>, words: Words): string {
  if (why) return words.reason(why);
  // The text may end with the error before the last one.
  const [latest = ""] = text.split("; before that");
  const [cause = "other"] = causes.find(([, pattern]) => pattern.test(latest)) ?? [];
  return words.t(`bgp.cause.${cause}`);
}
