/** Today's code opens the ConfigMap `metallb-history` that a controller of 0.10.0 wrote while pools, peers and a node came and went. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { parse } from "yaml";
import { decodeEntries, knownEntries, recentFormat } from "../../controller/history/stored.ts";
import { recordedFolder } from "./recordings.ts";

test("the stored history opens whole", async () => {
  const configMap = parse(await Bun.file(join(recordedFolder, "shared_history", "history.yaml")).text());
  const stored = Buffer.from(configMap.binaryData["format-1.json.gz"], "base64");
  const { entries } = JSON.parse(Buffer.from(Bun.gunzipSync(stored)).toString());
  const client = {
    get: async (_, name: string) => (name === configMap.metadata.name ? configMap : undefined),
  };
  const read = decodeEntries(recentFormat, (await recentFormat.read(client, "metallb-system")).text);
  expect(entries).not.toBeEmpty();
  expect(read.toReversed()).toEqual(entries);
  // No page has shown `causes`. It held the guesses by which 0.10.0 linked edits with outages.
  const shown = entries.map(({ causes: _, ...entry }) => entry);
  expect(knownEntries(read)).toHaveLength(entries.length);
  expect(knownEntries(read)).toEqual(expect.arrayContaining(shown));
});
