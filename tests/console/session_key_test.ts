import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { sharedSessionKey } from "#controller/console/session_key.ts";
import { type KubeClient, KubeError, resources } from "#k8s/mod.ts";
import { fastClock, keptLog } from "#k8s/testing/mod.ts";
import { type ApiServer, createApiServer } from "#sandbox/api_server/mod.ts";

const namespace = "metallb-system";
const secretName = "metallb-webhook-cert";

describe("sharedSessionKey()", () => {
  let api: ApiServer;
  beforeEach(async () => {
    api = createApiServer({ now: () => Date.now() });
    await api.client.create(resources.namespaces, { metadata: { name: namespace } });
  });
  afterEach(() => api.close());

  const key = (client: Pick<KubeClient, "get" | "create" | "patch"> = api.client) =>
    sharedSessionKey(
      {
        ...{ client, namespace },
        log: keptLog(),
        clock: fastClock(100),
        signal: new AbortController().signal,
      },
      secretName,
    );

  test("replicas that start together share one key, and so does the next run", async () => {
    const keys = await Promise.all([key(), key(), key(), key()]);
    keys.push(await key());
    expect(new Set(keys.map((one) => Buffer.from(one).toString("hex"))).size).toBe(1);
    expect(keys[0]).toHaveLength(32);
  });

  test("the certificate in the Secret stays", async () => {
    const data = { "tls.crt": btoa("certificate") };
    await api.client.create(resources.secrets, { metadata: { name: secretName, namespace }, data });
    await key();
    const stored = await api.client.get(resources.secrets, secretName, namespace);
    expect(stored.data).toEqual({ ...data, "console.key": expect.any(String) });
  });

  test("an account that may not read the Secret gets its own key", async () => {
    const refuse = () => Promise.reject(new KubeError(403, "Forbidden", "no"));
    expect(await key({ get: refuse, create: refuse, patch: refuse })).toHaveLength(32);
  });

  test("retries while the API server is away", async () => {
    let failures = 3;
    const get: KubeClient["get"] = (...given) =>
      failures-- > 0 ? Promise.reject(new Error("ECONNREFUSED")) : api.client.get(...given);
    const first = await key({ ...clientOf(api), get });
    expect(await key()).toEqual(first);
  });
});

function clientOf({ client }: ApiServer): Pick<KubeClient, "create" | "patch"> {
  return {
    create: (...given) => client.create(...given),
    patch: (...given) => client.patch(...given),
  };
}
