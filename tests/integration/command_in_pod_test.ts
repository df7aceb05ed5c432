/** Which cluster a command reaches inside a Pod. The Pod's files are in a mount namespace, and no request is sent. */
import { afterAll, expect, test } from "bun:test";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../support/temporary.ts";

const folder = temporaryDirectory("in-pod");
afterAll(() => rmSync(folder, { recursive: true }));

function kubeconfigIn(name: string): string {
  const file = join(folder, name, ".kube", "config");
  mkdirSync(join(file, ".."), { recursive: true });
  const config = {
    "current-context": "a",
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    clusters: [{ name: "a", cluster: { server: `https://${name}.test` } }],
    users: [{ name: "a", user: { token: "a" } }],
  };
  writeFileSync(file, JSON.stringify(config));
  return file;
}
kubeconfigIn("home");

const account = "/var/run/secrets/kubernetes.io/serviceaccount";
const asPod = `mount -t tmpfs none /run && mkdir -p ${account} && echo token >${account}/token && exec "$@"`;
const printServer = `const { connectKubernetes } = await import("#k8s/mod.ts");
  console.log((await connectKubernetes({ userAgent: "test" })).credentials.server);`;

test.skipIf(process.getuid() !== 0).each([
  ["https://variable.test", { HOME: join(folder, "home"), KUBECONFIG: kubeconfigIn("variable") }],
  ["https://home.test", { HOME: join(folder, "home") }],
  ["https://pod.test:443", { HOME: folder }],
])("it is %s", (server, more) => {
  const { stdout, stderr } = Bun.spawnSync(
    ["unshare", "-m", "sh", "-c", asPod, "sh", process.execPath, "-e", printServer],
    {
      cwd: join(import.meta.dir, "../.."),
      env: {
        PATH: process.env.PATH,
        KUBERNETES_SERVICE_HOST: "pod.test",
        KUBERNETES_SERVICE_PORT: "443",
        ...more,
      },
    },
  );
  expect(`${stdout}${stderr}`.trim()).toBe(server);
});
