import { describe, expect, test } from "bun:test";
import { fragmentHeaders, loggedIn, openConsole } from "#tests/console/client.ts";
import { goodToken } from "#tests/console/fixture_port.ts";

const pages = [
  "/",
  "/pools",
  "/pools/first-pool",
  "/services",
  "/services/shop/web-1",
  "/layer2",
  "/bgp",
  "/speakers",
  "/speakers/node2",
];
const policy =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

describe("without a session", () => {
  test.each([...pages, "/strip", "/nothing-there"])("GET %s leads to the login page", async (path) => {
    const answer = await openConsole().get(path);
    expect(answer.status).toBe(path === "/strip" ? 401 : 303);
    if (path !== "/strip") expect(answer.headers.get("Location")).toStartWith("/login");
  });

  test("the login leads back to the requested page", async () => {
    const client = openConsole();
    const answer = await client.get("/services?search=web&page=2");
    expect(answer.headers.get("Location")).toBe("/login?next=%2Fservices%3Fsearch%3Dweb%26page%3D2");
    const form = await (await client.get(answer.headers.get("Location") ?? "")).text();
    expect(form).toContain('name="next" value="/services?search=web&amp;page=2"');
    const entered = await client.post("/login", { token: goodToken, next: "/services?search=web&page=2" });
    expect([entered.status, entered.headers.get("Location")]).toEqual([303, "/services?search=web&page=2"]);
  });

  test("a fragment or the stream is not redirected to the login page", async () => {
    for (const [path, headers] of [
      ["/services", fragmentHeaders],
      ["/events", {}],
    ] as const) {
      const answer = await openConsole().get(path, headers);
      expect([answer.status, answer.headers.get("Location")]).toEqual([401, null]);
    }
  });

  test.each(["/login", "/assets/console.js"])("GET %s is open", async (path) => {
    expect((await openConsole().get(path)).status).toBe(200);
  });
});

describe("every answer", () => {
  test.each([...pages, "/login", "/assets/console.css", "/api/v1/pools", "/nothing-there"])(
    "of %s carries the strict policy",
    async (path) => {
      const { headers } = await (await loggedIn()).get(path);
      expect(headers.get("Content-Security-Policy")).toBe(policy);
      expect(headers.get("X-Content-Type-Options")).toBe("nosniff");
      expect(headers.get("Referrer-Policy")).toBe("same-origin");
    },
  );

  test.each(pages)("of %s needs no inline script, style or handler", async (path) => {
    const html = await (await (await loggedIn()).get(path)).text();
    expect(html).not.toMatch(/<script(?![^>]*\bsrc=)|<style|\sstyle=|\son[a-z]+=|\shx-on|js:|javascript:/i);
  });
});

