/** @jsxImportSource hono/jsx */

import type { RingSummary, SpeakerMember } from "#core/cluster/mod.ts";
import type { ReportedSpeaker } from "#core/report/mod.ts";
import { Fact, Section } from "./parts/blocks.tsx";
import { Age, Mark, SpeakerLink, type Tone } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { speakerPath } from "./paths.ts";
import { t, words } from "./reader.ts";

/** The speaker's part in the ring: its watchers, the nodes it watches, and the failures it found. */
export function SpeakerRing({ speaker: { ring } }: { speaker: ReportedSpeaker }) {
  if (!ring) return null;
  return (
    <Section name="ring" title={t("speaker.ring")} isFolded>
      {ring.isBlocked && <p>{t("speaker.ringBlocked", { port: String(ring.port) })}</p>}
      <dl class="facts">
        <Fact name={t("speaker.watchers")} isWide>
          <Nodes names={ring.watchers} />
        </Fact>
        <Fact name={t("speaker.targets")} isWide>
          <Nodes names={ring.targets} />
        </Fact>
        {(["awareness", "accusations", "vetoes"] as const).map((name) => (
          <Fact name={t(`speaker.${name}`)} kind="number">
            {words.number(ring[name])}
          </Fact>
        ))}
      </dl>
      <ListTable<RingSummary["verdicts"][number]>
        caption={t("speaker.failures")}
        rows={ring.verdicts}
        columns={[
          column.header(t("speaker.failures"), 15, ({ node }) => <SpeakerLink node={node} />),
          column.number(t("speaker.silentFor"), 12, ({ silentMs }) =>
            silentMs === undefined ? "–" : t("speaker.ms", { ms: Math.round(silentMs) }),
          ),
          column.long(t("speaker.accusers"), "rest", ({ accusers, hasWitness }) =>
            [...accusers, ...(hasWitness ? [t("speaker.witness")] : [])].join(", "),
          ),
          column.number(t("column.age"), 8, ({ at }) => <Age at={at} />),
        ]}
      />
    </Section>
  );
}

function Nodes({ names }: { names: readonly string[] }) {
  if (names.length === 0) return <>{t("speaker.nobody")}</>;
  return <>{names.map((node, index) => [index > 0 && ", ", <SpeakerLink node={node} />])}</>;
}

const tones: Record<SpeakerMember["state"], Tone> = { alive: "good", dead: "critical", left: "idle" };
const harm: Record<SpeakerMember["state"], number> = { dead: 0, left: 1, alive: 2 };

/** Failed speakers come first; the JSON has all of them. */
const shownMax = 50;

/** The other speakers as this one sees them: state, source of the state, and round-trip time. */
export function SpeakerMembers({ speaker: { node, fellows } }: { speaker: ReportedSpeaker }) {
  const sorted = fellows.toSorted((a, b) => harm[a.state] - harm[b.state]);
  return (
    <ListTable<SpeakerMember>
      section="others"
      caption={t("speaker.others")}
      rows={sorted}
      shownMax={shownMax}
      more={(count) => <a href={`/api/v1${speakerPath(node)}`}>{t("nodes.more", { count })}</a>}
      rowAttributes={(member) => ({ id: `member:${member.node}` })}
      isFolded
      columns={[
        column.state(t("column.state"), 9, ({ state }) => (
          <Mark tone={tones[state]} word={t(`speaker.member.${state}`)} />
        )),
        column.header(t("column.node"), "rest", (member) => <SpeakerLink node={member.node} />),
        column.address(t("speakers.address"), 14, ({ address }) => address),
        column.text(t("speaker.by"), 10, ({ by }) => (by === undefined ? "–" : t(`speaker.by.${by}`))),
        column.number(t("column.since"), 9, ({ since }) => <Age at={since} />),
        // For a live member this is the heartbeat that made it alive, which can be long ago.
        column.number(t("speaker.heard"), 8, ({ state, lastHeardAt }) =>
          state === "alive" ? "–" : <Age at={lastHeardAt} />,
        ),
        column.number(t("speaker.roundTrip"), 9, ({ roundTripMs }) =>
          roundTripMs === undefined ? "–" : t("speaker.ms", { ms: roundTripMs.toFixed(1) }),
        ),
      ]}
    />
  );
}
