/**
 * Today's code opens the ConfigMaps of incidents that earlier controllers wrote. With 0.5.0, nodes were cut off, and a Service lost
 * its Pods and its advertisement. With 0.8.0, a node's second card lost its carrier, and later some of its packets.
 */
import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { parse } from "yaml";
import { type IncidentRecord, incidentsOf } from "#core/incidents/mod.ts";
import { incidentCause } from "#core/report/shapes/mod.ts";
import { words } from "#server/mod.ts";
import { decode, encode, incidentsFormat } from "../../controller/incidents/stored.ts";
import { incidentCauseText } from "../../server/incident_text.ts";
import { recordedFolder } from "./recordings.ts";

const recorded = { "0.5.0": "incidents_of_nodes", "0.8.0": "incidents_of_cards" };

const read = (sample: string, file: string): Promise<string> =>
  Bun.file(join(recordedFolder, sample, file)).text();
const configMapOf = async (sample: string) => parse(await read(sample, "incidents.yaml"));
const unpacked = (text: string) =>
  JSON.parse(Buffer.from(Bun.gunzipSync(Buffer.from(text, "base64"))).toString());

async function open(sample: string): Promise<IncidentRecord> {
  const configMap = await configMapOf(sample);
  const client = {
    get: async (_, name: string) => (name === configMap.metadata.name ? configMap : undefined),
  };
  return decode((await incidentsFormat.read(client, "metallb-system")).text);
}

describe.each(Object.entries(recorded))("the record of %s", (_, sample) => {
  test("opens whole, and is written again without a loss", async () => {
    const written = unpacked((await configMapOf(sample)).binaryData["format-1.json.gz"]);
    const again = unpacked(encode(await open(sample), written.at, written.by));
    for (const list of ["observed", "faults", "outages"]) {
      expect(written[list]).not.toBeEmpty();
      expect(again[list]).toHaveLength(written[list].length);
      expect(again[list]).toEqual(
        expect.arrayContaining(written[list].map((row) => expect.objectContaining(row))),
      );
    }
    expect(again.unknownUntil).toEqual(written.unknownUntil);
  });

  test("has incidents that keep the ids that the release gave them", async () => {
    const ids = incidentsOf(await open(sample), { since: 0 }).map(({ id }) => id);
    expect(ids).toEqual((await read(sample, "incident_ids.txt")).trim().split("\n"));
  });
});

test.each(["network.no-carrier", "network.packet-loss"])(
  "a stored incident with the cause %s still names its node and its card in both languages",
  async (cause) => {
    const incidents = incidentsOf(await open(recorded["0.8.0"]), { since: 0 });
    const incident = incidents.find((each) => incidentCause(each) === cause);
    expect(incident.endedAt).toBeGreaterThan(incident.startedAt);
    for (const language of ["en", "ko"]) {
      const text = incidentCauseText(incident, incident.endedAt, words(language));
      expect(text).toContain(incident.fault.nodes[0]);
      expect(text).toContain("eth1");
      expect(text).not.toMatch(/[{}]|undefined/);
    }
  },
);
