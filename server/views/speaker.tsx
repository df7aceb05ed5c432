/** @jsxImportSource hono/jsx */

import { nodeAnnotations } from "#core/config/mod.ts";
import type { Forecast, HistoryRow, Problem, SpeakerDetail } from "#core/report/mod.ts";
import { hasReport, type ReportedSpeaker } from "#core/report/shapes/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { annotate } from "../ports.ts";
import { ChangeButton } from "./actions/change_button.tsx";
import { TrafficCharts } from "./chart/traffic_chart.tsx";
import { ForecastSection } from "./forecast.tsx";
import { region } from "./hx.ts";
import { Code, Fact, Lines, Section } from "./parts/blocks.tsx";
import { Age, Mark, Sentence, ServiceLink } from "./parts/inline.tsx";
import { ObjectPage } from "./parts/object_page.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { Timeline } from "./parts/timeline.tsx";
import { listPath, servicesPath, speakerPath, whatIfPath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";
import { now, t, words } from "./reader.ts";
import { SpeakerMembers, SpeakerRing } from "./speaker_ring.tsx";
import { DrainedConnections, SpeakerInterfaces, SpeakerTraffic } from "./speaker_traffic.tsx";
import { reported, SpeakerState } from "./speakers.tsx";

interface SpeakerProps {
  speaker: SpeakerDetail;
  /** The problems whose subject is the node. */
  problems: readonly Problem[];
  forecast: Forecast;
  history: readonly HistoryRow[];
}

export function SpeakerRegion({ speaker, problems, forecast, history }: SpeakerProps) {
  const { node, isDraining } = speaker;
  return (
    <ObjectPage
      region={region("speaker", speakerPath(node), ["speakers", "layer2", "history"])}
      name={node}
      state={<SpeakerState speaker={speaker} />}
      actions={<Actions speaker={speaker} />}
      trouble={
        <>
          <ProblemCards problems={problems} />
          <Notes speaker={speaker} problems={problems} />
          {hasReport(speaker) && isDraining && <DrainedConnections speaker={speaker} />}
        </>
      }
      facts={<Facts speaker={speaker} />}
      details={
        <>
          <ForecastSection forecast={forecast} node={node} />
          <Maintenance speaker={speaker} />
          {hasReport(speaker) && (
            <>
              <SpeakerTraffic speaker={speaker} />
              <SpeakerInterfaces speaker={speaker} />
              <SpeakerRing speaker={speaker} />
              <SpeakerMembers speaker={speaker} />
            </>
          )}
        </>
      }
    >
      <Announcements speaker={speaker} />
      <TrafficCharts series={speaker.throughput} />
      <Timeline rows={history} subject={{ is: "node", name: node }} />
    </ObjectPage>
  );
}

function Actions({ speaker: { node, isDraining, isDrainedByCordon } }: { speaker: SpeakerDetail }) {
  const change = annotate(
    { kind: "Node", name: node },
    nodeAnnotations.drain.patch(isDraining ? null : "true"),
  );
  return (
    <>
      {!isDrainedByCordon && (
        <ChangeButton change={change} label={t(isDraining ? "speaker.undrain" : "speaker.drainNow")} />
      )}
      <a class="button" href={`${whatIfPath({ node, event: "fails" })}#network`}>
        {t("speaker.whatIf")}
      </a>
      <a class="button" href={`/diagnostics?node=${encodeURIComponent(node)}`}>
        {t("nav.diagnostics")}
      </a>
    </>
  );
}

/** What the node's problem cards do not say: a fault that another problem explains, conflicts, and the age of the report. */
function Notes({ speaker, problems }: Pick<SpeakerProps, "speaker" | "problems">) {
  const { report, lastSeen = 0, networkFault, delivery, conflicts } = speaker;
  const faults = [networkFault?.why, delivery?.failure?.why].flatMap((why) =>
    why && !problems.some((problem) => problem.why?.code === why.code) ? words.reason(why) : [],
  );
  const texts = [
    ...faults,
    ...conflicts.map(({ since, ...where }) =>
      t("speaker.conflict", { ...where, duration: words.duration(now() - since) }),
    ),
    ...(report === "last" ? [t("speaker.lastReport", { duration: words.duration(now() - lastSeen) })] : []),
    ...(report === "none" ? [t("speaker.noReport")] : []),
  ];
  if (texts.length === 0) return null;
  return (
    <div class="trouble" data-severity={faults.length + conflicts.length > 0 ? "critical" : undefined}>
      <Lines items={texts.map((text) => <Sentence text={text} />)} />
    </div>
  );
}

function Facts({ speaker }: { speaker: SpeakerDetail }) {
  const { node, sessionsUp, sessionsTotal } = speaker;
  return (
    <>
      <Fact name={t("speakers.pod")}>{speaker.pod}</Fact>
      <Fact name={t("speakers.address")} kind="address">
        {speaker.address}
      </Fact>
      <Fact name={t("speakers.sessions")}>
        {sessionsTotal > 0 && (
          <a href={listPath("/bgp", { search: node })}>{reported(speaker, sessionsUp, sessionsTotal)}</a>
        )}
      </Fact>
      <Fact name={t("speakers.version")}>{speaker.version}</Fact>
      {hasReport(speaker) && <ReportedFacts speaker={speaker} />}
    </>
  );
}

function ReportedFacts({ speaker: { facts, report } }: { speaker: ReportedSpeaker }) {
  if (!facts) return null;
  return (
    <>
      <Fact name={t("speaker.flaps")}>{facts.flaps > 0 && t("peer.outages", { count: facts.flaps })}</Fact>
      {report === "current" && (
        <>
          <Fact name={t("speaker.stable")} kind="number">
            <Age at={facts.stableSince} />
          </Fact>
          <Fact name={t("speaker.standsInFor")}>{facts.standsInFor}</Fact>
          <Fact name={t("speaker.answering")}>
            {!facts.isAnswering && <Mark tone="critical" word={t("speaker.no")} />}
          </Fact>
        </>
      )}
    </>
  );
}

/** The node's first addresses and routes. The list of Services has the rest. */
function Announcements({ speaker }: { speaker: SpeakerDetail }) {
  const { node, announced = [], announcedLayer2, announcedBgp, report } = speaker;
  if (report !== "current") return null;
  const hidden = announcedLayer2 + announcedBgp - announced.length;
  return (
    <Section name="announced" id="announced" title={t("speaker.announced")}>
      <ListTable<(typeof announced)[number]>
        caption={t("speaker.announced")}
        rows={announced}
        empty={<p class="calm">{t("speaker.announcesNothing")}</p>}
        columns={[
          column.addressHeader(t("speaker.addressOrPrefix"), 21, ({ address }) => address),
          column.text(t("speaker.mode"), 9, ({ protocol }) => t(`nav.${protocol}`)),
          column.long(t("nav.services"), "rest", ({ services }) => (
            <Lines items={services.map((service) => <ServiceLink service={service} />)} />
          )),
        ]}
      />
      {hidden > 0 && announced.length > 0 && (
        <p class="more">
          <a href={servicesPath({ search: node })}>{t("nodes.more", { count: hidden })}</a>
        </p>
      )}
    </Section>
  );
}

/** What a drain does, and its command. */
function Maintenance({ speaker }: { speaker: SpeakerDetail }) {
  const { isDraining, cordonLimit, stillReceives } = speaker;
  return (
    <Section name="drain" title={t("speaker.drain")} isFolded>
      <p>{t(isDraining ? "speaker.undrainHint" : "speaker.drainHint")}</p>
      <Code text={drainCommand(speaker)} />
      {hasReport(speaker) && !isDraining && <DrainedConnections speaker={speaker} />}
      {cordonLimit && !isDraining && !stillReceives && (
        <p>
          <Sentence text={words.reason(cordonLimit)} />
        </p>
      )}
    </Section>
  );
}

function drainCommand({ node, isDraining, isDrainedByCordon }: SpeakerDetail): string {
  if (isDrainedByCordon) return shell`kubectl uncordon ${node}`;
  if (isDraining) return shell`kubectl annotate node ${node} metallb.io/drain-`;
  return shell`kubectl annotate node ${node} metallb.io/drain=true --overwrite`;
}
