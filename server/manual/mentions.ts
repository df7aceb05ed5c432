/** Our texts name a section of the manual by its path, such as `docs/forecast.md#add-a-second-pod`, which suits a terminal. */

import { manualPath } from "./files.ts";
import { manualPage } from "./page.ts";

export interface ManualLink {
  href: string;
  title: string;
}

/** A path after a quote or a slash is part of a user's value or of a URL. The group lets `split` keep the paths. */
export const mentionPattern: RegExp = /(?<=^|[ (])(docs\/[\w./]+\.md(?:#[\p{L}\p{N}_.-]*[\p{L}\p{N}])?)/u;

/** The titles in each page that a text has named, by anchor. The page's own title has the empty anchor. */
const titles = new Map<string, ReadonlyMap<string, string>>();

/** Undefined if the manual has no such page or section. */
export function linkOfMention(mention: string): ManualLink | undefined {
  const [file = "", anchor = ""] = mention.slice("docs/".length).split("#");
  const page = titles.has(file) ? undefined : manualPage(file);
  if (page) titles.set(file, new Map([...page.sections, ["", page.title]]));
  const title = titles.get(file)?.get(anchor);
  return title === undefined ? undefined : { href: manualPath(file, anchor), title };
}
