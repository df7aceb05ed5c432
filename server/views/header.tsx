/** @jsxImportSource hono/jsx */

import { foreignText } from "../i18n/foreign_text.ts";
import { languages } from "../i18n/mod.ts";
import { Finder } from "./finder.tsx";
import type { LayoutProps } from "./layout.tsx";
import { Navigation } from "./navigation.tsx";
import { t, words } from "./reader.ts";
import { Strip } from "./strip.tsx";

export function Header(props: LayoutProps) {
  const { theme, session, overview, section } = props;
  const { username: user, namespaces } = session?.identity ?? {};
  return (
    <header>
      <a class="brand" href="/">
        <Logo />
        metallb
      </a>
      {user === undefined ? null : (
        <>
          <Navigation section={section} isTenant={namespaces !== undefined} />
          <Finder />
          {overview && <Strip overview={overview} />}
        </>
      )}
      {user === undefined ? (
        <div class="preferences">
          <LanguageSwitch />
          <ThemeSwitch theme={theme} />
        </div>
      ) : (
        <details class="menu">
          <summary aria-label={t("menu.label")} title={t("menu.label")}>
            <MenuIcon />
          </summary>
          <div class="preferences">
            <bdi class="muted">{foreignText(user)}</bdi>
            <a href="/manual">{t("menu.manual")}</a>
            <LanguageSwitch />
            <ThemeSwitch theme={theme} />
            <form method="post" action="/logout">
              <button type="submit">{t("logout")}</button>
            </form>
          </div>
        </details>
      )}
    </header>
  );
}

/** One address and three nodes. */
function Logo() {
  return (
    <svg
      class="logo"
      viewBox="0 0 20 20"
      width="20"
      height="20"
      aria-hidden="true"
      fill="none"
      stroke="currentColor"
    >
      <path d="M10 2v5M10 7 3.5 14.5M10 7v7M10 7l6.5 7.5" stroke-width="1.6" stroke-linecap="round" />
      <circle cx="3.5" cy="16.5" r="1.9" stroke-width="1.4" />
      <circle cx="10" cy="16.5" r="2.6" fill="currentColor" stroke="none" />
      <circle cx="16.5" cy="16.5" r="1.9" stroke-width="1.4" />
    </svg>
  );
}

/** `public/forms.js` sends both switches, and changes the page in place. */
function LanguageSwitch() {
  return (
    <form method="post" action="/preferences">
      <fieldset class="switch">
        <legend class="visually-hidden">{t("language.label")}</legend>
        {languages.map(({ code, ownName }) => (
          <button
            type="submit"
            name="language"
            value={code}
            lang={code}
            aria-pressed={code === words.language ? "true" : "false"}
          >
            {ownName}
          </button>
        ))}
      </fieldset>
    </form>
  );
}

function ThemeSwitch({ theme }: { theme: Theme }) {
  return (
    <form method="post" action="/preferences">
      <fieldset class="switch">
        <legend class="visually-hidden">{t("theme.label")}</legend>
        {themes.map((one) => (
          <button
            type="submit"
            name="theme"
            value={one}
            title={t(`theme.${one}`)}
            aria-label={t(`theme.${one}`)}
            aria-pressed={one === theme ? "true" : "false"}
          >
            <ThemeIcon theme={one} />
          </button>
        ))}
      </fieldset>
    </form>
  );
}

const themeIcons: Record<Theme, string> = {
  system: "M8 2.5a5.5 5.5 0 0 0 0 11z",
  light: "M8 5.2a2.8 2.8 0 1 0 0 5.6 2.8 2.8 0 0 0 0-5.6z",
  dark: "M8 2.5a5.5 5.5 0 1 0 5.5 5.5A4.4 4.4 0 0 1 8 2.5z",
};

function ThemeIcon({ theme }: { theme: Theme }) {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      {theme === "system" ? (
        <circle cx="8" cy="8" r="5.5" fill="none" stroke="currentColor" stroke-width="1.2" />
      ) : null}
      {theme === "light" ? (
        <path
          d="M8 1.2v1.6M8 13.2v1.6M1.2 8h1.6M13.2 8h1.6M3.2 3.2l1.1 1.1M11.7 11.7l1.1 1.1M3.2 12.8l1.1-1.1M11.7 4.3l1.1-1.1"
          fill="none"
          stroke="currentColor"
          stroke-width="1.2"
          stroke-linecap="round"
        />
      ) : null}
      <path d={themeIcons[theme]} fill="currentColor" />
    </svg>
  );
}

function MenuIcon() {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" fill="currentColor">
      <circle cx="8" cy="5" r="2.6" />
      <path d="M2.8 14a5.2 5.2 0 0 1 10.4 0z" />
    </svg>
  );
}

export type Theme = "system" | "light" | "dark";

export const themes = ["system", "light", "dark"] as const satisfies readonly Theme[];

export function isTheme(text: unknown): text is Theme {
  return themes.some((theme) => theme === text);
}
