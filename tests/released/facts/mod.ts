/** The same functions describe a release and today's program. Each key names files in recorded/. */
import type { TestCluster } from "../../e2e/support/cluster.ts";
import { annotationFacts, exitCodeFacts, flagFacts } from "./command_line.ts";
import { chartFacts, customResourceFacts, manifestFacts } from "./installation.ts";
import { apiFacts, commandOutputFacts, metricFacts, objectFacts, openApiFacts } from "./running.ts";

export { sendTraffic, startExample } from "./running.ts";

export const factsOfTree: Record<string, (tree: string) => string[] | Promise<string[]>> = {
  flags: flagFacts,
  exit_codes: exitCodeFacts,
  annotations: annotationFacts,
  chart: chartFacts,
  manifests: manifestFacts,
  custom_resources: customResourceFacts,
};

export const factsOfCluster: Record<string, (cluster: TestCluster, tree: string) => Promise<string[]>> = {
  objects: objectFacts,
  metrics: metricFacts,
  api_answers: apiFacts,
  openapi: openApiFacts,
  command_output: commandOutputFacts,
};
