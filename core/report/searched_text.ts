import { formatAddress, parseAddress } from "#core/net/mod.ts";

/** What a search compares with: the typed text in lower case, or the address in a URL or before a port, in its usual form. */
export function searchedText(typed: string): string {
  const text = typed.trim().toLowerCase();
  const hasMore = text.includes("://") || /^(\[.+\]|[\d.]+):\d+/.test(text);
  const host = hasMore ? URL.parse(text.includes("://") ? text : `tcp://${text}`)?.hostname : undefined;
  const address = parseAddress((host ?? text).replace(/^\[(.*)\]$/, "$1"));
  return address ? formatAddress(address) : (host ?? text);
}
