/** A controller's console in Chromium, behind Debian's nginx and behind oauth2-proxy. */

import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { existsSync } from "node:fs";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { condaProgram } from "../packages/conda.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { spawnShared } from "../support/shared_process.ts";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { nginxCommand, nginxPath } from "./nginx.ts";

setDefaultTimeout(90_000);
const lacking = noBrowser ?? (existsSync(nginxPath) ? undefined : `${nginxPath} is missing`);
const oauth2Proxy = condaProgram("oauth2-proxy");
const longToken = randomBytes(3_525).toString("base64url");
const admin = { username: "anna", groups: ["system:masters"] };

describe.skipIf(lacking !== undefined)(`behind a proxy${lacking ? ` (skipped: ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let services = 0;
  const children: Bun.Subprocess[] = [];

  const browser = useBrowser();
  beforeAll(async () => {
    cluster = await TestCluster.start();
    cluster.api.addToken(longToken, admin);
    await cluster.pool("first", ["192.0.2.0/24"]);
  });
  afterEach(async () => {
    for (const page of browser.context.pages().slice(1)) await page.close();
    await browser.context.clearCookies();
    for (const child of children.splice(0)) await stop(child);
  });
  afterAll(() => cluster?.stop());

  async function start(port: number, command: string[]): Promise<Bun.Subprocess> {
    const child = spawnShared(command, {
      env: { PATH: process.env.PATH },
      stdio: ["ignore", "ignore", process.env.MLBT_LOG ? "inherit" : "ignore"],
    });
    children.push(child);
    await eventually(`${command[0]} listens`, () =>
      fetch(`http://127.0.0.1:${port}/`, { redirect: "manual" }),
    );
    return child;
  }

  function startController(port: number, ...flags: string[]): Promise<Bun.Subprocess> {
    return start(port, [
      ...[...metallbCommand, "controller", "--host=127.0.0.1"],
      ...[`--kubeconfig=${cluster.kubeconfig}`, `--namespace=${ownNamespace}`, "--leader-elect=false"],
      ...["--port=0", "--health-probe-port=0", "--webhook-mode=disabled", `--console-port=${port}`, ...flags],
    ]);
  }

  function startNginx(port: number, location: string): Promise<Bun.Subprocess> {
    return start(port, nginxCommand(cluster.directory, [`listen 127.0.0.1:${port}; ${location}`]));
  }

  /** The page goes live, follows a change, and pins an address. */
  async function work(page: Page, base: string): Promise<void> {
    const name = `web-${++services}`;
    await page.locator("#stream[data-tone=good]").waitFor();
    await cluster.service(name);
    await eventually("it has an address", async () => (await cluster.addressesOf(name))[0]);
    await page.getByRole("link", { name }).first().click();
    await page.waitForURL(`${base}/services/default/${name}`);
    await page.getByText("Change address or node").click();
    await page.getByLabel("Keep this address").press("Enter");
    await page.locator('form[action$="/apply"] button.primary').click();
    await page.waitForURL(`${base}/services/default/${name}?done=*`);
    expect((await cluster.getService(name)).metadata.annotations).toHaveProperty([
      "metallb.io/loadBalancerIPs",
    ]);
  }

  test.each([
    ["with a bare proxy_pass and no flag", "", ""],
    ["under a sub-path", "/metallb", ""],
    ["under a sub-path that it strips", "/metallb", "/"],
  ])("nginx %s", async (_, subPath, upstreamPath) => {
    const [front, back] = freePorts();
    const base = `http://console.test:${front}${subPath}`;
    const flags = subPath === "" ? [] : [`--console-url=${base}`];
    const controller = await startController(back, ...flags);
    await startNginx(front, `location ${subPath}/ { proxy_pass http://127.0.0.1:${back}${upstreamPath}; }`);
    const page = await browser.context.newPage();
    const failed: string[] = [];
    page.on(
      "response",
      (answer) => answer.status() >= 400 && failed.push(`${answer.status()} ${answer.url()}`),
    );

    await page.goto(`${base}/services`);
    await page.getByLabel("Kubernetes bearer token").fill(longToken);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.waitForURL(`${base}/services`);
    await work(page, base);
    expect(failed).toEqual([]);

    await stop(controller);
    await startController(back, ...flags);
    await page.goto(`${base}/pools`);
    expect(await page.locator("h1").textContent()).toBe("Pools");
    expect((await page.goto(`${base}/metrics`))?.status()).toBe(404);

    await page.goto(`${base}/pools`);
    await press(page, 'button[name="theme"][value="dark"]');
    await page.locator("html[data-theme=dark]").waitFor();
    expect(page.url()).toBe(`${base}/pools`);
    await press(page, 'form[action$="/logout"] button');
    await page.waitForURL(`${base}/login`);
    expect((await browser.context.cookies()).filter(({ name }) => name.includes("session"))).toEqual([]);
  });

  test("a logout whose answer is late is not interrupted by the page, which sees that its login has ended", async () => {
    const [port] = freePorts();
    const base = `http://127.0.0.1:${port}`;
    await startController(port);
    const page = await browser.context.newPage();
    await page.goto(`${base}/services`);
    await page.getByLabel("Kubernetes bearer token").fill(longToken);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.locator("#stream[data-tone=good]").waitFor();
    await page.route(`${base}/logout`, async (route) => {
      const response = await route.fetch({ maxRedirects: 0 });
      await cluster.service(`web-${++services}`);
      await Bun.sleep(1_000);
      await route.fulfill({ response });
    });
    await press(page, 'form[action$="/logout"] button');
    await page.getByLabel("Kubernetes bearer token").waitFor();
    expect(page.url()).toBe(`${base}/login`);
  });

  test("one user's failed logins through nginx do not lock out another", async () => {
    const [front, back] = freePorts();
    await startController(back);
    await startNginx(front, `location / { proxy_pass http://127.0.0.1:${back}; }`);
    const url = `http://127.0.0.1:${front}/login`;
    const user = async () => {
      const headers = {
        Origin: new URL(url).origin,
        Cookie: (await fetch(url)).headers.getSetCookie().join(),
      };
      return async (token: string) =>
        (
          await fetch(url, {
            method: "POST",
            headers,
            body: new URLSearchParams({ token }),
            redirect: "manual",
          })
        ).status;
    };
    const [clumsy, other] = [await user(), await user()];
    await eventually("the first is limited", async () => (await clumsy("wrong")) === 429, 30_000, 0);
    cluster.api.addToken("short", admin);
    expect(await other("short")).toBe(303);
  });

  test.skipIf(!oauth2Proxy)(
    `oauth2-proxy logs in and out${oauth2Proxy ? "" : " (needs oauth2-proxy)"}`,
    async () => {
      const [front, back] = freePorts();
      const base = `http://console.test:${front}`;
      using issuer = serveIssuer((token) => cluster.api.addToken(token, admin));
      await startController(back, `--console-logout-url=${base}/oauth2/sign_out`);
      await start(front, [
        ...[oauth2Proxy ?? "", `--http-address=127.0.0.1:${front}`, `--upstream=http://127.0.0.1:${back}`],
        ...["--provider=oidc", `--oidc-issuer-url=${issuer.url.origin}`, "--client-id=kubernetes"],
        ...[
          "--client-secret=none",
          `--cookie-secret=${randomBytes(16).toString("hex")}`,
          "--cookie-secure=false",
        ],
        ...["--email-domain=*", `--redirect-url=${base}/oauth2/callback`, "--pass-authorization-header"],
      ]);
      const page = await browser.context.newPage();
      const signIn = page.getByRole("button", { name: /Sign in/ });
      await page.goto(`${base}/services`);
      await signIn.click();
      await page.waitForURL(`${base}/services`);
      await work(page, base);
      await press(page, 'form[action$="/logout"] button');
      await signIn.click();

      // The proxy's login ends while a page is open, which notices when its stream reconnects.
      await page.locator("#stream[data-tone=good]").waitFor();
      await browser.context.clearCookies();
      await stop(children[0]);
      await signIn.waitFor();
      expect(await page.locator("#main").count()).toBe(0);
    },
  );

  test("without a logout URL the page says where to log out, and axe finds no fault", async () => {
    const [front, back] = freePorts();
    await startController(back);
    cluster.api.addToken("short", admin);
    const headers = 'proxy_set_header Authorization "Bearer short"; proxy_set_header Host $http_host;';
    await startNginx(front, `location / { proxy_pass http://127.0.0.1:${back}; ${headers} }`);
    const page = await browser.context.newPage();
    await page.goto(`http://console.test:${front}/services`);
    await press(page, 'form[action$="/logout"] button');
    await page.getByText("Log out there").waitFor();
    await page.waitForLoadState();
    await page.evaluate(axe.source);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      expect(
        await page.evaluate("axe.run().then(({ violations }) => violations.map(({ id }) => id))"),
      ).toEqual([]);
    }
  });
});

