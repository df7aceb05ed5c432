import { addressCount } from "#core/config/mod.ts";
import { createLogger, type Logger, neighbourMacs } from "#io/mod.ts";
import {
  ApiContact,
  type Clock,
  ConfigurationStateWriter,
  configKinds,
  configVerdict,
  connectKubernetes,
  EventRecorder,
  type KubeClient,
  ownPod,
  type SpeakerCaches,
  speakerSelector,
  systemClock,
  watchForSpeaker,
} from "#k8s/mod.ts";
import { AnnouncementDriver } from "./announcement_driver.ts";
import { BfdPeers } from "./bfd.ts";
import { BgpSpeaker } from "./bgp/mod.ts";
import { type BgpStatuses, openBgpStatuses } from "./bgp_status/mod.ts";
import type { DataPlane } from "./data_plane/mod.ts";
import { Decisions } from "./decisions.ts";
import { DhcpPools } from "./dhcp/mod.ts";
import { SpeakerEvents } from "./events.ts";
import { L2Statuses } from "./l2_status/mod.ts";
import { type MemberlistBridge, openMemberlist } from "./memberlist_bridge.ts";
import { Members } from "./members.ts";
import { SpeakerMetrics } from "./metrics.ts";
import { NodeView } from "./node_view.ts";
import { openDataPlane } from "./open_data_plane.ts";
import type { SpeakerOptions, Surroundings } from "./options.ts";
import { AnnouncementRecord } from "./record.ts";
import { ringSecret } from "./ring_secret.ts";
import { Routes } from "./routes.ts";

/** Passed to every part of a speaker. */
interface Common {
  readonly node: string;
  readonly options: SpeakerOptions;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly metrics: SpeakerMetrics;
  readonly members: Members;
  readonly record: AnnouncementRecord;
  /** The state that the API serves changed. */
  changed(): void;
}

interface Connected extends Common {
  readonly client: KubeClient;
  /** MetalLB's namespace. */
  readonly namespace: string;
  readonly contact: ApiContact;
  readonly cluster: SpeakerCaches;
  readonly recorder: EventRecorder;
  /** Shared by all speakers. */
  readonly secret: Uint8Array | undefined;
  /** Undefined if announcements are only recorded. */
  readonly dataPlane: DataPlane | undefined;
}

interface Sessions {
  readonly bgp: BgpSpeaker;
  readonly bfd: BfdPeers;
  readonly routes: Routes;
  readonly bgpStatuses: BgpStatuses | undefined;
}

interface Deciding {
  readonly statuses: L2Statuses;
  readonly announcements: AnnouncementDriver;
  readonly decisions: Decisions;
  readonly dhcp: DhcpPools;
}

/** All parts of a speaker. */
export interface SpeakerParts extends Connected, Sessions, Deciding {
  readonly view: NodeView;
  /** Undefined if memberlist is disabled, or announcements are only recorded. */
  readonly memberlist: MemberlistBridge | undefined;
}

/** Connects to the cluster and the network, and connects the parts with each other. No decision is taken yet. */
export async function openParts(
  options: SpeakerOptions,
  surroundings: Surroundings,
  { signal, changed }: Pick<Common, "signal" | "changed">,
): Promise<SpeakerParts> {
  const { nodeName: node, recordOnly: isRecordOnly, isMemberlistDisabled = false } = options;
  const log = createLogger({ level: options.logLevel, component: "speaker" }).with({ node });
  const members = new Members(node, { isDisabled: isMemberlistDisabled });
  const connected = await connectCluster(
    {
      ...{ node, options, log, signal, changed, members, clock: surroundings.clock ?? systemClock },
      metrics: new SpeakerMetrics({ node, version: options.version }),
      record: new AnnouncementRecord(node, { isRecordOnly }),
    },
    surroundings,
  );
  const sessions = openSessions(connected);
  const view = new NodeView(members, options.memberlistPort + 1);
  connected.metrics.follow({ ...connected, ...sessions, view });
  const deciding = openDecisions(connected, sessions, view);
  const membersChanged = ({ isBack, isDecisive }: { isBack: boolean; isDecisive: boolean }) => {
    if (isDecisive) deciding.decisions.mark("nodes", ...(isBack ? (["announcement"] as const) : []));
    changed();
  };
  const memberlist = await openMemberlist(options, log, members, membersChanged, connected.secret);
  return { ...connected, ...sessions, ...deciding, view, memberlist };
}

