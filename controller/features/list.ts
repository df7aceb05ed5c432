/*
 * The controller's optional features. Leader election, the watches, the configuration, allocation and the status of Services are
 * essential, and work with all of these stopped. A feature that is added to a list is supervised.
 */

import type { Topic } from "#core/report/mod.ts";
import { watchMemoryLimit } from "#io/mod.ts";
import type { EventRecorder } from "#k8s/mod.ts";
import { AddressRecordKeeper } from "../address_record.ts";
import { followChanges } from "../console/live_updates.ts";
import { ServiceEvents } from "../console/service_events.ts";
import { avoidDeadApiServers } from "../dead_api_servers.ts";
import { DeadPodReadiness } from "../dead_pod_readiness.ts";
import { HelmValuesKeeper } from "../helm_values/mod.ts";
import { HistoryRecorder } from "../history/mod.ts";
import { closeStoredRecord, IncidentRecorder } from "../incidents/mod.ts";
import { startEvents } from "../leader/allocation_events.ts";
import { ApiServerEndpoints } from "../leader/api_server_endpoints.ts";
import { ConfigurationEvents } from "../leader/configuration_events.ts";
import { writeConfigurationState } from "../leader/configuration_state.ts";
import { writeConfigurationStatus } from "../leader/configuration_status.ts";
import { OtherWriters } from "../leader/other_writers.ts";
import { writePoolStatus } from "../leader/pool_status.ts";
import { Notifier } from "../notifications/mod.ts";
import { ownPodsOnDemand } from "../own_pods.ts";
import { followLeaderFindings, leaderFindings } from "../reading/leader_findings.ts";
import { Shadow } from "../shadow/mod.ts";
import { nodeAnswers, speakerFetch } from "../speaker_link.ts";
import { forgetReports, SpeakerPolls } from "../speaker_polls.ts";
import { speakerTokenIn } from "../speaker_token.ts";
import type { ControllerContext, FeatureList, LeaderContext } from "./feature.ts";

/** The features that run on every replica. */
export const replicaFeatures: FeatureList<ControllerContext> = {
  metrics: { start: ({ metrics, loop }) => metrics.follow(loop) },
  "address-record": {
    start: (context) =>
      new AddressRecordKeeper(context, changesCluster(context) ? context.leadership : undefined),
  },
  "speaker-polls": {
    isEnabled: ({ options }) => !options.isShadow,
    start(context) {
      const { options, clock, lasting } = context;
      const token = speakerTokenIn(options.speakerTokenFile, clock);
      const polls = new SpeakerPolls(context, speakerFetch(), token, options.marksDeadPods);
      polls.watched(lasting.isConsoleOpen);
      return polls;
    },
    whenStopped: ({ loop }) => forgetReports(loop),
  },
  // It comes before the features that write after a node's death, so that their requests already avoid a dead API server.
  "dead-api-servers": { start: avoidDeadApiServers },
  // This is a feature of its own, so that Pods get their readiness back although the next feature has stopped.
  "pod-readiness-restore": { isEnabled: setsPodsNotReady, start: (context) => context },
  "dead-node-pods": {
    isEnabled: setsPodsNotReady,
    start: (context) =>
      new DeadPodReadiness(context, {
        podName: context.podName,
        isHostAnswering: nodeAnswers,
        spawnRestore: (task) => context.features.call("pod-readiness-restore", (own) => own.spawn(task(own))),
      }),
    whenStopped: ({ loop }) => loop.send({ type: "settingNotReadyStopped" }),
  },
  shadow: {
    isEnabled: ({ options }) => options.isShadow === true,
    start(context) {
      const shadow = new Shadow(context);
      shadow.onChange(() => updateConsole(context, "services"));
      context.spawn(shadow.run());
      return shadow;
    },
    whenStopped: ({ loop }) => forgetReports(loop),
  },
  incidents: {
    start(context) {
      const { leadership, features, lasting } = context;
      const recorder = new IncidentRecorder(context, leadership, changesCluster(context), lasting.incidents);
      recorder.onChange(() => {
        features.call("history", (history) => history.incidentsChanged());
        updateConsole(context, "history");
      });
      return recorder;
    },
    async whenStopped(context, recorder) {
      const { leadership, lasting, namespace, clock } = context;
      if (recorder) lasting.incidents = recorder.closedRecord();
      if (leadership.leads && changesCluster(context))
        await closeStoredRecord(leadership.client, namespace, lasting.incidents, Math.round(clock.now()));
    },
  },
  history: {
    start(context) {
      const incidents = {
        get record() {
          return incidentRecord(context);
        },
        get seesCluster() {
          return context.features.call("incidents", (recorder) => recorder.seesCluster) ?? false;
        },
      };
      const shared = changesCluster(context) ? context : undefined;
      const history = new HistoryRecorder({ ...context, incidents }, context.lasting.history, shared);
      history.onChange(() => updateConsole(context, "history"));
      return history;
    },
  },
  notifications: {
    isEnabled: (context) => context.options.notificationUrlFile !== undefined && changesCluster(context),
    start: (context) =>
      new Notifier(context, context.options.notificationUrlFile ?? "", () => incidentRecord(context)),
    whenStopped: ({ loop }) => loop.send({ type: "notifications" }),
  },
  "console-updates": { start: followChanges },
  "console-events": {
    start: (context) => new ServiceEvents(context, () => updateConsole(context, "services")),
  },
  "controller-pods": {
    // In shadow mode the Pods are those of MetalLB.
    isEnabled: ({ options }) => !options.isShadow,
    start: ownPodsOnDemand,
    whenStopped: ({ loop }) => loop.send({ type: "ownPods", controllers: [], refusals: [] }),
  },
  "memory-watch": {
    start(context) {
      const { loop, podName } = context;
      watchMemoryLimit(context, (isFull) =>
        loop.send({ type: "fullController", name: isFull ? podName : undefined }),
      );
    },
    whenStopped: ({ loop }) => loop.send({ type: "fullController", name: undefined }),
  },
  "admission-warnings": { isEnabled: servesWebhooks, start() {} },
  "webhook-certificate": {
    isEnabled: servesWebhooks,
    start(context) {
      const { webhooks, leadership, spawn } = context;
      if (webhooks) spawn(webhooks.keepCertificate({ ...context, client: leadership.client }));
    },
    whenStopped: ({ webhooks }) => webhooks?.stopWaiting(),
  },
};

