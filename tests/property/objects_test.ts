// @lane background
/** No object that the API server accepts makes a speaker or the controller throw, or harms another Service. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isAll } from "../run_all/runs.ts";
import { sliceOf } from "../simulation/objects.ts";
import { limitMs, simCommand } from "../simulation/sim_command.ts";

setDefaultTimeout(limitMs);
const { folder, sim } = simCommand("../property/objects/main.ts");

async function play(...flags: string[]): Promise<void> {
  const { output, exitCode } = await sim(...flags);
  expect(output).toMatch(/^[1-9]\d* steps played\n$/);
  expect(exitCode).toBe(0);
}

if (isAll)
  test("random Services, EndpointSlices, Nodes and Pods harm nothing else", () =>
    play("--seed", "1", "--runs", "50"));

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
