/** Entering and leaving safe mode in the console of a running controller, by users with the roles that the manifests install. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "bun:test";
import { safeModeName } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import { readDocuments } from "#k8s/yaml/mod.ts";
import { words } from "#server/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { FormClient } from "./form_client.ts";

const { t } = words("en");
const group = "rbac.authorization.k8s.io";
const rbac = (kind: string, namespaced = false) => ({
  ...{ group, version: "v1", plural: `${kind.toLowerCase()}s`, kind, namespaced },
});
const roleOf = { admin: "admin", viewer: "viewer", tenant: "admin" };

describe("safe mode in the console", () => {
  let cluster: TestCluster;
  const users = {} as Record<keyof typeof roleOf, FormClient>;

  beforeAll(async () => {
    cluster = await TestCluster.start();
    const { client, api } = cluster;
    const roles = await Bun.file(`${import.meta.dir}/../../k8s/manifests/base/console_roles.yaml`).text();
    for (const { value } of readDocuments(roles)) await client.create(rbac("ClusterRole"), value);
    const { port } = await cluster.startController();
    for (const [name, role] of Object.entries(roleOf)) {
      const isTenant = name === "tenant";
      api.addToken(`token-${name}`, { username: name, groups: [] });
      await client.create(isTenant ? rbac("RoleBinding", true) : rbac("ClusterRoleBinding"), {
        metadata: { name, ...(isTenant && { namespace: "default" }) },
        roleRef: { apiGroup: group, kind: "ClusterRole", name: `metallb-console-${role}` },
        subjects: [{ apiGroup: group, kind: "User", name }],
      });
      users[name] = await FormClient.login(`http://127.0.0.1:${port}`, `token-${name}`);
    }
  }, 60_000);
  afterAll(() => cluster?.stop());
  afterEach(async () => {
    if (await isStored()) await cluster.client.remove(resources.configMaps, safeModeName, ownNamespace);
    await eventually("the banner is gone", async () => !(await hasBanner(users.admin)));
  });

  async function isStored(): Promise<boolean> {
    const { items } = await cluster.client.list(resources.configMaps, { namespace: ownNamespace });
    return items.some(({ metadata }) => metadata.name === safeModeName);
  }

  const pageOf = async (user: FormClient, path = "/services") => (await user.request(path)).text();
  const hasBanner = async (user: FormClient) => (await pageOf(user)).includes(t("safeMode.isOn"));

  async function enterByKubectl(labels = {}): Promise<void> {
    const metadata = { name: safeModeName, namespace: ownNamespace, labels };
    await cluster.client.create(resources.configMaps, { metadata });
    await eventually("the banner appears", () => hasBanner(users.admin));
  }

  test("an admin enters and leaves it, each time after a preview that stores nothing", async () => {
    const { admin } = users;
    expect((await admin.open("/diagnostics")).html).toContain('href="/safe-mode"');
    for (const [isOn, verb] of [
      [true, "create"],
      [false, "delete"],
    ] as const) {
      const preview = await admin.open("/safe-mode", (await admin.open("/safe-mode")).fields);
      expect(preview.text).toContain(`kubectl ${verb} configmap metallb-safe-mode -n ${ownNamespace}`);
      expect(await isStored()).toBe(!isOn);
      expect((await admin.open("/safe-mode", preview.fields)).status).toBe(303);
      expect(await isStored()).toBe(isOn);
      await eventually("the banner follows", async () => (await hasBanner(admin)) === isOn);
    }
  });

  test("a preview that no longer holds is shown again instead of being applied", async () => {
    const again = await users.admin.open("/safe-mode", { isOn: "true", outcome: "other" });
    expect([again.status, await isStored()]).toEqual([409, false]);
    expect(again.text).toContain(t("preview.changed"));
  });

  test("a viewer gets the command instead of the button, and the API server refuses the change", async () => {
    const page = await users.viewer.open("/safe-mode");
    expect(page.html).not.toContain("<button");
    expect(page.text).toContain("kubectl create configmap");
    const { fields } = await users.admin.open("/safe-mode", { isOn: "true" });
    const refused = await users.viewer.open("/safe-mode", fields);
    expect([refused.status, await isStored()]).toEqual([403, false]);
    expect(refused.text).toContain('User "viewer" cannot patch');
    await enterByKubectl();
    expect((await users.viewer.open("/safe-mode", { isOn: "false" })).status).toBe(403);
  });

  test("a tenant sees the banner without its link, and cannot open the page", async () => {
    await enterByKubectl();
    expect(await hasBanner(users.tenant)).toBe(true);
    expect(await pageOf(users.admin)).toContain('href="/safe-mode"');
    expect(await pageOf(users.tenant)).not.toContain('href="/safe-mode"');
    expect((await users.tenant.open("/safe-mode")).status).toBe(403);
    expect((await users.tenant.open("/safe-mode", { isOn: "false" })).status).toBe(403);
  });

  test("the console does not offer to delete a ConfigMap that Flux would create again", async () => {
    await enterByKubectl({ "kustomize.toolkit.fluxcd.io/name": "network" });
    const preview = await users.admin.open("/safe-mode", { isOn: "false" });
    expect(preview.text).toContain("Flux (network) would create the ConfigMap again");
    expect(preview.html).not.toMatch(/<button(?![^>]* hidden)/);
  });
});