/** The features that run while this replica leads. */
export const leaderFeatures: FeatureList<LeaderContext> = {
  "other-writers": {
    isEnabled: changesCluster,
    start: (context) => new OtherWriters(context, (service) => resumeWrite(context, service)),
    whenStopped(context) {
      const { loop } = context;
      for (const service of [...loop.state.otherWriters.keys()]) loop.send({ type: "otherWriter", service });
      // The feature may have paused these writes.
      for (const { service, needsWrite } of loop.state.allocations.decisions())
        if (needsWrite) resumeWrite(context, service);
    },
  },
  events: { start: startEvents },
  "published-reports": { isEnabled: changesCluster, start() {} },
  "configuration-state": {
    start: writeConfigurationState,
    // The published reports stay in the object, so `metallb status` must learn from the Lease that they are out of date.
    whenStopped: ({ leadership }) =>
      leadership.setPublishError(new Error("its feature configuration-state has stopped because of a bug")),
  },
  "configuration-events": { start: (context) => new ConfigurationEvents(context, recorderOf(context)) },
  "api-server-endpoints": {
    isEnabled: changesCluster,
    start: (context) => new ApiServerEndpoints(context),
    // The EndpointSlices stay, as they do while no controller runs.
    whenStopped: ({ loop }) => loop.send({ type: "apiAddress", findings: [] }),
  },
  "helm-values": {
    isEnabled: (context) => context.options.appliesHelmValues === true && changesCluster(context),
    start: (context) => new HelmValuesKeeper(context),
    whenStopped: ({ loop }) => loop.send({ type: "helmValues" }),
  },
  "pool-status": {
    isEnabled: changesCluster,
    start: (context) => writePoolStatus(context, recorderOf(context)),
  },
  "configuration-status": {
    isEnabled: changesCluster,
    start: (context) => writeConfigurationStatus(context, context.configuration),
  },
};

/** The features that run while another replica leads, and in shadow mode. */
export const standbyFeatures: FeatureList<ControllerContext> = {
  "configuration-log": { start: (context) => new ConfigurationEvents(context) },
  "leader-findings": {
    isEnabled: changesCluster,
    start: followLeaderFindings,
    whenStopped({ loop }) {
      for (const event of leaderFindings(loop.state, undefined)) loop.send(event);
    },
  },
};

/** The current record of incidents. While the feature "incidents" is stopped, the record shows that time as not observed. */
export function incidentRecord({ features, lasting }: ControllerContext): IncidentRecorder["record"] {
  return features.call("incidents", (recorder) => recorder.record) ?? lasting.incidents;
}

function changesCluster({ options }: ControllerContext): boolean {
  return !options.isShadow && !options.isWebhookOnly;
}

function setsPodsNotReady(context: ControllerContext): boolean {
  return context.options.marksDeadPods === true && changesCluster(context);
}

function servesWebhooks({ webhooks }: ControllerContext): boolean {
  return webhooks !== undefined;
}

/** The status writer is essential, so it runs outside the feature, where an exception ends the process. */
function resumeWrite({ writer }: LeaderContext, service: string): void {
  queueMicrotask(() => writer.enqueue(service));
}

function updateConsole({ features }: ControllerContext, topic: Topic): void {
  features.call("console-updates", (notify) => notify([topic]));
}

function recorderOf({ features }: ControllerContext): Pick<EventRecorder, "record"> {
  return { record: (...event) => features.call("events", (recorder) => recorder.record(...event)) };
}
