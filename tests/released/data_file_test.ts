import { afterAll, expect, test } from "bun:test";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createApiServer, DataFile } from "#sandbox/api_server/mod.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { recordedFolder } from "./recordings.ts";

const directory = temporaryDirectory("data");
afterAll(() => rmSync(directory, { recursive: true }));

test("a file of the first release opens with all objects, custom kinds and the key of its tokens", async () => {
  const released = join(recordedFolder, "data_file");
  const file = join(directory, "released.db");
  await Bun.write(file, Bun.gunzipSync(await Bun.file(join(released, "data.db.gz")).bytes()));
  const dataFile = DataFile.open(file);
  const api = createApiServer({ now: Date.now, dataFile });
  api.addToken("secret", { username: "admin", groups: ["system:masters"] });
  const get = async (path: string, token = "secret") => {
    const headers = { authorization: `Bearer ${token}` };
    return await api.fetch(new Request(`https://api${path}`, { headers }));
  };
  try {
    const lists: Record<string, unknown> = await Bun.file(join(released, "objects.json")).json();
    for (const [path, items] of Object.entries(lists))
      expect(await (await get(path)).json()).toMatchObject({ items });
    const { data } = await (await get("/api/v1/namespaces/default/configmaps/token")).json();
    expect((await get("/api", data.token)).status).toBe(200);
  } finally {
    api.close();
    dataFile.close();
  }
});
