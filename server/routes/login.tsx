/** @jsxImportSource hono/jsx */
import { type Context, Hono } from "hono";
import { forgetSession, type Logins } from "../access/logins.ts";
import type { TokenCheck, TokenResult } from "../access/token_check.ts";
import { remoteAddress } from "../serve.ts";
import { type Installation, LoginPage } from "../views/login.tsx";
import { innerPath } from "../views/paths.ts";
import type { ConsoleEnv } from "./context.ts";
import { show } from "./show.tsx";

/** Login by form or by the sandbox's link, and logout. */
export function loginRoutes(
  logins: Logins,
  tokens: TokenCheck,
  installation: Installation,
): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/login", async (c) => {
    const next = innerPath(c.req.query("next") ?? "/");
    const token = c.req.query("token");
    // The redirect removes the token from the address bar.
    if (token !== undefined) return await logIn(c, token, next, "link");
    if (c.var.session) return c.redirect(next, 303);
    return await showLogin(c, next);
  });
  app.post("/login", async (c) => {
    const form = await c.req.parseBody();
    const token = typeof form.token === "string" ? form.token.trim() : "";
    const next = innerPath(typeof form.next === "string" ? form.next : "/");
    if (token === "")
      return await showLogin(c, next, { status: 422, error: c.var.words.t("login.required") });
    return await logIn(c, token, next, "form");
  });
  app.post("/logout", (c) => {
    logins.end(c.var.session);
    forgetSession(c);
    return c.redirect("/login", 303);
  });
  app.get("/logout", (c) => c.redirect("/", 303));

  async function logIn(
    c: Context<ConsoleEnv>,
    token: string,
    next: string,
    by: "link" | "form",
  ): Promise<Response> {
    const result = await tokens.checkOnce(token, remoteAddress(c), c.var.port.now());
    if (!result.ok && result.why === "refused" && by === "link") {
      // The link was opened again in a browser that is already logged in: no error needed.
      if (c.var.session) return c.redirect(next, 303);
      return await showLogin(c, next, { status: 401, error: c.var.words.t("login.linkUsed") });
    }
    if (!result.ok) return await showLogin(c, next, failure(c, result));
    logins.end(c.var.session);
    await logins.start(c, token, result.identity);
    c.header("Cache-Control", "no-store");
    return c.redirect(next, 303);
  }

  function showLogin(c: Context<ConsoleEnv>, next: string, failed?: Failure) {
    const { words } = c.var;
    return show(c, {
      title: words.t("login.title"),
      status: failed?.status ?? 200,
      page: () => <LoginPage words={words} installation={installation} next={next} error={failed?.error} />,
    });
  }

  return app;
}

interface Failure {
  status: 401 | 403 | 422 | 429 | 503;
  error: string;
}

function failure(c: Context<ConsoleEnv>, result: Exclude<TokenResult, { ok: true }>): Failure {
  const { words } = c.var;
  if (result.why === "away") return { status: 503, error: words.t("login.away") };
  if (result.why === "refused") return { status: 401, error: words.t("login.refused") };
  if (result.why === "forbidden") {
    return { status: 403, error: words.t("login.forbidden", { username: result.username }) };
  }
  const seconds = Math.ceil(result.retryAfterMs / 1_000);
  c.header("Retry-After", String(seconds));
  return { status: 429, error: words.t("login.limited", { seconds }) };
}
