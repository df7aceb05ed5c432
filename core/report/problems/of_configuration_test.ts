import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { problems } from "./views.ts";

test.each([
  [undefined, []],
  [{ namespace: "lb" }, [{ code: "chart.not-applied", why: { params: { namespace: "lb" } } }]],
  [{ namespace: "lb", error: "wrong:\npool a" }, [{ code: "chart.job-failed", text: "wrong: pool a" }]],
])("Helm values that are not applied are a problem: %j", (unapplied, expected) => {
  const cluster = new TestCluster();
  cluster.send({ type: "ownPods", controllers: [], refusals: [], unapplied });
  expect(problems(cluster.state).filter(({ code }) => code.startsWith("chart."))).toMatchObject(expected);
});
