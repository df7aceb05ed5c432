/** Today's code opens the ConfigMap `metallb-history` that a controller of 0.10.0 wrote while pools, peers and a node came and went. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { parse } from "yaml";
import { decodeHistory, historyFormat } from "../../controller/history/sharing.ts";
import { recordedFolder } from "./recordings.ts";

test("the stored history opens whole", async () => {
  const configMap = parse(await Bun.file(join(recordedFolder, "shared_history", "history.yaml")).text());
  const stored = Buffer.from(configMap.binaryData["format-1.json.gz"], "base64");
  const { entries } = JSON.parse(Buffer.from(Bun.gunzipSync(stored)).toString());
  const client = {
    get: async (_, name: string) => (name === configMap.metadata.name ? configMap : undefined),
  };
  const opened = decodeHistory((await historyFormat.read(client, "metallb-system")).text);
  expect(entries).not.toBeEmpty();
  expect(opened).toHaveLength(entries.length);
  expect(opened).toEqual(expect.arrayContaining(entries.map((entry) => expect.objectContaining(entry))));
});
