/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { nodeAnnotations } from "#core/config/mod.ts";
import type { Forecast, HistoryRow, SpeakerDetail } from "#core/report/mod.ts";
import { hasReport, type ReportedSpeaker } from "#core/report/shapes/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { annotate } from "../ports.ts";
import { ChangeButton } from "./actions/change_button.tsx";
import { TrafficCharts } from "./chart/traffic_chart.tsx";
import { ForecastSection } from "./forecast.tsx";
import { region } from "./hx.ts";
import { Fact, Notice, Section } from "./parts/blocks.tsx";
import { SubjectHistory } from "./parts/history_list.tsx";
import { Age, Mark } from "./parts/inline.tsx";
import { speakerPath, whatIfPath } from "./paths.ts";
import { now, t, words } from "./reader.ts";
import { SpeakerMembers, SpeakerRing } from "./speaker_ring.tsx";
import { DrainedConnections, SpeakerInterfaces, SpeakerTraffic } from "./speaker_traffic.tsx";
import { reported, SpeakerState } from "./speakers.tsx";

const regionId = "speaker";

interface SpeakerProps {
  speaker: SpeakerDetail;
  forecast: Forecast;
  history: readonly HistoryRow[];
}

const reportNotes: Record<SpeakerDetail["report"], (speaker: SpeakerDetail) => Child> = {
  current: () => null,
  last: ({ lastSeen = 0 }) => (
    <p class="lead">{t("speaker.lastReport", { duration: words.duration(now() - lastSeen) })}</p>
  ),
  none: () => <p class="lead">{t("speaker.noReport")}</p>,
};

export function SpeakerRegion(props: SpeakerProps) {
  const { speaker, history } = props;
  const failure = speaker.delivery?.failure;
  return (
    <div {...region(regionId, speakerPath(speaker.node), ["speakers", "layer2", "history"])} class="stack">
      <Facts speaker={speaker} />
      {reportNotes[speaker.report](speaker)}
      {speaker.networkFault && (
        <p>
          <strong>{t("speaker.networkFault")}:</strong> {words.headline(speaker.networkFault.why)}.
        </p>
      )}
      {failure === undefined ? null : (
        <ul class="attention">
          <Notice tone="critical" since={failure.since}>
            {words.reason(failure.why)}
          </Notice>
        </ul>
      )}
      <ForecastSection forecast={props.forecast} node={speaker.node} />
      {speaker.conflicts.length === 0 ? null : (
        <Section name="conflicts" title={t("speaker.conflicts")}>
          <ul class="attention">
            {speaker.conflicts.map(({ address, mac, interface: on, since }) => (
              <Notice tone="critical" since={since}>
                <strong>{address}</strong>{" "}
                {t("layer2.foreignMac", { mac, interface: on, duration: words.duration(now() - since) })}
              </Notice>
            ))}
          </ul>
        </Section>
      )}
      <TrafficCharts series={speaker.throughput} />
      <Maintenance {...props} />
      <SubjectHistory rows={history} subject={{ is: "node", name: speaker.node }} />
      {hasReport(speaker) && (
        <>
          <SpeakerTraffic speaker={speaker} />
          <SpeakerInterfaces speaker={speaker} />
          <SpeakerRing speaker={speaker} />
          <SpeakerMembers speaker={speaker} />
        </>
      )}
    </div>
  );
}

function Facts({ speaker }: { speaker: SpeakerDetail }) {
  return (
    <dl class="facts">
      <Fact name={t("column.state")}>
        <SpeakerState speaker={speaker} />
      </Fact>
      <Fact name={t("speakers.pod")}>{speaker.pod}</Fact>
      <Fact name={t("speakers.address")}>{speaker.address}</Fact>
      <Fact name={t("nav.layer2")}>{reported(speaker, speaker.announcedLayer2)}</Fact>
      <Fact name={t("nav.bgp")}>{reported(speaker, speaker.announcedBgp)}</Fact>
      <Fact name={t("speakers.version")}>{speaker.version ?? "–"}</Fact>
      {hasReport(speaker) && <ReportedFacts speaker={speaker} />}
    </dl>
  );
}

function ReportedFacts({ speaker: { facts, report } }: { speaker: ReportedSpeaker }) {
  if (!facts) return null;
  return (
    <>
      <Fact name={t("speaker.flaps")}>{t("peer.outages", { count: facts.flaps })}</Fact>
      {report === "current" && (
        <>
          <Fact name={t("speaker.stable")} kind="number">
            <Age at={facts.stableSince} />
          </Fact>
          <Fact name={t("speaker.standsInFor")}>{facts.standsInFor}</Fact>
          <Fact name={t("speaker.answering")}>
            {facts.isAnswering ? t("speaker.yes") : <Mark tone="critical" word={t("speaker.no")} />}
          </Fact>
        </>
      )}
    </>
  );
}

/** Drain and resume, as a button and as a command. */
function Maintenance(props: SpeakerProps) {
  const { node, isDraining, isDrainedByCordon, cordonLimit, stillReceives } = props.speaker;
  const change = annotate(
    { kind: "Node", name: node },
    nodeAnnotations.drain.patch(isDraining ? null : "true"),
  );
  return (
    <Section name="drain" title={t("speaker.drain")}>
      <p class="lead">{t(isDraining ? "speaker.undrainHint" : "speaker.drainHint")}</p>
      <div class="actions">
        {isDrainedByCordon ? null : (
          <ChangeButton change={change} label={t(isDraining ? "speaker.undrain" : "speaker.drainNow")} />
        )}
        <a class="button" href={`${whatIfPath({ node, event: "fails" })}#network`}>
          {t("speaker.whatIf")}
        </a>
        <a class="button" href={`/diagnostics?node=${encodeURIComponent(node)}`}>
          {t("nav.diagnostics")}
        </a>
      </div>
      <pre>{drainCommand(props.speaker)}</pre>
      {hasReport(props.speaker) && <DrainedConnections speaker={props.speaker} />}
      {cordonLimit && !isDraining && !stillReceives ? (
        <p class="muted">{words.reason(cordonLimit)}.</p>
      ) : null}
    </Section>
  );
}

function drainCommand({ node, isDraining, isDrainedByCordon }: SpeakerProps["speaker"]): string {
  if (isDrainedByCordon) return shell`kubectl uncordon ${node}`;
  if (isDraining) return shell`kubectl annotate node ${node} metallb.io/drain-`;
  return shell`kubectl annotate node ${node} metallb.io/drain=true --overwrite`;
}
