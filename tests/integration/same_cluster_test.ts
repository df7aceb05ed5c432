/** kubectl and `metallb` get the same files, flags and environment, and must bring the same credentials to the same server. */
import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { metallbCommand } from "../program.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { base64, caPem, certificateOf, kubeconfigOf, Witnesses } from "./harness/witnesses.ts";

setDefaultTimeout(60_000);

/** The home and working directory of both programs. */
const home = temporaryDirectory("same-cluster");
const witnesses = new Witnesses(home);
afterAll(() => {
  witnesses.close();
  rmSync(home, { recursive: true });
});

const [a, b, pod] = await Promise.all(["a", "b", "pod"].map((name) => witnesses.apiServer(name)));
const plain = await witnesses.apiServer("plain", "http");
const [httpProxy, socksProxy] = [await witnesses.httpProxy(), await witnesses.socksProxy()];
/** Only the proxies resolve this name. */
const aByName = a.replace("127.0.0.1", "api.test");
/** Linux connects 0.0.0.0 to loopback, but Go's rule against proxies for loopback does not cover it. */
const notLoopback = { server: a.replace("127.0.0.1", "0.0.0.0"), "tls-server-name": "api.test" };

const ann = await certificateOf("ann");
const certificate = { "client-certificate-data": base64(ann.certPem), "client-key-data": base64(ann.keyPem) };
const idToken = `e30.${Buffer.from('{"exp":99999999999}').toString("base64url")}.x`;
const oidc = { name: "oidc", config: { "id-token": idToken, "idp-issuer-url": b, "client-id": "test" } };

const apiVersion = "client.authentication.k8s.io/v1";
const printing = (status: object): string =>
  `printf %s '${JSON.stringify({ apiVersion, kind: "ExecCredential", status })}'`;
const plugin = (script: string = printing({ token: "plugin" })): object => ({
  exec: { apiVersion, interactiveMode: "Never", command: "sh", args: ["-c", `echo >>runs; ${script}`] },
});

const toA = { cluster: { server: a }, user: { token: "a" } };
const toB = { cluster: { server: b }, user: { token: "b" } };
const [onlyA, onlyB, both] = [{ a: toA }, { b: toB }, { a: toA, b: toB }].map(kubeconfigOf);
const usual = ".kube/config";
const withUser = (user: object) => ({ [usual]: kubeconfigOf({ a: { ...toA, user } }) });
const withCluster = (cluster: object) => ({
  [usual]: kubeconfigOf({ a: { ...toA, cluster: { server: a, ...cluster } } }),
});

interface Row {
  readonly files?: Record<string, object | string>;
  readonly flags?: readonly string[];
  readonly env?: Record<string, string>;
  readonly isInPod?: boolean;
  /** What the servers and proxies see. */
  readonly seen: readonly string[];
  /** How often `metallb` runs the plugin. kubectl must run it at least once if this is not 0, and otherwise never. */
  readonly logins?: number;
}

const [atA, atB, atPod] = [["a: Bearer a"], ["b: Bearer b"], ["pod: Bearer account"]];

