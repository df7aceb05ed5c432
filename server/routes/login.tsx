/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { clientOf, nameBrowser } from "../access/client.ts";
import { forgetSession, hasSessionCookie, type Logins } from "../access/logins.ts";
import type { TokenCheck, TokenResult } from "../access/token_check.ts";
import { type Installation, LoginPage, ProxyLogoutPage } from "../views/login.tsx";
import { innerPath } from "../views/paths.ts";
import { t } from "../views/reader.ts";
import type { ConsoleEnv, PageContext } from "./context.ts";
import { keepPage } from "./overload.ts";
import { show } from "./show.tsx";

/** Login by form or by the sandbox's link, and logout. */
export function loginRoutes(
  logins: Logins,
  tokens: TokenCheck,
  { installation, logoutUrl }: { installation: Installation; logoutUrl?: string },
): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/login", async (c) => {
    const next = innerPath(c.req.query("next") ?? "/");
    const token = c.req.query("token");
    // The redirect removes the token from the address bar.
    if (token !== undefined) return await logIn(c, token, next, "link");
    if (c.var.session) return c.redirect(next, 303);
    nameBrowser(c);
    if (c.req.query("logout") === "pending")
      return await showLogin(c, next, { status: 200, error: t("logout.pending") });
    const proxied = await logins.checkProxied(c);
    if (proxied?.ok !== false)
      return await showLogin(
        c,
        next,
        hasSessionCookie(c) ? { status: 200, error: t("login.expired") } : undefined,
      );
    const failed = failure(c, proxied);
    const error = proxied.why === "refused" ? t("login.proxyRefused") : failed.error;
    // Not 401, which makes some proxies start their own login again.
    return await showLogin(c, next, {
      status: failed.status === 401 ? 403 : failed.status,
      error,
      logoutUrl,
    });
  });
  app.post("/login", async (c) => {
    const form = await c.req.parseBody();
    const token = typeof form.token === "string" ? form.token.trim() : "";
    const next = innerPath(typeof form.next === "string" ? form.next : "/");
    if (token === "") return await showLogin(c, next, { status: 422, error: t("login.required") });
    return await logIn(c, token, next, "form");
  });
  app.post("/logout", async (c) => {
    if (c.var.session?.isProxied) {
      // Only the proxy can end its login. A redirect would not do: the policy lets forms lead to this site only.
      if (logoutUrl !== undefined) c.header("Refresh", `0; url=${logoutUrl}`);
      return await show(c, <ProxyLogoutPage logoutUrl={logoutUrl} />, { title: t("logout") });
    }
    const isStored = await logins.end(c.var.session);
    forgetSession(c);
    return c.redirect(isStored ? "/login" : "/login?logout=pending", 303);
  });
  app.get("/logout", (c) => c.redirect("/", 303));

  async function logIn(c: PageContext, token: string, next: string, by: "link" | "form"): Promise<Response> {
    const result = await tokens.checkOnce(token, clientOf(c), c.var.port.now());
    if (!result.ok && result.why === "refused" && by === "link") {
      // The link was opened again in a browser that is already logged in: no error needed.
      if (c.var.session) return c.redirect(next, 303);
      return await showLogin(c, next, { status: 401, error: t("login.linkUsed") });
    }
    if (!result.ok) return await showLogin(c, next, failure(c, result));
    c.header("Cache-Control", "no-store");
    // A long token takes several answers. After 307 the browser sends the form again, to any replica.
    const part = Number(c.req.query("part") ?? 0);
    if (by === "form" && (await logins.sendTokenPart(c, token, part))) {
      return c.redirect(`/login?part=${part + 1}`, 307);
    }
    void logins.end(c.var.session);
    await logins.start(c, token, result.identity);
    return c.redirect(next, 303);
  }

  function showLogin(c: PageContext, next: string, failed?: Failure) {
    // The banner about an expired login sends this form too.
    if (failed && c.req.method === "POST") keepPage(c, failed.error);
    return show(c, <LoginPage installation={installation} next={next} {...failed} />, {
      title: t("login.title"),
      status: failed?.status ?? 200,
    });
  }

  return app;
}

interface Failure {
  status: 200 | 401 | 403 | 422 | 429 | 503;
  error: string;
  logoutUrl?: string;
}

function failure(c: PageContext, result: Exclude<TokenResult, { ok: true }>): Failure {
  if (result.why === "away") return { status: 503, error: t("login.away") };
  if (result.why === "refused") return { status: 401, error: t("login.refused") };
  if (result.why === "forbidden") {
    return { status: 403, error: t("login.forbidden", { username: result.username }) };
  }
  const seconds = Math.ceil(result.retryAfterMs / 1_000);
  c.header("Retry-After", String(seconds));
  return { status: 429, error: t("login.limited", { seconds }) };
}
