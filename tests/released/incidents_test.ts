/** A controller of 0.5.0 wrote the ConfigMap while nodes were cut off, and a Service lost its Pods and its advertisement. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { parse } from "yaml";
import { incidentsOf } from "#core/incidents/mod.ts";
import { decode, encode, readStored } from "../../controller/incidents/stored.ts";
import { folderOf } from "./recordings.ts";
import { releases } from "./release.ts";

const read = (file: string): Promise<string> => Bun.file(join(folderOf(releases[5]), file)).text();
const unpacked = (text: string) =>
  JSON.parse(Buffer.from(Bun.gunzipSync(Buffer.from(text, "base64"))).toString());

const configMap = parse(await read("incidents.yaml"));
const written = unpacked(configMap.binaryData["format-1.json.gz"]);
const client = { get: async (_, name: string) => (name === configMap.metadata.name ? configMap : undefined) };
const open = async () => decode((await readStored(client, "metallb-system")).text);

test("a record of format 1 opens whole, and is written again without a loss", async () => {
  const again = unpacked(encode(await open(), written.at, written.by));
  for (const list of ["observed", "faults", "outages"]) {
    expect(written[list]).not.toBeEmpty();
    expect(again[list]).toHaveLength(written[list].length);
    expect(again[list]).toEqual(
      expect.arrayContaining(written[list].map((row) => expect.objectContaining(row))),
    );
  }
  expect(again.unknownUntil).toEqual(written.unknownUntil);
});

test("its incidents keep the ids that the release gave them", async () => {
  const ids = incidentsOf(await open(), { since: 0 }).map(({ id }) => id);
  expect(ids).toEqual((await read("incident_ids.txt")).trim().split("\n"));
});
