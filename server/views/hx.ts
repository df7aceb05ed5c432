/** htmx attributes as objects to spread, so that regions, links and forms are defined in one place. */

import type { Topic } from "#core/report/shapes/mod.ts";

type Attributes = Record<string, string>;

/** Large regions refresh less often, because the browser has to lay them out again. */
export const largeRegionThrottleMs = 2_000;
const throttleMs = 250;

/**
 * A part of a page that refreshes from the page's own URL when one of its topics is poked. `public/app.js` sends a
 * queued refresh to the region's current URL, because a search may have changed it meanwhile.
 */
export function region(id: string, url: string, topics: readonly Topic[], everyMs = throttleMs): Attributes {
  const triggers = [...topics, "tick"].map((topic) => `${topic} from:#live throttle:${everyMs}ms`);
  return {
    id,
    "data-region": "",
    "hx-get": url,
    "hx-trigger": triggers.join(", "),
    "hx-swap": "outerMorph",
    "hx-sync": "queue last",
    // The old content stays while the server has errors.
    "hx-status:5xx": "swap:none",
  };
}

/** A link that changes only its region: sorting, filters, paging. Without script it is a plain link. */
export function regionLink(url: string, regionId: string): Attributes {
  return { href: url, ...swapRegion(url, regionId), "hx-push-url": "true" };
}

/** A search form in a region: searches while one types; without script it is submitted. */
export function regionForm(path: string, regionId: string): Attributes {
  return {
    action: path,
    method: "get",
    role: "search",
    ...swapRegion(path, regionId),
    "hx-trigger": "input changed delay:150ms, submit",
    "hx-replace-url": "true",
  };
}

export function swapRegion(url: string, regionId: string): Attributes {
  return {
    "hx-get": url,
    "hx-target": `#${regionId}`,
    "hx-swap": "outerMorph",
    // A newer request for the region replaces a refresh that is under way.
    "hx-sync": "closest [data-region]:replace",
  };
}

/** A form that htmx sends, so that a failure keeps the input. `public/forms.js` handles the answer. */
export function postTo(path: string): Attributes {
  return { method: "post", action: path, "hx-boost": "swap:outerHTML push:false" };
}
