/**
 * BFD in the real data-plane worker, beside a main thread that is idle or busy; one JSON command and answer
 * per line.
 */

import type { BfdSessionSettings, BfdSessionStatus } from "#core/speaker/mod.ts";
import { DataPlane } from "#speaker/data_plane/mod.ts";
import { benchWorkerOptions, setBusy } from "./main_thread.ts";

export type BenchCommand =
  | { do: "sessions"; sessions: BfdSessionSettings[] }
  | { do: "busy"; isBusy: boolean }
  | { do: "look" };

export interface BenchState {
  up: number;
  /** Epoch ms at which each session that is down went down. */
  downAt: number[];
  /** Times that a session went down. */
  downs: number;
}

const reports = new Map<string, BfdSessionStatus>();
const dataPlane = new DataPlane(benchWorkerOptions);
dataPlane.onEvent((report) => {
  if (report.type === "bfd") for (const each of report.sessions) reports.set(each.key, each);
  else if (report.type === "problem") console.error(report.message);
});

function obey(command: BenchCommand): BenchState {
  if (command.do === "sessions") dataPlane.send({ do: "set-bfd-sessions", sessions: command.sessions });
  else if (command.do === "busy") setBusy(command.isBusy);
  const all = [...reports.values()];
  return {
    up: all.filter(({ state, remoteState }) => state === "Up" && remoteState === "Up").length,
    downAt: all.filter(({ state }) => state === "Down").map(({ since }) => since),
    downs: all.reduce((sum, { counters }) => sum + counters.down, 0),
  };
}

for await (const line of console) {
  process.stdout.write(`${JSON.stringify(obey(JSON.parse(line) as BenchCommand))}\n`);
}
