// @lane background
/** No object that the API server accepts makes a speaker or the controller throw, or harms another Service. */
import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isAll } from "../run_all/runs.ts";
import { sliceOf } from "../simulation/objects.ts";
import { limitMs } from "../simulation/sim_command.ts";

setDefaultTimeout(limitMs);
const folder = mkdtempSync(join(tmpdir(), "mlbt-objects-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function play(...flags: string[]): Promise<void> {
  const child = Bun.spawn([process.execPath, join(import.meta.dir, "objects/main.ts"), ...flags], {
    // In runs this short, the last tier of the JIT costs more than it saves.
    env: { ...process.env, TMPDIR: folder, BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1" },
  });
  expect(await child.stdout.text()).toMatch(/^[1-9]\d* steps played\n$/);
  expect(await child.exited).toBe(0);
}

test("random Services, EndpointSlices, Nodes and Pods harm nothing else", () =>
  play("--seed", "1", "--runs", isAll ? "50" : "2"));

test("an address with a leading zero in a status ends no speaker", () => {
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "odd-1", namespace: "default" },
    spec: { type: "LoadBalancer", ports: [{ port: 80 }] },
  };
  const status = { loadBalancer: { ingress: [{ ip: "192.168.200.002" }] } };
  const steps = [
    { do: "write", object: sliceOf("odd-1", ["node2"], true) },
    { do: "write", object: service },
    { do: "stop-controller" },
    { do: "write", object: { ...service, status }, statusManager: "controller" },
    { do: "restart-speakers" },
  ];
  const file = join(folder, "steps.json");
  writeFileSync(file, JSON.stringify(steps));
  return play("--replay", file);
});
