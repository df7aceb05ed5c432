import { expect, test } from "bun:test";
import { ControlPlane } from "../harness/control_plane.ts";

const lacking = ControlPlane.missing();

test.skipIf(lacking !== undefined)(
  `a refused request of our account fails a test, unless it is intended${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    await using plane = await ControlPlane.start();
    await plane.kubectl("create", "namespace", "metallb-system");
    await plane.kubectl("-n", "metallb-system", "create", "serviceaccount", "speaker");
    const token = (await plane.kubectl("-n", "metallb-system", "create", "token", "speaker")).trim();
    const get = (path: string) => plane.tryKubectl([`--token=${token}`, "get", `--raw=${path}`]);

    await get("/version");
    await plane.audit.check();
    await plane.audit.intend(/^speaker list secrets: 403/);
    await get("/api/v1/secrets");
    await get("/api/v1/nodes/node1");
    await expect(plane.audit.check()).rejects.toThrow(
      /^The API server refused:\nspeaker get nodes\/node1: 403 [^\n]*$/,
    );
    await get("/api/v1/secrets");
    await expect(plane.audit.check()).rejects.toThrow("speaker list secrets: 403");
  },
  180_000,
);
