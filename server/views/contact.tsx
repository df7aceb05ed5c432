/** @jsxImportSource hono/jsx */

import { Mark } from "./parts/inline.tsx";
import { t } from "./reader.ts";

/** The banners that `public/live.js` shows when the page can no longer be refreshed. Only a proxy can renew a login that it has made. */
export function ContactBanners({ isProxied }: { isProxied: boolean }) {
  const [before, after] = t("stale.since", { time: "\0" }).split("\0");
  return (
    <>
      <div
        id="stale"
        class="banner contact"
        role="status"
        data-live={t("stream.live")}
        data-waiting={t("stream.waiting")}
      >
        <Mark tone="critical" word={[before, <time />, after]} />
        <span>{t("stale.meaning")}</span>
      </div>
      <div id="expired" class="banner contact" role="status">
        <Mark tone="critical" word={t("login.expired")} />
        <span>{t("expired.meaning")}</span>
        {isProxied ? null : (
          <form class="actions" method="post" action="/login">
            <input
              name="token"
              type="password"
              required
              autocomplete="off"
              aria-label={t("expired.token")}
              placeholder={t("expired.token")}
            />
            <button type="submit">{t("expired.logIn")}</button>
          </form>
        )}
        <a href="/login" target="_blank" rel="noopener">
          {t("expired.newTab")}
        </a>
      </div>
    </>
  );
}