describe("logging in", () => {
  test("by form: a cookie that scripts and other sites cannot use", async () => {
    const client = openConsole();
    const answer = await client.post("/login", { token: `  ${goodToken}\n` });
    expect([answer.status, answer.headers.get("Location")]).toEqual([303, "/"]);
    const cookie = answer.headers.get("Set-Cookie") ?? "";
    expect(cookie).toMatch(/^metallb_session=[\w-]+; Path=\/; HttpOnly; SameSite=Strict$/);
    expect((await client.get("/")).status).toBe(200);
  });

  test("with a token that may not list Services: an explanation and no session", async () => {
    const client = openConsole();
    client.auth.forbidden.add("pod-token");
    const answer = await client.post("/login", { token: "pod-token" });
    expect([answer.status, answer.headers.get("Set-Cookie")]).toEqual([403, null]);
    expect(await answer.text()).toContain("may not list Services");
    const api = await client.get("/api/v1/services", { Authorization: "Bearer pod-token" });
    expect([api.status, await api.json()]).toEqual([
      403,
      { error: expect.stringContaining("may not list Services in all namespaces") },
    ]);
  });

  test("by link: the token leaves the address bar", async () => {
    const client = openConsole();
    const answer = await client.get(`/login?token=${goodToken}`);
    expect([answer.status, answer.headers.get("Location")]).toEqual([303, "/"]);
    expect(answer.headers.get("Cache-Control")).toBe("no-store");
    expect((await client.get("/")).status).toBe(200);
  });

  test("two consoles forwarded to two ports of one host keep their sessions apart", async () => {
    const answer = await openConsole().get(`/login?token=${goodToken}`, {}, "http://localhost:7473");
    expect(answer.headers.get("Set-Cookie")).toStartWith("metallb_session_7473=");
  });

  test("over TLS the cookie is Secure, even if a proxy ends the TLS", async () => {
    const proxied = await openConsole().get(`/login?token=${goodToken}`, { "X-Forwarded-Proto": "https" });
    expect(proxied.headers.get("Set-Cookie")).toContain("; Secure");
    const known = openConsole(undefined, { baseUrl: "https://metallb.example" });
    const cookieAt = async (origin: string) =>
      (await known.get(`/login?token=${goodToken}`, {}, origin)).headers.get("Set-Cookie");
    expect(await cookieAt("http://metallb.example")).toContain("; Secure");
    // A port-forward is the way in while the ingress is down.
    expect(await cookieAt("http://localhost:7472")).not.toContain("; Secure");
  });

  test("a wrong token is refused with a reason in the reader's language", async () => {
    const client = openConsole();
    const answer = await client.post("/login", { token: "wrong" });
    const html = await answer.text();
    expect(answer.status).toBe(401);
    expect(html).toContain("The API server does not accept this token");
    expect(html).toContain('aria-invalid="true"');
    const korean = await client.post("/login", { token: "wrong" }, { "Accept-Language": "ko" });
    expect(await korean.text()).toContain("이 토큰을 받아들이지 않습니다");
    expect((await client.post("/login", {})).status).toBe(422);
  });

  test("never redirects to another site", async () => {
    for (const next of ["//elsewhere.example", "https://elsewhere.example", "/\\elsewhere.example"]) {
      const answer = await openConsole().post("/login", { token: goodToken, next });
      expect(answer.headers.get("Location")).toBe("/");
    }
  });

  test("is limited after too many failures", async () => {
    const client = openConsole();
    for (let attempt = 0; attempt < 10; attempt++) {
      expect((await client.post("/login", { token: `wrong${attempt}` })).status).toBe(401);
    }
    const answer = await client.post("/login", { token: goodToken });
    expect([answer.status, answer.headers.get("Retry-After")]).toEqual([429, "6"]);
    client.port.world.now += 6_000;
    expect((await client.post("/login", { token: goodToken })).status).toBe(303);
  });

  test("shows that the API server is away", async () => {
    const client = openConsole();
    client.auth.isAway = true;
    const answer = await client.post("/login", { token: goodToken });
    expect(answer.status).toBe(503);
    expect(await answer.text()).toContain("The API server does not answer");
  });
});

describe("a login link", () => {
  test("that was already used explains how to get a new one", async () => {
    const client = openConsole();
    client.auth.oneTime.add("once");
    expect((await client.get("/login?token=once")).status).toBe(303);
    const again = await openConsole().get("/login?token=once");
    expect(again.status).toBe(401);
    expect(await again.text()).toContain("Get a new one with “metallb sandbox login”");
  });

  test("opened again in the same browser leads to the console", async () => {
    const client = openConsole();
    client.auth.oneTime.add("once");
    await client.get("/login?token=once");
    const again = await client.get("/login?token=once");
    expect([again.status, again.headers.get("Location")]).toEqual([303, "/"]);
  });
});

describe("an API server that hangs", () => {
  test("is reported at the login within 3 s", async () => {
    const client = openConsole();
    client.auth.hangs = true;
    const answer = await client.post("/login", { token: goodToken });
    expect(answer.status).toBe(503);
    expect(await answer.text()).toContain("The API server does not answer");
  });

  test("does not block pages while the token is checked again", async () => {
    const client = await loggedIn();
    client.auth.hangs = true;
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/")).status).toBe(200);
  });
});

