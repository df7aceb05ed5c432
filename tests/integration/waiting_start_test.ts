/** The kubelet's probes while a part waits at its start. `tests/cluster/own_pods_test.ts` has the real kubelet. */
import { expect, test } from "bun:test";
import { runController } from "#controller/mod.ts";
import { runSpeaker } from "#speaker/mod.ts";
import { freePorts } from "../cluster/harness/control_plane.ts";

test.each([
  ["controller", runController],
  ["speaker", runSpeaker],
])("a %s that waits is alive and not ready, and frees the port if its start fails", async (_, run) => {
  const { api: healthPort } = freePorts();
  const waiting = Promise.withResolvers();
  const connection = Promise.withResolvers();
  const connect = () => {
    waiting.resolve();
    return connection.promise;
  };
  const options = {
    healthPort,
    hostname: "127.0.0.1",
    nodeName: "node1",
    version: "test",
    logLevel: "error",
  };
  const started = run(options, { connect });
  await Promise.race([waiting.promise, started]);
  const statusOf = async (path: string) => (await fetch(`http://127.0.0.1:${healthPort}${path}`)).status;
  expect([await statusOf("/livez"), await statusOf("/readyz")]).toEqual([200, 503]);
  connection.reject(new Error("no credentials"));
  await expect(started).rejects.toThrow("no credentials");
  Bun.listen({ hostname: "127.0.0.1", port: healthPort, socket: { data() {} } }).stop();
});
