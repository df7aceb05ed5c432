/** @jsxImportSource hono/jsx */

import { shell } from "#core/shell/mod.ts";
import { Code, Heading } from "./parts/blocks.tsx";
import { t } from "./reader.ts";

interface LoginProps {
  installation: Installation;
  /** Path to open after the login. */
  next: string;
  /** Why the last attempt failed. */
  error?: string;
  /** Set if the token of a proxy was refused. A new login at the proxy brings a new one. */
  logoutUrl?: string;
}

/** Names that depend on how the product was installed. */
export interface Installation {
  namespace: string;
  /** The start of the ClusterRoles' names: `metallb`, or the full name of a Helm release. */
  name: string;
}

/** An account that already exists may be meant to have fewer rights, so only a new one gets the binding. */
function commands({ namespace, name }: Installation): string {
  return shell`kubectl -n ${namespace} create sa ${name}-console &&
kubectl create clusterrolebinding ${name}-console \\
  --clusterrole=${name}-console-admin \\
  --serviceaccount=${namespace}:${name}-console
kubectl -n ${namespace} create token ${name}-console`;
}

export function LoginPage({ installation, next, error, logoutUrl }: LoginProps) {
  return (
    <div class="login">
      <Heading title={t("login.title")} />
      <form method="post" action="/login">
        <input type="hidden" name="next" value={next} />
        <label for="token">{t("login.token")}</label>
        <input
          id="token"
          name="token"
          type="password"
          required
          autofocus
          autocomplete="off"
          aria-describedby={error === undefined ? "token-hint" : "token-error token-hint"}
          aria-invalid={error === undefined ? undefined : "true"}
        />
        {error === undefined ? null : (
          <p id="token-error" class="error" role="alert">
            {error}
          </p>
        )}
        <button type="submit" class="primary">
          {t("login.title")}
        </button>
      </form>
      {logoutUrl === undefined ? null : (
        <p>
          <a href={logoutUrl}>{t("logout.atProxy")}</a>
        </p>
      )}
      <div id="token-hint" class="hint">
        <p>{t("login.hint")}</p>
        <Code text={commands(installation)} />
        <p>{t("login.viewerHint", { role: `${installation.name}-console-viewer` })}</p>
        <p>{t("login.sandboxHint")}</p>
      </div>
    </div>
  );
}

export function ProxyLogoutPage({ logoutUrl }: { logoutUrl?: string }) {
  return (
    <div class="message">
      <Heading title={t("logout")} />
      <p>{t("logout.proxy")}</p>
      {logoutUrl === undefined ? null : (
        <p>
          <a href={logoutUrl}>{t("logout.atProxy")}</a>
        </p>
      )}
    </div>
  );
}
