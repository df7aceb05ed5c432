/** Access to the console, with accounts, roles and tokens as docs/installation.md creates them. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { annotate } from "#server/ports.ts";
import { eventually } from "../support/eventually.ts";
import { ownNamespace, TestCluster } from "./controller_support.ts";
import { hasKubectl } from "./sandbox_api_support.ts";

describe.skipIf(!hasKubectl)(`access to the console${hasKubectl ? "" : " (needs kubectl)"}`, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start();
    await cluster.startController();
    for (const name of ["metallb-console", "some-pod"]) await kubectl("create", "serviceaccount", name);
    await kubectl(
      ...["create", "clusterrolebinding", "metallb-console", "--clusterrole=view"],
      `--serviceaccount=${ownNamespace}:metallb-console`,
    );
  });
  afterAll(() => cluster?.stop());

  async function kubectl(...args: string[]): Promise<string> {
    const child = Bun.spawn(["kubectl", "--kubeconfig", cluster.kubeconfig, "-n", ownNamespace, ...args], {
      env: { PATH: process.env.PATH ?? "", HOME: cluster.directory },
      stdout: "pipe",
      stderr: "pipe",
    });
    const [stdout, stderr, code] = await Promise.all([
      child.stdout.text(),
      child.stderr.text(),
      child.exited,
    ]);
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
    return stdout.trim();
  }

  const get = (path: string, token?: string) =>
    fetch(`http://127.0.0.1:${cluster.controller?.port}${path}`, {
      redirect: "manual",
      ...(token !== undefined && { headers: { Authorization: `Bearer ${token}` } }),
    });

  function logIn(token: string): Promise<Response> {
    const origin = `http://127.0.0.1:${cluster.controller?.port}`;
    return fetch(`${origin}/login`, {
      method: "POST",
      redirect: "manual",
      headers: { Origin: origin, "Sec-Fetch-Site": "same-origin" },
      body: new URLSearchParams({ token }),
    });
  }

  test("an account with the role view sees pages and API until it is deleted", async () => {
    const token = await kubectl("create", "token", "metallb-console");
    expect((await get("/api/v1/overview", token)).status).toBe(200);
    const entered = await logIn(token);
    expect([entered.status, entered.headers.get("Location")]).toEqual([303, "/"]);
    const [cookie = ""] = (entered.headers.get("Set-Cookie") ?? "").split(";");
    const page = await fetch(`http://127.0.0.1:${cluster.controller?.port}/services`, {
      headers: { Cookie: cookie },
    });
    expect([page.status, await page.text()]).toEqual([200, expect.stringContaining("metallb")]);
    await kubectl("delete", "clusterrolebinding", "metallb-console");
    // A successful check is cached for ten seconds.
    await eventually("the right is gone", async () => {
      return (await get("/api/v1/overview", token)).status === 403;
    });
  }, 60_000);

  test.each([
    ["viewer", 403],
    ["admin", 200],
  ])(
    "the role metallb-console-%s sees the cluster, and its changes get %d",
    async (role, status) => {
      await kubectl("apply", "-f", `${import.meta.dir}/../../k8s/manifests/base/console_roles.yaml`);
      await kubectl("create", "serviceaccount", role);
      await kubectl(
        ...["create", "clusterrolebinding", role, `--clusterrole=metallb-console-${role}`],
        `--serviceaccount=${ownNamespace}:${role}`,
      );
      const token = await kubectl("create", "token", role);
      expect((await get("/pools", token)).status).toBe(200);
      await cluster.client.create(resources.nodes, { metadata: { name: role } });
      await cluster.service(role);
      await cluster.pool(role, [`192.0.2.${status % 256}/32`]);
      const changes = [
        annotate({ kind: "Node", name: role }, { "metallb.io/drain": "true" }),
        annotate({ kind: "Service", namespace: "default", name: role }, { "metallb.io/reserve": "true" }),
        { what: "delete", target: { kind: "IPAddressPool", name: role } },
      ];
      const origin = `http://127.0.0.1:${cluster.controller?.port}`;
      for (const change of changes) {
        const answer = await fetch(`${origin}/preview`, {
          method: "POST",
          headers: { Origin: origin, Authorization: `Bearer ${token}` },
          body: new URLSearchParams({ change: JSON.stringify(change) }),
        });
        expect([change, answer.status]).toEqual([change, status]);
      }
    },
    60_000,
  );

  test("the account of an ordinary Pod has no access, and the answer names the missing right", async () => {
    const token = await kubectl("create", "token", "some-pod");
    const answer = await get("/api/v1/services", token);
    expect([answer.status, await answer.json()]).toEqual([
      403,
      {
        error: `system:serviceaccount:${ownNamespace}:some-pod may not list Services in all namespaces, which is what is shown here`,
      },
    ]);
    const login = await logIn(token);
    expect([login.status, login.headers.get("Set-Cookie")]).toEqual([403, null]);
  });

  test("a request without a token or with an invalid one is refused", async () => {
    expect((await get("/api/v1/services")).status).toBe(401);
    expect((await get("/api/v1/services", "made-up")).status).toBe(401);
    expect((await get("/services")).status).toBe(303);
  });
});
