/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Overview } from "#core/report/mod.ts";
import { asset } from "../assets.ts";
import { foreignText } from "../i18n/foreign_text.ts";
import type { ConsoleEnv } from "../routes/context.ts";
import { ContactBanners } from "./contact.tsx";
import { Header } from "./header.tsx";
import { type ConsoleSection, Tabs } from "./navigation.tsx";
import { Heading } from "./parts/blocks.tsx";
import { Mark } from "./parts/inline.tsx";
import { now, t, words } from "./reader.ts";
import { Banners } from "./strip.tsx";

/** How a write can end, each with its tone. */
export const outcomes = {
  create: "good",
  replace: "good",
  delete: "good",
  probe: "info",
  already: "info",
  ineffective: "warning",
  gone: "info",
} as const;
export type WriteOutcome = keyof typeof outcomes;

export interface Frame {
  title: string;
  section?: ConsoleSection;
  /** Path of the same data in the JSON API, linked in the footer. */
  apiPath?: string;
  /** A reload would lose what the user has entered. */
  hasInput?: boolean;
}

export interface LayoutProps extends Frame, Pick<ConsoleEnv["Variables"], "theme" | "features" | "session"> {
  overview?: Overview;
  isSafeMode: boolean;
  /** The write that redirected here. */
  done?: WriteOutcome;
  children?: Child;
}

/** A refresh keeps what htmx marks, and the details that the user has opened. */
const htmxConfig = JSON.stringify({
  morphIgnore: ["data-htmx-powered", "data-typed", "open"],
  // A refresh must not change a form in which the user has typed, or that is being sent.
  morphSkip: "[hx-morph-skip], [data-region] form:is([data-typed], [aria-busy])",
  // Back to an earlier sort order or filter loads that URL.
  history: "reload",
  // Pages take milliseconds, so a controller that has not answered by then will not.
  defaultTimeout: 10_000,
});

/** The whole document. Without script the page reloads itself periodically. */
export function Layout(props: LayoutProps) {
  const { theme, title, session, features, overview } = props;
  return (
    <html lang={words.language} data-theme={theme}>
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content={theme === "system" ? "light dark" : theme} />
        <meta name="htmx-config" content={htmxConfig} />
        <title>{`${title} · metallb`}</title>
        <link rel="icon" href={asset("icon.svg")} type="image/svg+xml" />
        <link rel="stylesheet" href={asset("console.css")} />
        <script src={asset("console.js")} defer />
        {session === undefined || props.hasInput ? null : (
          <noscript>
            <meta http-equiv="refresh" content="30" />
          </noscript>
        )}
      </head>
      <body lang={words.language} data-now={String(now())}>
        {session === undefined ? null : <div id="live" data-worker={asset("worker.js")} hidden />}
        <a class="skip" href="#main">
          {t("skip")}
        </a>
        <Header {...props} />
        {session && (
          <Tabs
            section={props.section}
            isTenant={session.identity.namespaces !== undefined}
            hasShadow={features.shadow !== undefined}
          />
        )}
        {overview && <Banners contact={overview} isSafeMode={props.isSafeMode} />}
        {session && <ContactBanners isProxied={session.isProxied === true} />}
        <p
          id="notice"
          role="alert"
          hidden
          data-away={t("notice.away")}
          data-unanswered={t("notice.unanswered")}
          data-slow={t("notice.slow")}
        />
        <main id="main">
          {props.done === undefined ? null : (
            <p class="done" role="status">
              <Mark tone={outcomes[props.done]} word={t(`done.${props.done}`)} />
            </p>
          )}
          {props.children}
        </main>
        <footer>
          <span>{`metallb-ts ${features.version}`}</span>
          {props.apiPath === undefined || session === undefined ? null : (
            <>
              <DataLinks apiPath={props.apiPath} />
              <a href="/api/v1/openapi.json">{t("footer.api")}</a>
            </>
          )}
        </footer>
        <p id="announcement" class="visually-hidden" aria-live="polite" />
      </body>
    </html>
  );
}

const lists = /^(\/api\/v1\/(?:services|pools|layer2|bgp|routes|speakers|history|incidents))(\?.*)?$/;

/**
 * The page's data as JSON. Every list can also be downloaded as a file with all its results, not one page. A region's answer
 * brings new links, because its filter may have changed.
 */
export function DataLinks({ apiPath, isBesideRegion }: { apiPath: string; isBesideRegion?: boolean }) {
  const [, list, query = ""] = lists.exec(apiPath) ?? [];
  return (
    <div id="data-links" hx-swap-oob={isBesideRegion ? "outerMorph" : undefined}>
      <a href={apiPath}>{t("footer.json", { path: apiPath })}</a>
      {list === undefined ? null : (
        <span>
          {t("footer.download")} <a href={`${list}.csv${query}`}>CSV</a>{" "}
          <a href={`${list}.json${query}`}>JSON</a>
        </span>
      )}
    </div>
  );
}

/** Shown instead of a page that does not exist, has invalid parameters or is unavailable. */
export function MessagePage({ title, sentence }: { title: string; sentence: string }) {
  return (
    <div class="message">
      <Heading title={title} />
      <p>{foreignText(sentence)}</p>
      <p>
        <a href="/">{t("message.home")}</a>
      </p>
    </div>
  );
}
