/** @jsxImportSource hono/jsx */

import type { Contact } from "#core/report/mod.ts";
import { utcText } from "../i18n/mod.ts";
import { topics } from "../topics.ts";
import { region } from "./hx.ts";
import { Mark } from "./parts/mark.tsx";
import { Age } from "./parts/time.tsx";
import { t } from "./reader.ts";

export interface CachedBannerProps {
  contact: Pick<Contact, "cachedSince">;
}

/** Shown on every page while the API server is away, because the data is old. Otherwise an empty placeholder. */
export function CachedBanner({ contact }: CachedBannerProps) {
  const { cachedSince } = contact;
  const place = region("cached", "/cached", topics, 1_000);
  if (cachedSince === undefined) return <div {...place} />;
  const since = utcText(cachedSince);
  return (
    <div {...place} class="banner" role="status">
      <Mark tone="critical" word={t("cached.since", { since })} />
      <span class="number">
        <Age at={cachedSince} />
      </span>
      <span>{t("cached.meaning")}</span>
    </div>
  );
}
