import { createSign, X509Certificate } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { spawnShared } from "../../support/shared_process.ts";

/** As in the `auth` field of Docker's config.json. */
export const credentials: string = btoa("maintainer:secret");

/** Debian's docker-registry on loopback. It asks for the password, or for a token that the password gets. */
export async function startRegistry(
  port: number,
  directory: string,
  access: "password" | "token",
): Promise<AsyncDisposable> {
  await using opened = new AsyncDisposableStack();
  mkdirSync(directory, { recursive: true });
  const auth = access === "password" ? await passwordAccess(directory) : await tokenAccess(directory, opened);
  const settings = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: join(directory, "data") } },
    http: { addr: `127.0.0.1:${port}` },
    auth,
  };
  writeFileSync(join(directory, "config.yml"), JSON.stringify(settings));
  const command = ["docker-registry", "serve", join(directory, "config.yml")];
  const child = spawnShared(command, { stdout: "ignore", stderr: "ignore" });
  opened.defer(async () => {
    child.kill();
    await child.exited;
  });
  await eventually("the registry answers", () => fetch(`http://127.0.0.1:${port}/v2/`).catch(() => false));
  return opened.move();
}

async function passwordAccess(directory: string): Promise<object> {
  const path = join(directory, "htpasswd");
  writeFileSync(path, `maintainer:${await Bun.password.hash("secret", { algorithm: "bcrypt", cost: 4 })}\n`);
  return { htpasswd: { realm: "test", path } };
}

/** The registry checks the tokens itself. They are issued as the Distribution project's "Token Authentication" says. */
async function tokenAccess(directory: string, opened: AsyncDisposableStack): Promise<object> {
  const [key, certificate] = [join(directory, "token.key"), join(directory, "token.crt")];
  const subject = ["-subj", "/CN=tokens", "-keyout", key, "-out", certificate];
  await must(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", ...subject]);
  const x5c = [new X509Certificate(readFileSync(certificate)).raw.toString("base64")];
  const issue = (request: Request): Response => {
    if (request.headers.get("authorization") !== `Basic ${credentials}`)
      return new Response("", { status: 401 });
    const access = new URL(request.url).searchParams.getAll("scope").map((scope) => {
      const [type, name, actions = ""] = scope.split(":");
      return { type, name, actions: actions.split(",") };
    });
    const claims = { iss: "test", aud: "test", exp: Math.floor(Date.now() / 1_000) + 600, access };
    const signed = [{ alg: "RS256", x5c }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    const signature = createSign("sha256").update(signed).sign(readFileSync(key), "base64url");
    return Response.json({ token: `${signed}.${signature}` });
  };
  const server = opened.adopt(Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: issue }), (one) =>
    one.stop(true),
  );
  return { token: { realm: server.url.href, service: "test", issuer: "test", rootcertbundle: certificate } };
}