describe("an account with rights in one namespace", () => {
  async function enter() {
    const client = openConsole();
    client.auth.namespaced.set("shop-token", ["shop"]);
    await client.post("/login", { token: "shop-token" });
    return client;
  }

  test("sees its Services, their pages and their counts only", async () => {
    const client = await enter();
    expect((await client.get("/")).headers.get("Location")).toBe("/services");
    const html = await (await client.get("/services")).text();
    expect(html).toContain("/services/shop/web-1");
    expect(html).not.toMatch(/services\/(?!shop\/)[a-z]+\//);
    expect((await client.get("/services/shop/web-1")).status).toBe(200);
    expect((await client.get("/services/billing/queue-3")).status).toBe(404);
    const { rows } = await (await client.get("/api/v1/services")).json();
    expect(rows.length).toBeGreaterThan(0);
    for (const { namespace } of rows) expect(namespace).toBe("shop");
    const bearer = { Authorization: "Bearer shop-token" };
    client.jar.clear();
    expect((await client.get("/api/v1/services/billing/queue-3", bearer)).status).toBe(404);
    expect((await client.get("/api/v1/services/billing/queue-3/explain", bearer)).status).toBe(404);
    expect((await client.get("/api/v1/pools", bearer)).status).toBe(403);
  });

  test("reads the history of its own Services only", async () => {
    const { rows } = await (await (await enter()).get("/api/v1/history")).json();
    expect(rows.length).toBeGreaterThan(0);
    for (const { subjects } of rows)
      for (const { is, name } of subjects) if (is === "service") expect(name).toStartWith("shop/");
    expect(JSON.stringify(rows)).not.toContain("anna@example.com");
  });

  test.each([...pages.filter((path) => !/^\/$|services/.test(path)), "/configuration", "/api/v1/overview"])(
    "gets a message at %s with the namespaces it may see",
    async (path) => {
      const answer = await (await enter()).get(path);
      expect(answer.status).toBe(403);
      expect(await answer.text()).toContain("shop");
    },
  );
});

describe("a session", () => {
  test("survives a restart of the controller and a change of the replica", async () => {
    const sessionKey = Promise.resolve(new Uint8Array(32).fill(7));
    const first = openConsole(undefined, { sessionKey });
    await first.logIn();
    const { jar } = first;
    expect((await openConsole(undefined, { sessionKey, jar }).get("/pools")).status).toBe(200);
    expect((await openConsole(undefined, { jar }).get("/pools")).status).toBe(303);
  });

  test("with a long token takes several cookies, one with each answer", async () => {
    const token = Buffer.from(crypto.getRandomValues(new Uint8Array(5_000))).toString("base64url");
    const sessionKey = Promise.resolve(new Uint8Array(32).fill(7));
    const client = openConsole(undefined, { sessionKey });
    client.auth.valid.add(token);
    const statuses: number[] = [];
    for (let path = "/login"; path.startsWith("/login"); ) {
      // Each step may reach another replica.
      const replica = openConsole(undefined, { sessionKey, auth: client.auth, jar: client.jar });
      const { status, headers } = await replica.post(path, { token });
      expect([...headers].join().length).toBeLessThan(4_000);
      statuses.push(status);
      path = headers.get("Location") ?? "";
    }
    expect(statuses).toEqual([307, 307, 307, 303]);
    const next = openConsole(undefined, { sessionKey, jar: client.jar });
    expect((await next.get("/pools")).status).toBe(200);
    await next.post("/logout", {});
    expect(client.jar.size).toBe(0);
  });

  test("ends with the logout", async () => {
    const client = await loggedIn();
    const stolen = {
      Cookie: (await client.get(`/login?token=${goodToken}`)).headers.get("Set-Cookie") ?? "",
    };
    const answer = await client.post("/logout", {});
    expect([answer.status, answer.headers.get("Location")]).toEqual([303, "/login"]);
    expect((await client.get("/")).status).toBe(303);
    expect((await client.get("/", stolen)).status).toBe(303);
  });

  test("ends when its token is revoked, but not because the API server is away", async () => {
    const client = await loggedIn();
    client.auth.isAway = true;
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/")).status).toBe(200);
    client.auth.isAway = false;
    client.auth.valid.clear();
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/")).status).toBe(303);
  });

  test("of a one-time token continues after the token has expired", async () => {
    const client = openConsole();
    client.auth.oneTime.add("once");
    const answers = await Promise.all([client.get("/login?token=once"), client.get("/login?token=once")]);
    expect(answers.map((answer) => answer.status).sort()).toEqual([303, 401]);
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/")).status).toBe(200);
    expect((await openConsole().get("/login?token=once")).status).toBe(401);
  });

  test("cannot be forged", async () => {
    const cookie = { Cookie: `metallb_session=${"A".repeat(43)}` };
    expect((await openConsole().get("/", cookie)).status).toBe(303);
  });
});

describe("a POST from another site is refused", () => {
  test.each(["/login", "/logout", "/preferences"])("%s", async (path) => {
    const client = await loggedIn();
    for (const headers of [{ Origin: "https://elsewhere.example" }, { Origin: "null" }, { Origin: "" }]) {
      const answer = await client.post(path, { token: goodToken, theme: "dark" }, headers);
      expect(answer.status).toBe(403);
      expect(await answer.text()).toContain("came from another site");
    }
    expect((await client.get("/")).status).toBe(200);
  });

  test("behind a proxy that ends TLS our own origin is accepted", async () => {
    const answer = await openConsole().post(
      "/login",
      { token: goodToken },
      { Origin: "https://console.example" },
    );
    expect(answer.status).toBe(303);
  });
});

describe("behind a proxy that replaces Host, without TLS", () => {
  const [own, sibling] = [{ Origin: "http://lb.example" }, { Origin: "http://other.lb.example" }];

  test("a login needs the cookie of the login page", async () => {
    const client = openConsole();
    expect((await client.post("/login", { token: goodToken }, own)).status).toBe(403);
    await client.get("/login");
    const sameSite = { ...sibling, "Sec-Fetch-Site": "same-site" };
    expect((await client.post("/login", { token: goodToken }, sameSite)).status).toBe(403);
    expect((await client.post("/login", { token: goodToken }, own)).status).toBe(303);
  });

  test("later forms must come from the login's origin", async () => {
    const client = openConsole();
    await client.get("/login");
    await client.post("/login", { token: goodToken }, own);
    expect((await client.post("/logout", {}, sibling)).status).toBe(403);
    expect((await client.post("/logout", {}, own)).status).toBe(303);
  });
});

describe("a bearer token from a proxy", () => {
  const bearer = { Authorization: `Bearer ${goodToken}` };

  test("opens the pages without a cookie, and is checked once", async () => {
    const client = openConsole();
    for (const path of pages) expect((await client.get(path, bearer)).status).toBe(200);
    expect([client.jar.size, client.auth.calls]).toEqual([0, 1]);
    expect((await client.get("/")).status).toBe(303);
  });

  test("counts until it is revoked, also while the API server is away", async () => {
    const client = openConsole();
    await client.get("/", bearer);
    client.auth.isAway = true;
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/", bearer)).status).toBe(200);
    client.auth.isAway = false;
    client.auth.valid.clear();
    client.port.world.now += 6 * 60_000;
    expect((await client.get("/events", bearer)).status).toBe(401);
  });

  test("does not let another site post", async () => {
    const client = openConsole();
    await client.get("/login");
    expect((await client.post("/logout", {}, { ...bearer, Origin: "http://elsewhere.example" })).status).toBe(
      403,
    );
  });

  test("is not ended by Log out, which says so", async () => {
    const answer = await openConsole().post("/logout", {}, bearer);
    expect(await answer.text()).toContain("Log out there");
  });

  test("that the cluster refuses is explained, and the form still works", async () => {
    const client = openConsole();
    const foreign = { Authorization: "Bearer of-another-issuer" };
    expect(await (await client.get("/login", foreign)).text()).toContain("the token that the proxy sent");
    for (let count = 0; count < 20; count++) await client.get("/", foreign);
    expect((await client.post("/login", { token: goodToken }, foreign)).status).toBe(303);
    expect((await client.get("/", foreign)).status).toBe(200);
  });
});

describe("under a sub-path", () => {
  const baseUrl = "http://lb.example/tools/metallb/";

  test.each(pages)("%s has no path outside of it", async (path) => {
    const client = openConsole(undefined, { baseUrl });
    await client.logIn();
    for (const asked of [`/tools/metallb${path}`, path]) {
      const html = await (await client.get(asked)).text();
      expect(html).toContain('href="/tools/metallb/services"');
      expect(html.match(/[\w-]+="\/(?!tools\/metallb\/(?!tools))[^"]*"/g)).toBeNull();
    }
  });

  test("redirects, cookies and the API's description have it", async () => {
    const client = openConsole(undefined, { baseUrl });
    const location = async (path: string) => (await client.get(path)).headers.get("Location");
    expect(await location("/tools/metallb")).toBe("/tools/metallb/login");
    expect(await location("/tools/metallb/pools")).toBe("/tools/metallb/login?next=%2Fpools");
    const saved = await client.post(
      "/tools/metallb/preferences",
      { theme: "dark" },
      { "HX-Request": "true" },
    );
    expect([saved.status, saved.headers.get("HX-Redirect")]).toEqual([204, "/tools/metallb/"]);
    const { headers } = await client.post("/tools/metallb/login", { token: goodToken, next: "/pools" });
    expect(headers.get("Location")).toBe("/tools/metallb/pools");
    expect(headers.getSetCookie()).toEqual([expect.stringContaining("; Path=/tools/metallb;")]);
    const { servers } = await (await client.get("/tools/metallb/api/v1/openapi.json")).json();
    expect(servers).toEqual([{ url: "/tools/metallb/api/v1" }]);
  });
});

describe("the JSON API", () => {
  const bearer = { Authorization: `Bearer ${goodToken}` };

  test("accepts a bearer token or a session of the console", async () => {
    expect((await openConsole().get("/api/v1/pools", bearer)).status).toBe(200);
    expect((await (await loggedIn()).get("/api/v1/pools")).status).toBe(200);
  });

  test("refuses others with 401 and a challenge, in JSON", async () => {
    for (const headers of [{}, { Authorization: "Bearer wrong" }]) {
      const answer = await openConsole().get("/api/v1/pools", headers);
      expect([answer.status, answer.headers.get("WWW-Authenticate")]).toEqual([401, "Bearer"]);
      expect(await answer.json()).toHaveProperty("error");
    }
  });

  test("reports that the API server is away", async () => {
    const client = openConsole();
    client.auth.isAway = true;
    expect((await client.get("/api/v1/pools", bearer)).status).toBe(503);
  });
});

describe("preferences", () => {
  test("apply before the login, and lead back to the same page", async () => {
    const client = openConsole();
    const back = { Referer: "http://console.example/services?search=a" };
    const answer = await client.post("/preferences", { language: "ko" }, back);
    expect([answer.status, answer.headers.get("Location")]).toEqual([303, "/services?search=a"]);
    await client.post("/preferences", { theme: "dark" });
    const html = await (await client.get("/login")).text();
    expect(html).toContain('<html lang="ko" data-theme="dark">');
  });

  test("only a language and a theme can be set", async () => {
    const answer = await openConsole().post("/preferences", { language: "xx", theme: "pink" });
    expect(answer.headers.getSetCookie()).toEqual([]);
  });
});