const rows: Record<string, Row> = {
  "~/.kube/config": { files: { [usual]: both }, seen: atA },
  "KUBECONFIG before ~/.kube/config": {
    files: { [usual]: onlyA, b: onlyB },
    env: { KUBECONFIG: "b" },
    seen: atB,
  },
  "an empty KUBECONFIG": { files: { [usual]: onlyA }, env: { KUBECONFIG: "" }, seen: atA },
  "the flag before KUBECONFIG, with a colon in the file's name": {
    files: { a: onlyA, "a:b": onlyB },
    env: { KUBECONFIG: "a" },
    flags: ["--kubeconfig=a:b"],
    seen: atB,
  },
  "several files, of which some are missing and two have the same names": {
    files: { one: kubeconfigOf({ a: toB }), two: onlyA },
    env: { KUBECONFIG: ":missing:one:two:" },
    seen: atB,
  },
  "a user in another file, with a path relative to that file": {
    files: {
      one: { ...onlyA, users: [] },
      "sub/two": { users: [{ name: "a", user: { tokenFile: "token" } }] },
      "sub/token": "file\n",
    },
    env: { KUBECONFIG: "one:sub/two" },
    seen: ["a: Bearer file"],
  },

  "--context": { files: { [usual]: both }, flags: ["--context", "b"], seen: atB },
  "an empty --context": { files: { [usual]: both }, flags: ["--context="], seen: atA },
  "an unknown --context": { files: { [usual]: both }, flags: ["--context=c"], seen: [] },

  "a Pod": { isInPod: true, seen: atPod },
  "a Pod with ~/.kube/config": { isInPod: true, files: { [usual]: onlyA }, seen: atA },
  "a Pod with KUBECONFIG": { isInPod: true, files: { b: onlyB }, env: { KUBECONFIG: "b" }, seen: atB },
  "a Pod whose KUBECONFIG is missing": {
    isInPod: true,
    files: { [usual]: onlyA },
    env: { KUBECONFIG: "missing" },
    seen: atPod,
  },
  "a Pod whose kubeconfig has no current context": {
    isInPod: true,
    files: { [usual]: { ...onlyA, "current-context": "" } },
    seen: atPod,
  },
  "a Pod whose --kubeconfig is missing": { isInPod: true, flags: ["--kubeconfig=missing"], seen: [] },

  "a token and a token file": {
    files: { ...withUser({ token: "a", tokenFile: "token" }), ".kube/token": "file" },
    seen: ["a: Bearer file"],
  },
  "a token and a missing token file": { files: withUser({ token: "a", tokenFile: "missing" }), seen: atA },
  "a password": { files: withUser({ username: "u", password: "p" }), seen: ["a: Basic dTpw"] },
  "a client certificate": { files: withUser(certificate), seen: ["a: certificate ann"] },
  "a certificate, a token and impersonation": {
    files: withUser({ ...certificate, token: "a", as: "bob" }),
    seen: ["a: certificate ann, Bearer a, as bob"],
  },
  "a certificate and an auth-provider": {
    files: withUser({ ...certificate, "auth-provider": oidc }),
    seen: [`a: certificate ann, Bearer ${idToken}`],
  },
  "a token and an auth-provider": { files: withUser({ token: "a", "auth-provider": oidc }), seen: atA },

  "a plugin": { files: withUser(plugin()), seen: ["a: Bearer plugin"], logins: 1 },
  "a plugin that prints a certificate": {
    files: withUser(plugin(printing({ clientCertificateData: ann.certPem, clientKeyData: ann.keyPem }))),
    seen: ["a: certificate ann"],
    logins: 1,
  },
  "a plugin that fails": { files: withUser(plugin("exit 1")), seen: [], logins: 1 },
  "a certificate and a plugin": {
    files: withUser({ ...certificate, ...plugin() }),
    seen: ["a: certificate ann"],
  },
  "a token and a plugin": { files: withUser({ token: "a", ...plugin() }), seen: atA },
  "a 401 for the plugin's first token": {
    files: withUser(
      plugin(
        `if [ -e refused ]; then ${printing({ token: "new" })}; else ${printing({ token: "revoked" })}; fi`,
      ),
    ),
    seen: ["a: Bearer revoked", "a: Bearer new"],
    logins: 2,
  },
  "a 401 for each of the plugin's tokens": {
    files: withUser(plugin(printing({ token: "revoked" }))),
    seen: ["a: Bearer revoked"],
    logins: 2,
  },

  "a server with a path": {
    files: withCluster({ server: `${a}/clusters/one/` }),
    seen: ["a/clusters/one: Bearer a"],
  },
  "a server without TLS": { files: withCluster({ server: plain }), seen: ["plain: anonymous"] },
  "a server without a scheme": {
    files: withCluster({ server: new URL(plain).host }),
    seen: ["plain: anonymous"],
  },
  "a server whose certificate has another name": {
    files: withCluster({ "tls-server-name": "other.test" }),
    seen: [],
  },

  "proxy-url, whatever NO_PROXY says": {
    files: withCluster({ "proxy-url": `http://${httpProxy}` }),
    env: { NO_PROXY: "*" },
    seen: ["HTTP proxy to 127.0.0.1", ...atA],
  },
  HTTPS_PROXY: {
    files: withCluster({ server: aByName }),
    env: { HTTPS_PROXY: httpProxy },
    seen: ["HTTP proxy to api.test", ...atA],
  },
  "HTTPS_PROXY and loopback": { files: withCluster({}), env: { HTTPS_PROXY: httpProxy }, seen: atA },
  "https_proxy and another NO_PROXY": {
    files: withCluster(notLoopback),
    env: { https_proxy: httpProxy, NO_PROXY: "10.0.0.0/8, .example.org" },
    seen: ["HTTP proxy to 0.0.0.0", ...atA],
  },
  "HTTPS_PROXY and NO_PROXY": {
    files: withCluster(notLoopback),
    env: { HTTPS_PROXY: httpProxy, NO_PROXY: "10.0.0.0/8, 0.0.0.0/8" },
    seen: atA,
  },
  "HTTP_PROXY and ALL_PROXY": {
    files: withCluster(notLoopback),
    env: { HTTP_PROXY: httpProxy, ALL_PROXY: httpProxy },
    seen: atA,
  },

  "SOCKS and a client certificate": {
    files: {
      [usual]: kubeconfigOf({
        a: { cluster: { server: a, "proxy-url": `socks5://${socksProxy}` }, user: certificate },
      }),
    },
    seen: ["SOCKS proxy to 127.0.0.1", "a: certificate ann"],
  },
  "SOCKS in HTTPS_PROXY, with a password": {
    files: withCluster({ server: aByName }),
    env: { HTTPS_PROXY: `socks5://ann:p%40ss@${socksProxy}` },
    seen: ["SOCKS login ann p@ss", "SOCKS proxy to api.test", ...atA],
  },
  "SOCKS and tls-server-name": {
    files: withCluster({ ...notLoopback, "proxy-url": `socks5://${socksProxy}` }),
    seen: ["SOCKS proxy to 0.0.0.0", ...atA],
  },
  "SOCKS and a certificate for another address": {
    files: withCluster({ server: notLoopback.server, "proxy-url": `socks5://${socksProxy}` }),
    seen: ["SOCKS proxy to 0.0.0.0"],
  },
  "SOCKS and a server without TLS": {
    files: withCluster({ server: plain, "proxy-url": `socks5://${socksProxy}` }),
    env: { HTTP_PROXY: httpProxy },
    seen: ["SOCKS proxy to 127.0.0.1", "plain: anonymous"],
  },
};

