import { Command } from "commander";

/** `metallb chart-job`: what the Job of k8s/chart/templates/configuration.yaml runs. */
export function chartJobCommand(version: string): Command {
  return new Command("chart-job")
    .description(
      "Create, update and delete the chart's pools, advertisements and peers to match the list in $METALLB_OBJECTS",
    )
    .action(async () => {
      const { connectKubernetes, errorMessage } = await import("#k8s/mod.ts");
      const { applyObjects } = await import("./chart_job/apply_objects.ts");
      const { recordResult } = await import("./chart_job/record_result.ts");
      const objects = process.env.METALLB_OBJECTS;
      if (!objects) throw new Error("METALLB_OBJECTS is not set; it must be a list of objects in JSON");
      const { client, namespace } = await connectKubernetes({
        namespace: process.env.METALLB_NAMESPACE,
        userAgent: `metallb/${version}`,
      });
      const applying = applyObjects(
        client,
        namespace,
        JSON.parse(objects),
        process.env.METALLB_REMOVE_IN_USE === "true",
      );
      const error = await applying.then(() => undefined, errorMessage);
      await recordResult(client, namespace, process.env.METALLB_REVISION ?? "", error);
      await applying;
    });
}
