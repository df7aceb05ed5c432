import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { problems } from "./views.ts";

test.each([
  [{}, []],
  [{ refusal: "wrong" }, [{ code: "chart.not-applied", text: "wrong" }]],
  [
    { keptEdits: [{ kind: "IPAddressPool", name: "a", text: "used" }] },
    [{ code: "chart.edit-kept", subject: "a" }],
  ],
])("Helm values that are not applied are a problem: %j", (found, expected) => {
  const cluster = new TestCluster().send({ type: "helmValues", ...found });
  expect(problems(cluster.state).filter(({ code }) => code.startsWith("chart."))).toMatchObject(expected);
});