async function stop(child: Bun.Subprocess | undefined): Promise<void> {
  child?.kill("SIGKILL");
  await child?.exited;
}

/** A button of the header, which may be in its menu. */
async function press(page: Page, selector: string): Promise<void> {
  const button = page.locator(`${selector}:visible`);
  if ((await button.count()) === 0) await page.locator("details.menu > summary").click();
  await button.click();
}

function freePorts(): [number, number] {
  const listen = () => Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
  using one = listen();
  using other = listen();
  return [one.port, other.port];
}

/** An OpenID provider whose only user is always logged in. */
function serveIssuer(issued: (token: string) => void) {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const encoded = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  return Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch(request) {
      const { origin, pathname, searchParams } = new URL(request.url);
      if (pathname === "/keys") return Response.json({ keys: [publicKey.export({ format: "jwk" })] });
      if (pathname === "/authorize") {
        const query = new URLSearchParams({ code: "code", state: searchParams.get("state") ?? "" });
        return Response.redirect(`${searchParams.get("redirect_uri")}?${query}`);
      }
      if (pathname === "/token") {
        const exp = Math.floor(Date.now() / 1_000) + 3_600;
        const claims = { iss: origin, aud: "kubernetes", sub: "anna", email: "anna@example.net", exp };
        const signed = `${encoded({ alg: "RS256" })}.${encoded(claims)}`;
        const token = `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
        issued(token);
        return Response.json({
          access_token: "none",
          token_type: "Bearer",
          expires_in: 3_600,
          id_token: token,
        });
      }
      const endpoints = { authorization_endpoint: `${origin}/authorize`, token_endpoint: `${origin}/token` };
      return Response.json({ issuer: origin, jwks_uri: `${origin}/keys`, ...endpoints });
    },
  });
}
