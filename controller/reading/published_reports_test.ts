import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { parsePublishedReports, publishedReports } from "./published_reports.ts";

test("reports that are too long even when compressed are cut, and a silent speaker stays", () => {
  const cluster = new TestCluster();
  for (let node = 0; node < 100; node++) {
    const hashes = Array.from({ length: 100 }, (_, index) => Bun.SHA256.hash(`${node}/${index}`, "hex"));
    cluster.speaker(`node${node}`, { gateways: hashes });
  }
  const text = publishedReports(cluster.silence("node99").state, "controller-1");
  const pods = Object.keys(parsePublishedReports(text)?.speakers ?? {});
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(200_000);
  expect(pods.length).toBeWithin(30, 100);
  expect(pods).toContain("speaker-node99");
});

test.each([undefined, "", "{", "{}", "H4sI"])("the annotation %p holds no reports", (text) =>
  expect(parsePublishedReports(text)).toBeUndefined(),
);
