import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ManualClock } from "#k8s/testing/mod.ts";
import { StartupFiles } from "./startup_files.ts";
import { Version } from "./status.ts";

const folder = mkdtempSync(join(tmpdir(), "mlbt-startup-files-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("it reports a file that has changed or appeared, until the change is undone", async () => {
  const [present, absent] = [join(folder, "present"), join(folder, "absent")];
  writeFileSync(present, "first");
  const clock = new ManualClock();
  const version = new Version(clock);
  const files = new StartupFiles([present, absent]);
  void files.watch({ clock, version, signal: new AbortController().signal });
  await clock.advance(60_000);
  expect([files.changed, version.number]).toEqual([[], 1]);
  for (const path of [present, absent]) writeFileSync(path, "second");
  await clock.advance(60_000);
  expect([files.changed, version.number]).toEqual([[present, absent], 2]);
  writeFileSync(present, "first");
  await clock.advance(60_000);
  expect(files.changed).toEqual([absent]);
});
