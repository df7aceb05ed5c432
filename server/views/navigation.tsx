/** @jsxImportSource hono/jsx */

import { t } from "./reader.ts";

/** The items of the navigation, each with its tabs. An item leads to its first tab. */
const items = {
  overview: ["overview"],
  services: ["services"],
  pools: ["pools"],
  network: ["speakers", "layer2", "bgp"],
  past: ["incidents", "history"],
  config: ["configuration", "setup", "diagnostics", "shadow"],
} as const;
type Item = keyof typeof items;
export type ConsoleSection = (typeof items)[Item][number];

const allItems = Object.keys(items) as Item[];
const tenantItems: readonly Item[] = ["services", "past"];

export function sectionPath(section: ConsoleSection): string {
  return section === "overview" ? "/" : `/${section}`;
}

function itemOf(section: ConsoleSection | undefined): Item | undefined {
  return allItems.find((item) => items[item].some((tab) => tab === section));
}

interface NavigationProps {
  section: ConsoleSection | undefined;
  isTenant: boolean;
}

export function Navigation({ section, isTenant }: NavigationProps) {
  return (
    <nav class="sections" aria-label={t("nav.label")}>
      {(isTenant ? tenantItems : allItems).map((item) => (
        <a href={sectionPath(items[item][0])} aria-current={item === itemOf(section) ? "page" : undefined}>
          {t(`nav.${item}`)}
        </a>
      ))}
    </nav>
  );
}

/** The tabs of the current item, if it has several. */
export function Tabs({ section, isTenant, hasShadow }: NavigationProps & { hasShadow: boolean }) {
  const item = itemOf(section);
  if (!item || items[item].length === 1 || (isTenant && !tenantItems.includes(item))) return null;
  return (
    <nav class="tabs" aria-label={t(`nav.${item}`)}>
      {items[item]
        .filter((tab) => tab !== "shadow" || hasShadow)
        .map((tab) => (
          <a href={sectionPath(tab)} aria-current={tab === section ? "page" : undefined}>
            {t(`nav.${tab}`)}
          </a>
        ))}
    </nav>
  );
}
