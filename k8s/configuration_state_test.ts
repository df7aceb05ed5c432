import { describe, expect, test } from "bun:test";
import { ConfigurationStateWriter, configurationStatus } from "./configuration_state.ts";
import { keptLog, ManualClock, MemoryApi } from "./testing/mod.ts";
import { KubeError, resources } from "./types.ts";

const namespace = "metallb-system";

function open(more = {}) {
  const [client, clock, log, ended] = [new MemoryApi(), new ManualClock(), keptLog(), new AbortController()];
  const component = { type: "speaker", node: "node1" } as const;
  const options = { client, namespace, component, podName: undefined, log, clock, signal: ended.signal };
  const writer = new ConfigurationStateWriter({ ...options, ...more });
  const [kind, stop] = [resources.configurationStates, () => ended.abort()];
  return { client, clock, log, writer, stop, stored: () => client.all(kind) };
}

describe("ConfigurationStateWriter", () => {
  test("writes only the last of several quick verdicts", async () => {
    const { client, clock, writer, stored, stop } = open();
    writer.report({ issues: ["one"] });
    writer.report({ issues: [] });
    await clock.advance(200);
    expect(client.writes).toEqual(["create speaker-node1", "patch status speaker-node1"]);
    expect(stored()).toMatchObject([{ status: { result: "Valid", errorSummary: "" } }]);
    stop();
  });

  test("has the condition SafeMode only while the speaker is in safe mode", async () => {
    const { clock, writer, stored, stop } = open();
    const egress = { feature: "egress", tables: ["inet metallb_egress"], routes: 2, routingRules: 1 };
    writer.report({ issues: [] });
    for (const kept of [undefined, [egress], [], undefined]) {
      writer.reportSafeMode(kept);
      await clock.advance(1_000);
      const safeMode = kept ? [{ type: "SafeMode", status: "True", message: JSON.stringify(kept) }] : [];
      const conditions = [{ type: "configReconcilerValid" }, ...safeMode];
      expect(stored()).toMatchObject([{ status: { result: "Valid", conditions } }]);
    }
    stop();
  });

  test("creates the object again when it is deleted with a former Pod", async () => {
    const { client, clock, writer, stored, stop } = open();
    const metadata = { name: "speaker-node1", namespace, ownerReferences: [] };
    client.put(resources.configurationStates, { metadata, status: { result: "Invalid" } });
    writer.report({ issues: [] });
    await clock.advance(1_000);
    client.drop(resources.configurationStates, "speaker-node1", namespace);
    await clock.advance(1_000);
    expect(stored()).toMatchObject([{ status: { result: "Valid" } }]);
    stop();
  });

  test("without the right to create it logs that once, and retries each minute", async () => {
    const { client, clock, log, writer, stop } = open();
    let calls = 0;
    client.refuse = () => {
      calls++;
      throw new KubeError(403, "Forbidden", "speaker cannot create configurationstates");
    };
    writer.report({ issues: [] });
    await clock.advance(301_000);
    expect(calls).toBe(6);
    expect(log.lines).toEqual([
      'warn cannot create ConfigurationState objects {"error":"KubeError: speaker cannot create configurationstates"}',
    ]);
    stop();
  });

  test.each([
    ["a missing right", new KubeError(403, "Forbidden", "controller cannot patch configurationstates")],
    ["an admission policy", new KubeError(422, "Invalid", "denied by policy")],
  ])("says for as long as %s keeps the annotations out of date", async (_, error) => {
    const said = [];
    const { client, clock, writer, stored, stop } = open({
      component: { type: "controller" },
      onOutdated: (why) => said.push(why),
    });
    const annotate = async (reports: string, waitMs: number) => {
      writer.annotate({ reports });
      await clock.advance(waitMs);
      return [stored()[0].metadata.annotations.reports, said.at(-1)];
    };
    writer.report({ issues: [] });
    expect(await annotate("well", 1_000)).toEqual(["well", undefined]);
    const { refuse } = client;
    client.refuse = () => {
      throw error;
    };
    expect(await annotate("conflict", 1_000)).toEqual(["well", error]);
    expect(await annotate("well", 10_000)).toEqual(["well", undefined]);
    expect(await annotate("silent", 10_000)).toEqual(["well", error]);
    client.refuse = refuse;
    expect(await annotate("silent", 61_000)).toEqual(["silent", undefined]);
    stop();
  });
});

describe("configurationStatus()", () => {
  const type = "poolReconcilerValid";

  test.each([
    ["Valid", { issues: [] }, "True", "Reconciled", ""],
    ["Invalid", { issues: ["one", "two"] }, "False", "ConfigurationError", "configuration error: one\ntwo"],
    ["Unknown", { issues: [], unknown: "cannot list" }, "Unknown", "InfraError", "cannot list"],
    [
      ...["Invalid", { issues: ["one"], unknown: "cannot list" }, "False", "ConfigurationError"],
      "configuration error: one",
    ],
  ] as const)("%s from %j", (result, given, status, reason, message) => {
    expect(configurationStatus(given, type)).toEqual({
      ...{ result, errorSummary: message },
      conditions: [{ type, status, reason, message }],
    } as never);
  });

  test("a message ends at the limit of metav1.Condition", () => {
    const { conditions } = configurationStatus({ issues: ["x".repeat(40_000)] }, type);
    expect(conditions[0]?.message.length).toBe(32_768);
  });
});
