/** Turns a page of the manual into HTML for the console. */

import { dirname, join } from "node:path";
import { manualFiles, manualPath, readManualFile } from "./files.ts";

export interface ManualPage {
  title: string;
  html: string;
  /** The title of the section at each anchor. */
  sections: ReadonlyMap<string, string>;
}

export function manualPage(file: string): ManualPage | undefined {
  const markdown = file.endsWith(".md") ? readManualFile(file) : undefined;
  if (!markdown) return undefined;
  const { html, sections } = withAnchors(Bun.markdown.html(markdown));
  const [title = file] = sections.values();
  return { title, html: withConsoleLinks(html, file), sections };
}

/** Gives each heading the id that GitHub gives it. Bun's own ids leave out Korean letters and underscores. */
export function withAnchors(plainHtml: string): Omit<ManualPage, "title"> {
  const sections = new Map<string, string>();
  const html = plainHtml.replace(/<(h[1-6])>(.*?)<\/\1>/gs, (_, tag: string, content: string) => {
    const title = textOf(content);
    const slug = title
      .toLowerCase()
      .replace(/[^\p{L}\p{M}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-");
    let anchor = slug;
    for (let repeat = 1; sections.has(anchor); repeat++) anchor = `${slug}-${repeat}`;
    sections.set(anchor, title);
    return `<${tag} id="${anchor}">${content}</${tag}>`;
  });
  return { html, sections };
}

const entities: Readonly<Record<string, string>> = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"' };

function textOf(html: string): string {
  return html.replace(/<[^>]*>|&\w+;/g, (found) => entities[found] ?? "");
}

/** A link that leaves the manual becomes plain text, because the console has no other file, and may have no internet. */
function withConsoleLinks(html: string, file: string): string {
  const pathOf = (target: string | null): string | undefined => {
    const [relative, anchor] = (target ?? "").split("#");
    const linked = relative ? join(dirname(file), relative) : file;
    return manualFiles().has(linked) ? manualPath(linked, anchor) : undefined;
  };
  return new HTMLRewriter()
    .on("a[href], img", {
      element(element) {
        const name = element.tagName === "a" ? "href" : "src";
        const path = pathOf(element.getAttribute(name));
        if (path === undefined) element.removeAndKeepContent();
        else element.setAttribute(name, path);
      },
    })
    .on("pre, table", {
      // What scrolls sideways must be reachable with the keyboard.
      element: (element) => void element.setAttribute("tabindex", "0"),
    })
    .transform(html);
}
