/** The probe of `metallb.io/endpoints-from`, against an API server that refuses anonymous requests, as K3s does. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { join } from "node:path";
import { askApiServer, readyAmong } from "#controller/leader/api_server_probe.ts";
import { type Credentials, connectKubernetes } from "#k8s/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";

const lacking = ControlPlane.missing();

describe.skipIf(lacking !== undefined)(`/readyz${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let credentials: Credentials;
  beforeAll(async () => {
    plane = await ControlPlane.start(undefined, { "anonymous-auth": false });
    ({ credentials } = await connectKubernetes({ kubeconfig: plane.kubeconfig, userAgent: "test" }));
  }, 180_000);
  afterAll(() => plane?.[Symbol.asyncDispose]());
  const ask = (given?: Credentials, port = plane.layout.ports.api) =>
    askApiServer({ address: "127.0.0.1", port }, "/readyz", given);
  const answer = (given?: Credentials, port?: number) =>
    eventually("it answers", () => ask(given, port), 30_000);

  let isEtcdStopped = false;
  beforeEach(async () => {
    if (isEtcdStopped) await plane.startPart("etcd");
    isEtcdStopped = false;
    await eventually("it is ready", () => plane.kubectl("get", "--raw=/readyz"), 120_000, 500);
  }, 180_000);

  test("is asked with our credentials, and a refusal counts only if no server is ready", async () => {
    const [ready, refused] = [await answer(credentials), await answer()];
    expect([ready.status, refused.status]).toEqual([200, 401]);
    expect(readyAmong([ready, refused, undefined])).toEqual([true, false, false]);
    expect(readyAmong([refused, undefined])).toEqual([true, false]);
  });

  test.each([
    ["of our cluster's API server", true, "kubernetes.default.svc", true],
    ["of another authority", false, "kubernetes.default.svc", false],
    ["of a kubelet", true, "node1", false],
  ])("a server with a certificate %s", async (_, isOfCluster, name, getsToken) => {
    const file = (each: string) => join(plane.layout.directory, each);
    await must([
      ...["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"],
      ...["-subj", "/CN=other", "-keyout", file("other.key"), "-out", file("other.crt")],
      ...["-addext", `subjectAltName=DNS:${name}`, "-addext", "basicConstraints=CA:FALSE"],
      ...(isOfCluster ? ["-CA", file("ca.crt"), "-CAkey", file("ca.key")] : []),
    ]);
    using server = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      tls: { cert: await Bun.file(file("other.crt")).text(), key: await Bun.file(file("other.key")).text() },
      fetch: ({ headers }) => new Response(String(headers.has("Authorization"))),
    });
    expect((await answer(credentials, server.port)).body).toBe(String(getsToken));
  });

  test("a server that has lost etcd is not ready, although it still refuses anonymous requests", async () => {
    isEtcdStopped = true;
    await plane.stopPart("etcd");
    await eventually("it is not ready", async () => !readyAmong([await ask(credentials)])[0], 60_000);
    expect((await answer()).status).toBe(401);
  }, 120_000);
});
