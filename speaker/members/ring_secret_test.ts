import { afterAll, afterEach, describe, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi, settle } from "#k8s/testing/mod.ts";
import { heartbeatKey } from "../data_plane/heartbeat_key.ts";
import { ringSecret } from "./ring_secret.ts";

const folder = mkdtempSync(join(tmpdir(), "mlbt-secret-"));
const namespace = "metallb-system";
const at = { secretKeyPath: folder };
afterEach(() => rmSync(join(folder, "secretkey"), { force: true }));
afterAll(() => rmSync(folder, { recursive: true }));
const text = (bytes: Uint8Array | undefined) => bytes && new TextDecoder().decode(bytes);

function open() {
  const [api, clock, log] = [new MemoryApi(), new ManualClock(), keptLog()];
  return {
    api,
    clock,
    log,
    connection: { client: api, namespace, log, clock, signal: new AbortController().signal },
  };
}

describe("ringSecret()", () => {
  test("waits at a first start until the controller has created the Secret", async () => {
    const { api, clock, log, connection } = open();
    let found: string | undefined = "nothing yet";
    void ringSecret({ secretKeyPath: folder, memberlistSecretName: "blue-memberlist" }, connection).then(
      (secret) => {
        found = text(secret);
      },
    );
    while (log.lines.length === 0) await settle();
    await clock.advance(120_000);
    expect(found).toBe("nothing yet");
    expect(log.lines[0]).toContain("waiting for the speakers' secret");
    const data = { secretkey: btoa("s3cret") };
    api.put(resources.secrets, { metadata: { name: "blue-memberlist", namespace }, data });
    await clock.advance(2_000);
    await settle();
    expect(found).toBe("s3cret");
  });

  test("continues without a secret if Secrets may not be read, or if none is configured", async () => {
    const { connection } = open();
    const client = {
      list: async () => {
        throw new KubeError(403, "Forbidden", 'User "speaker" cannot list resource "secrets"');
      },
    };
    expect(await ringSecret(at, { ...connection, client })).toBeUndefined();
    expect(await ringSecret({}, connection)).toBeUndefined();
  });

  test("takes the mounted file, of which a line end at the end is no part of the heartbeats' key", async () => {
    const { connection } = open();
    writeFileSync(join(folder, "secretkey"), "s3cret\n");
    const secret = await ringSecret(at, connection);
    expect(text(secret)).toBe("s3cret\n");
    expect(heartbeatKey(secret)).toEqual(heartbeatKey(new TextEncoder().encode("s3cret")));
    expect(heartbeatKey(secret)).not.toEqual(heartbeatKey(undefined));
  });
});
