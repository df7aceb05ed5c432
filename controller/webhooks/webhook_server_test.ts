import { afterEach, beforeEach, expect, test } from "bun:test";
import { X509Certificate } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { tlsPolicy } from "#server/tls/mod.ts";
import { WebhookServer } from "./webhook_server.ts";

const namespace = "metallb-system";
const secretName = "metallb-webhook-cert";
const today = Date.UTC(2026, 0, 2);
const dayMs = 86_400_000;
let api: MemoryApi;
let running: AsyncDisposableStack;

beforeEach(() => {
  api = new MemoryApi();
  running = new AsyncDisposableStack();
});
afterEach(() => running.disposeAsync());

function startReplica(role: "leader" | "standby", nowMs = today) {
  const [clock, log, events, end] = [
    new ManualClock(nowMs),
    keptLog(),
    new EventEmitter(),
    new AbortController(),
  ];
  const options = { hostname: "127.0.0.1", port: 0, serviceName: "hooks", secretName, policy: tlsPolicy() };
  const server = new WebhookServer(options, log, { shown: (pem) => events.emit("shown", pem) });
  const leadership = { leads: role === "leader", onChange() {} };
  void server.keepCertificate({
    client: api,
    namespace,
    log,
    clock,
    signal: end.signal,
    leadership,
    spawn() {},
  });
  running.defer(() => server.stop());
  running.defer(() => end.abort());
  const nextCertificate = async (): Promise<string> => (await once(events, "shown"))[0];
  return { server, clock, nextCertificate };
}

test("the leader replaces a deleted certificate after 15 s, and the standby serves the new one", async () => {
  const replicas = [startReplica("leader"), startReplica("standby")];
  const nextCertificates = () => Promise.all(replicas.map((replica) => replica.nextCertificate()));
  const [first] = await nextCertificates();
  await api.remove(resources.secrets, secretName, namespace);
  const [[ofLeader, ofStandby]] = await Promise.all([nextCertificates(), replicas[0].clock.advance(15_000)]);
  expect(ofLeader).not.toBe(first);
  expect(ofStandby).toBe(ofLeader);
});

test("a leader that may not watch the Secret replaces it within a minute", async () => {
  api.list = () => Promise.reject(new KubeError(403, "Forbidden", "the Role lacks the verb"));
  const { clock, nextCertificate } = startReplica("leader");
  const first = await nextCertificate();
  await api.remove(resources.secrets, secretName, namespace);
  const [second] = await Promise.all([nextCertificate(), clock.advance(60_000)]);
  expect(second).not.toBe(first);
});

test("the leader replaces a certificate that it created while its clock was ahead", async () => {
  const { clock, nextCertificate } = startReplica("leader", today + dayMs);
  await nextCertificate();
  clock.setWall(-dayMs);
  const [pem] = await Promise.all([nextCertificate(), clock.advance(60_000)]);
  expect(new X509Certificate(pem).validFromDate.getTime()).toBeLessThan(clock.now());
});

test("a standby whose clock is behind serves the leader's certificate", async () => {
  const ofLeader = await startReplica("leader").nextCertificate();
  expect(await startReplica("standby", today - dayMs).nextCertificate()).toBe(ofLeader);
});
