/** Where a user may go who may list Services in some namespaces only. */

const pages =
  /^\/((services|incidents|manual)(\/.*)?|history|playground|strip|cached|events|preview|apply|search|problems)?$/;
const api = /^\/api\/v1\/((services|history|incidents|outages|availability|forecast)([./]|$)|openapi\.json$)/;

/** The other paths show the whole cluster. */
export function isTenantPath(path: string): boolean {
  return pages.test(path) || api.test(path);
}

const unlinker = new HTMLRewriter().on('a[href^="/"]', {
  element(link) {
    const [path = ""] = link.getAttribute("href")?.split(/[?#]/) ?? [];
    if (isTenantPath(path)) return;
    if (link.getAttribute("class")?.includes("button")) link.remove();
    else link.removeAttribute("href");
  },
});

/** Links to the other paths become plain text, so that no view has to know who reads it. */
export function withTenantLinks(html: string): string {
  return unlinker.transform(html);
}
