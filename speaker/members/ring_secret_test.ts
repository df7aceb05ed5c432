import { afterAll, afterEach, describe, expect, test } from "bun:test";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi, settle } from "#k8s/testing/mod.ts";
import { heartbeatKey } from "../data_plane/heartbeat_key.ts";
import { ringSecret } from "./ring_secret.ts";

const folder = mkdtempSync(join(tmpdir(), "mlbt-secret-"));
const namespace = "metallb-system";
const at = { secretKeyPath: folder };
const file = join(folder, "secretkey");
afterEach(() => rmSync(file, { force: true, recursive: true }));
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
    // Each attempt reads the real file system, which the manual clock does not wait for.
    while (found === "nothing yet") await clock.advance(1_000);
    expect(found).toBe("s3cret");
  });

  test("has no secret only if no folder is configured", async () => {
    expect(await ringSecret({}, open().connection)).toBeUndefined();
  });

  test.each([
    ["missing", () => {}],
    ["empty", () => writeFileSync(file, "")],
    ["unreadable", () => mkdirSync(file)],
  ])(
    "waits while Secrets may not be read and the file is %s, and then takes the file",
    async (_, prepare) => {
      const { connection, clock, log } = open();
      let attempts = 0;
      const client = {
        list: async () => {
          attempts++;
          throw new KubeError(403, "Forbidden", 'User "speaker" cannot list resource "secrets"');
        },
      };
      prepare();
      let found: string | undefined = "nothing yet";
      void ringSecret(at, { ...connection, client }).then((secret) => {
        found = text(secret);
      });
      while (attempts < 5 && found === "nothing yet") await clock.advance(1_000);
      expect(found).toBe("nothing yet");
      expect(log.lines.filter((line) => line.includes("cannot list resource"))).toHaveLength(1);
      rmSync(file, { force: true, recursive: true });
      writeFileSync(file, "s3cret");
      while (found === "nothing yet") await clock.advance(1_000);
      expect(found).toBe("s3cret");
    },
  );

  test("fails, and does not go on without a key, if the speaker ends while it waits", async () => {
    const waiting = ringSecret(at, { ...open().connection, signal: AbortSignal.abort() });
    await expect(waiting).rejects.toThrow();
  });

  test("takes the mounted file, of which a line end at the end is no part of the heartbeats' key", async () => {
    const { connection } = open();
    writeFileSync(file, "s3cret\n");
    const secret = await ringSecret(at, connection);
    expect(text(secret)).toBe("s3cret\n");
    expect(heartbeatKey(secret)).toEqual(heartbeatKey(new TextEncoder().encode("s3cret")));
    expect(heartbeatKey(secret)).not.toEqual(heartbeatKey(undefined));
  });
});
