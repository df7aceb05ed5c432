/** Who may read a speaker's state and make it probe, with the shipped roles and the tokens of the sandbox's API server. */
import { afterAll, beforeAll, expect, test } from "bun:test";
import { speakerAudience } from "#core/cluster/mod.ts";
import { speakerState } from "#core/cluster/testing/mod.ts";
import { TokenReviewer } from "#k8s/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { apiAudience } from "#sandbox/api_server/tokens/mod.ts";
import { createSpeakerServer } from "#server/speaker/mod.ts";
import { speakerAuth } from "#speaker/access.ts";
import { ownNamespace, readManifest, resourceOf } from "../simulation/objects.ts";

const api = createApiServer({ now: Date.now });
const rbac = "rbac.authorization.k8s.io";
const create = (object) => api.client.create(resourceOf(object), object);
/** The ServiceAccounts besides those of the manifests, each with its ClusterRole. */
const accounts = {
  "metallb-system/viewer": "metallb-console-viewer",
  "metallb-system/admin": "metallb-console-admin",
  "default/support": "proxying",
  "default/root": "cluster-admin",
  "default/controller": undefined,
};

beforeAll(async () => {
  for (const file of ["namespace", "rbac", "console_roles"])
    for (const object of readManifest(`manifests/base/${file}.yaml`)) await create(object);
  const rules = [{ apiGroups: [""], resources: ["pods/proxy"], verbs: ["create"] }];
  await create({ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata: { name: "proxying" }, rules });
  for (const [account, role] of Object.entries(accounts)) {
    const [namespace, name] = account.split("/");
    await create({ apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace, name } });
    if (role)
      await create({
        apiVersion: `${rbac}/v1`,
        kind: "ClusterRoleBinding",
        metadata: { name },
        roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
        subjects: [{ kind: "ServiceAccount", namespace, name }],
      });
  }
});
afterAll(() => api.close());

function tokenOf(account: string, audience: string): string {
  const [namespace, name] = account.split("/");
  return api.accountToken({ namespace, name }, audience, 600);
}

/** Returns the answers to a request for the state, and to a probe. */
function ask(token: string, address: string): Promise<Response[]> {
  const app = createSpeakerServer({
    version: () => 1,
    state: () => speakerState({}),
    probe: async () => ({ status: 200, body: {} }),
    auth: speakerAuth(api.client, ownNamespace),
  });
  const headers = { Authorization: `Bearer ${token}` };
  const connection = { server: { requestIP: () => ({ address }) } };
  return Promise.all([
    app.request("/api/v1/state", { headers }, connection),
    app.request("/api/v1/probe", { headers, method: "POST", body: "{}" }, connection),
  ]);
}

const statuses = async (token: string, address: string) =>
  (await ask(token, address)).map(({ status }) => status);

test.each([
  ["metallb-system/controller", [200, 200]],
  ["metallb-system/speaker", [200, 403]],
  ["metallb-system/viewer", [200, 403]],
  ["metallb-system/admin", [200, 200]],
  ["default/support", [403, 200]],
  ["default/root", [200, 200]],
  ["default/controller", [403, 403]],
])("%s gets %j for the state and for a probe", async (account, expected) => {
  expect(await statuses(tokenOf(account, speakerAudience), "192.0.2.7")).toEqual(expected);
  for (const address of ["127.0.0.1", "::1", "::ffff:127.0.0.1"])
    expect(await statuses(tokenOf(account, apiAudience), address)).toEqual(expected);
});

test.each(["metallb-system/controller", "metallb-system/viewer", "metallb-system/admin", "default/root"])(
  "the token of %s for the API server is refused on the network, with advice",
  async (account) => {
    for (const answer of await ask(tokenOf(account, apiAudience), "192.0.2.7")) {
      expect(answer.status).toBe(403);
      expect(await answer.text()).toContain("--audience=metallb-speakers");
    }
  },
);

test("a token for another audience, or with a wrong signature, is not valid", async () => {
  const forged = tokenOf("metallb-system/controller", speakerAudience).replace(/[^.]+$/, "AAAA");
  for (const token of [tokenOf("metallb-system/controller", "vault"), forged])
    expect(await statuses(token, "192.0.2.7")).toEqual([401, 401]);
});

test("the console does not accept a token for the speakers", async () => {
  const token = tokenOf("metallb-system/controller", speakerAudience);
  expect(await new TokenReviewer(api.client).authenticate(token)).toBeUndefined();
});
