import type { Logger } from "#io/mod.ts";
import type { AnnouncementDriver } from "./announcement_driver.ts";
import type { BfdPeers } from "./bfd.ts";
import type { Report } from "./data_plane/mod.ts";
import type { Decisions } from "./decisions.ts";
import type { MemberlistBridge } from "./memberlist_bridge.ts";
import type { Members } from "./members.ts";
import type { SpeakerMetrics } from "./metrics.ts";
import type { NodeView } from "./node_view.ts";
import type { AnnouncementRecord } from "./record.ts";

interface Parts {
  readonly node: string;
  readonly members: Members;
  readonly record: AnnouncementRecord;
  readonly announcements: AnnouncementDriver;
  readonly decisions: Decisions;
  readonly view: NodeView;
  readonly bfd: Pick<BfdPeers, "update">;
  readonly memberlist: Pick<MemberlistBridge, "judged"> | undefined;
  readonly metrics: Pick<SpeakerMetrics, "ringVerdicts">;
  readonly log: Logger;
  /** Called once, when every live speaker has had time to send a heartbeat. */
  settled(): void;
  /** The state that the API serves changed. */
  changed(): void;
  /** Only its counters and round trips did. */
  refreshed(): void;
}

type Handlers = { readonly [Type in Report["type"]]: (report: Extract<Report, { type: Type }>) => void };

/** Passes each report of the data plane to the part that it concerns. */
export function reportHandler(parts: Parts): (report: Report) => void {
  const { members, record, announcements, decisions, view, log, changed } = parts;
  const handlers: Handlers = {
    ready() {},
    settled() {
      members.settle();
      parts.settled();
      decisions.mark("nodes");
      changed();
    },
    member({ node, state, lastHeardAt, at }) {
      log.info("fellow speaker", { member: node, state });
      const isBack = members.updateFromRing(node, state, lastHeardAt, at);
      if (state === "alive") announcements.speakerBack(node);
      else decisions.speakerLost(node);
      // After a partition both sides announce, so the remaining announcer sends its frames again.
      decisions.mark("nodes", ...(isBack ? (["announcement"] as const) : []));
      parts.memberlist?.judged(node, state);
      changed();
    },
    facts(report) {
      const { node, facts } = report;
      if (node === parts.node) view.setFacts(facts);
      announcements.facts(report);
      decisions.setFacts(node, facts);
      changed();
    },
    ring({ ring, isRefresh }) {
      parts.metrics.ringVerdicts.inc(view.setRing(ring));
      if (isRefresh) parts.refreshed();
      else changed();
    },
    interfaces(report) {
      view.setInterfaces(report.interfaces);
      announcements.interfaces(report);
      changed();
    },
    taken: (report) => announcements.taken(report),
    announced: (report) => announcements.announced(report),
    released: (report) => announcements.released(report),
    conflict: (report) => announcements.conflict(report),
    "self-check"(report) {
      if (report.faults.length > 0) log.warn("the self-check fails", { faults: report.faults });
      announcements.selfChecked(report);
    },
    // Counters alone do not wake readers; they are delivered with the next change.
    counters: ({ addresses }) => record.count(addresses),
    bfd: ({ sessions }) => parts.bfd.update(sessions),
    problem: ({ message }) => log.warn(message),
  };
  return (report) => (handlers[report.type] as (report: Report) => void)(report);
}
