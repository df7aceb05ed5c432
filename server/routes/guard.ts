import type { Context, MiddlewareHandler } from "hono";
import { deleteCookie, getCookie, setCookie } from "hono/cookie";
import { forgetSession, type Logins } from "../access/logins.ts";
import type { Session } from "../access/sessions.ts";
import { isTenantPath } from "../access/tenant_paths.ts";
import { chooseLanguage, isLanguage, words } from "../i18n/mod.ts";
import type { ConsolePort, Identity } from "../ports.ts";
import { isTheme } from "../views/header.tsx";
import { type ConsoleEnv, type Features, tokenOf } from "./context.ts";
import { previousPage } from "./previous_page.ts";
import { isFragment, showMessage } from "./show.tsx";

export const cookies = { language: "metallb_language", theme: "metallb_theme", logout: "metallb_logout" };

/** Sets the language and theme of the request, and its session if it has one. */
export function identifyRequest(
  portOf: (identity: Identity | undefined) => ConsolePort,
  logins: Logins,
  features: Features,
): MiddlewareHandler<ConsoleEnv> {
  return async (c, next) => {
    const theme = getCookie(c, cookies.theme);
    const language = chooseLanguage(getCookie(c, cookies.language), c.req.header("Accept-Language"));
    c.set("features", features);
    c.set("words", words(language));
    c.set("theme", isTheme(theme) ? theme : "system");
    // For the error page, in case the next line fails.
    c.set("port", portOf(undefined));
    // The API checks bearer tokens itself, and more often.
    const isApi = c.req.path.startsWith("/api/");
    const session = (await ownSession(c, logins)) ?? (isApi ? undefined : await logins.proxiedSessionOf(c));
    c.set("session", session);
    c.set("port", portOf(session?.identity));
    await next();
  };
}

/** The browser sets a cookie when the user logs out, so that the logout takes effect even if its own request has reached no controller. */
async function ownSession(c: Context, logins: Logins): Promise<Session | undefined> {
  const session = await logins.sessionOf(c);
  if (getCookie(c, cookies.logout) === undefined) return session;
  deleteCookie(c, cookies.logout, { path: "/" });
  if (c.req.path === "/logout") return session;
  void logins.end(session);
  // A login replaces the cookies itself.
  if (c.req.path !== "/login") forgetSession(c);
  return undefined;
}

/** These are no pages, so the login cannot lead back to them. */
const partPaths: ReadonlySet<string> = new Set(["/events", "/strip", "/cached"]);

/** Redirects users without a session to the login page, which leads back. */
export const requireSession: MiddlewareHandler<ConsoleEnv> = async (c, next) => {
  if (c.var.session) return await next();
  c.header("Cache-Control", "no-store");
  const { pathname, search } = new URL(c.req.url);
  // htmx would follow a redirect, and replace a form with the login page.
  const isOfScript = isFragment(c) || c.req.header("HX-Request") !== undefined;
  if (isOfScript || partPaths.has(pathname)) return c.text(c.var.words.t("login.title"), 401);
  return c.redirect(
    pathname === "/" ? "/login" : `/login?next=${encodeURIComponent(pathname + search)}`,
    303,
  );
};

/**
 * A session's token is checked only every few minutes. A form that needs the token checks it at once, so that an expired one is not
 * taken for a missing permission.
 */
export function requireValidToken(logins: Logins): MiddlewareHandler<ConsoleEnv> {
  return async (c, next) => {
    const asked = await c.var.features.actions.grants(tokenOf(c), "configuration");
    if (!asked.ok && asked.refusal.code === "unauthenticated") {
      void logins.end(c.var.session);
      c.set("session", undefined);
    }
    return await requireSession(c, next);
  };
}

/** Most pages show the whole cluster: users without that right get a message with what they can see. */
export const requireClusterWide: MiddlewareHandler<ConsoleEnv> = async (c, next) => {
  const namespaces = c.var.session?.identity.namespaces;
  if (namespaces && c.req.path === "/") return c.redirect("/services", 303);
  if (namespaces === undefined || isTenantPath(c.req.path)) return await next();
  const { t } = c.var.words;
  return await showMessage(c, 403, t("scope.title"), t("scope.only", { namespaces: namespaces.join(", ") }));
};

const yearSeconds = 365 * 24 * 3_600;

/** Language and theme are cookies, not part of a session, so they also apply before the login and after the logout. */
export async function savePreferences(c: Context): Promise<Response> {
  const { language, theme } = await c.req.parseBody();
  const options = { path: "/", maxAge: yearSeconds, httpOnly: true, sameSite: "Lax" } as const;
  if (isLanguage(language)) setCookie(c, cookies.language, language, options);
  if (isTheme(theme)) setCookie(c, cookies.theme, theme, options);
  return c.redirect(previousPage(c) ?? "/", 303);
}