/** Opens the API client with its caches, and the data plane. */
async function connectCluster(
  common: Common,
  { connect = connectKubernetes, dataPlaneOf = openDataPlane }: Surroundings,
): Promise<Connected> {
  const { node: host, options, log, clock, signal, metrics, changed } = common;
  const contact = new ApiContact({ part: "speaker", log, clock, changed, signal });
  metrics.watchContact(contact);
  const { client, namespace, ask } = await connect({
    ...{ clock, contact },
    kubeconfig: options.kubeconfig,
    namespace: options.namespace,
    userAgent: `metallb-speaker/${options.version}`,
    observe: (verb, resource, code, seconds) =>
      metrics.apiDuration.observe(seconds, { verb, resource, code }),
  });
  const speakerLabels = options.memberlistLabels || speakerSelector;
  const cluster = watchForSpeaker({ client, namespace, speakerLabels, log, signal, clock });
  contact.follow(Object.values(cluster), ask);
  const recorder = new EventRecorder(client, { component: "metallb-speaker", host, log, clock });
  const secret = options.recordOnly
    ? undefined
    : await ringSecret(options, { client, namespace, log, clock, signal });
  const dataPlane = await dataPlaneOf(options, log, secret);
  return { ...common, client, namespace, contact, cluster, recorder, secret, dataPlane };
}

/** Opens the BGP sessions and the parts around them. */
function openSessions({ dataPlane, ...connected }: Connected): Sessions {
  const { options, log, changed } = connected;
  const bgpStatuses = openBgpStatuses(connected);
  const bgp = new BgpSpeaker({
    nodeName: options.nodeName,
    onChange: () => {
      changed();
      bfd.follow();
      bgpStatuses?.sessions(bgp.sessions());
    },
    log: (level, peer, message) => log[level](message, { protocol: "bgp", peer }),
  });
  const bfd = new BfdPeers({ bgp, send: (sessions) => dataPlane?.bfd(sessions), log, changed });
  const routes = new Routes(bgp);
  routes.onServicePeers((service, peers) => bgpStatuses?.servicePeers(service, peers));
  return { bgp, bfd, routes, bgpStatuses };
}

/** Opens the parts that decide and those that apply the decisions. */
function openDecisions(connected: Connected, { routes, bfd }: Sessions, view: NodeView): Deciding {
  const { node, options, client, namespace, cluster, recorder, clock } = connected;
  const { podName } = options;
  const statuses = new L2Statuses({
    ...connected,
    informer: cluster.l2Statuses,
    isSplit: (service) => addressCount(cluster.services.get(service)?.annotations ?? {}) !== 1,
    pod: ownPod(client, namespace, podName),
    isRecordOnly: options.recordOnly,
  });
  const service = (key: string) => cluster.services.get(key);
  const events = new SpeakerEvents({ recorder, node, service, clock });
  const announcements = new AnnouncementDriver({
    ...{ ...connected, routes, statuses, events },
    neighbourMacs,
  });
  const component = { type: "speaker", node } as const;
  const configurationState = new ConfigurationStateWriter({ ...connected, component, podName });
  const dhcp = new DhcpPools({ ...connected, interfaces: () => view.interfaces });
  const decisions = new Decisions({
    ...{ ...connected, announcements, statuses, routes, dhcp },
    watchPeers: (peers, profiles) => bfd.setPeers(peers, profiles),
    judged: (issues) => configurationState.report(configVerdict(cluster, issues, configKinds)),
  });
  return { statuses, announcements, decisions, dhcp };
}
