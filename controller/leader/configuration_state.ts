import { Deadline } from "#clock/mod.ts";
import { hasStoppedPolling } from "#core/cluster/mod.ts";
import { ConfigurationStateWriter, configurationResult } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import type { ControllerContext } from "../features/mod.ts";
import { publishedFailures, publishedReports, reportsAnnotation } from "../reading/published_reports.ts";

/** Publishing is delayed, because the speakers' reports come in bursts and it reads the check results of all Services. */
const publishAfterMs = { few: 1_000, many: 3_000 };
const manyServices = 2_000;
/** The kinds that MetalLB's controller validates; the speakers validate the others. */
const ownKinds: ReadonlySet<string> = new Set(["IPAddressPool", "Community"]);

/** Writes the controller's ConfigurationState: whether the configuration is valid, and the reports for `metallb status`. */
export function writeConfigurationState(context: ControllerContext): void {
  const { options, leadership } = context;
  leadership.setPublishError(undefined);
  const ownState = new ConfigurationStateWriter({
    ...context,
    podName: options.podName,
    component: { type: "controller" },
    onOutdated: (error) => leadership.setPublishError(error),
  });
  writeValidity(context, ownState);
  if (!options.isWebhookOnly) publishReports(context, ownState);
}

function writeValidity({ caches, loop, signal }: Context, ownState: ConfigurationStateWriter): void {
  const report = (): void => {
    const issues = loop.state.configuration?.issues.filter(({ kind }) => ownKinds.has(kind));
    if (issues) ownState.report(configurationResult(caches, issues, ["pools", "communities"]));
  };
  // A kind that could not be listed may not exist at all, and "ownFailures" follows a restart of this feature.
  const types: ReadonlySet<string> = new Set(["configuration", "contact", "ownFailures"]);
  loop.subscribe(({ event }) => types.has(event.type) && report(), signal);
}

function publishReports(context: ControllerContext, ownState: ConfigurationStateWriter): void {
  const { loop, features, podName, clock, signal } = context;
  const { state } = loop;
  const publishing = new Deadline(clock, signal, () => {
    const reports = hasStoppedPolling(state)
      ? undefined
      : features.call("published-reports", () => publishedReports(state, podName));
    ownState.annotate({ [reportsAnnotation]: reports ?? publishedFailures(state, podName) });
  });
  loop.subscribe(({ event }) => {
    const hasYoung = event.type === "endpoints" && state.endpointHistory.young().length > 0;
    if (hasYoung || (event.type !== "service" && event.type !== "endpoints"))
      publishing.within(publishAfterMs[state.byStatus.announced.size > manyServices ? "many" : "few"]);
  }, signal);
}
