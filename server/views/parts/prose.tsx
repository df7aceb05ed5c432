/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import { withCapital } from "../../i18n/capital.ts";
import { linkOfMention, mentionPattern } from "../../manual/mentions.ts";

/** One of our own sentences. It begins with a capital unless it begins with a name, and each path of the manual is a link. */
export function Prose({ text }: { text: string }) {
  const parts = withCapital(text).split(mentionPattern);
  return <>{parts.map((part, index) => (index % 2 === 0 ? part : linked(part)))}</>;
}

function linked(mention: string): Child {
  const link = linkOfMention(mention);
  if (!link) return mention;
  // Without htmx, the browser scrolls to the section by itself.
  return <a href={link.href}>{link.title}</a>;
}