/** The Pod's files are in a mount namespace. */
const account = "/var/run/secrets/kubernetes.io/serviceaccount";
const asPod = `mount -t tmpfs none /run && mkdir -p ${account} && cp token ca.crt ${account} && exec "$@"`;
const podFiles = { token: "account", "ca.crt": caPem };
const podEnv = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: new URL(pod).port };

async function visit(program: readonly string[], { files, flags = [], env, isInPod }: Row) {
  rmSync(home, { recursive: true });
  for (const [name, content] of Object.entries({ ...(isInPod && podFiles), ...files })) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), typeof content === "string" ? content : JSON.stringify(content));
  }
  witnesses.forgetVisits();
  const wrapper = isInPod ? ["unshare", "-m", "sh", "-c", asPod, "sh"] : [];
  const child = Bun.spawn([...wrapper, ...program, "get", "services", ...flags], {
    cwd: home,
    env: { PATH: process.env.PATH, HOME: home, ...(isInPod && podEnv), ...env },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const [stderr] = await Promise.all([child.stderr.text(), child.exited]);
  const runs = join(home, "runs");
  return { stderr, seen: [...witnesses.seen], logins: existsSync(runs) ? readFileSync(runs).length : 0 };
}

for (const [name, row] of Object.entries(rows)) {
  test.skipIf(row.isInPod === true && process.getuid() !== 0)(name, async () => {
    const { seen, logins = 0 } = row;
    const kubectl = await visit(["kubectl"], row);
    expect([kubectl.seen, kubectl.logins > 0], `kubectl: ${kubectl.stderr}`).toEqual([seen, logins > 0]);
    const metallb = await visit(metallbCommand, row);
    expect([metallb.seen, metallb.logins], metallb.stderr).toEqual([seen, logins]);
  });
}
