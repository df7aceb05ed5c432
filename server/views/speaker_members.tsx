/** @jsxImportSource hono/jsx */

import type { Instant, SpeakerMember } from "#core/cluster/mod.ts";
import type { SpeakerDetail } from "#core/report/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { Mark, type Tone } from "./parts/mark.tsx";
import { SpeakerLink } from "./parts/speaker_link.tsx";
import { Table } from "./parts/table.tsx";
import { Age } from "./parts/time.tsx";
import { speakerPath } from "./paths.ts";

const tones: Record<SpeakerMember["state"], Tone> = { alive: "good", dead: "critical", left: "idle" };
const harm: Record<SpeakerMember["state"], number> = { dead: 0, left: 1, alive: 2 };

/** Failed speakers come first; the JSON has all of them. */
const shownMax = 50;

interface MembersProps {
  speaker: SpeakerDetail;
  now: Instant;
  words: Words;
}

/** The other speakers as this one sees them: state, source of the state, and round-trip time. */
export function SpeakerMembers({ speaker: { node, fellows }, now, words }: MembersProps) {
  const { t } = words;
  const sorted = fellows.toSorted((a, b) => harm[a.state] - harm[b.state]);
  return (
    <section aria-labelledby="others-title">
      <h2 id="others-title">{t("speaker.others")}</h2>
      {sorted.length === 0 ? (
        <p class="muted">{t("speaker.noOthers")}</p>
      ) : (
        <Table
          caption={t("speaker.others")}
          columns={[
            { label: t("column.state"), width: 9 },
            { label: t("speaker.otherNode") },
            { label: t("speakers.address"), width: 14 },
            { label: t("speaker.by"), width: 10 },
            { label: t("speaker.since"), width: 7, isNumber: true },
            { label: t("speaker.heard"), width: 8, isNumber: true },
            { label: t("speaker.roundTrip"), width: 9, isNumber: true },
          ]}
        >
          {sorted.slice(0, shownMax).map((member) => (
            <Member member={member} now={now} words={words} />
          ))}
        </Table>
      )}
      {sorted.length > shownMax ? (
        <p class="more">
          <a href={`/api/v1${speakerPath(node)}`} hx-boost="false">
            {t("nodes.more", { count: sorted.length - shownMax })}
          </a>
        </p>
      ) : null}
    </section>
  );
}

function Member({ member, now, words }: { member: SpeakerMember; now: Instant; words: Words }) {
  const { t } = words;
  const { node, address, state, since, by, lastHeardAt, roundTripMs } = member;
  return (
    <tr id={`member:${node}`}>
      <td>
        <Mark tone={tones[state]} word={t(`speaker.member.${state}`)} />
      </td>
      <th scope="row">
        <SpeakerLink node={node} />
      </th>
      <td class="address" data-label={t("speakers.address")}>
        {address}
      </td>
      <td data-label={t("speaker.by")}>{by === undefined ? "–" : t(`speaker.by.${by}`)}</td>
      <td class="number" data-label={t("speaker.since")}>
        <Age at={since} now={now} words={words} />
      </td>
      <td class="number" data-label={t("speaker.heard")}>
        {/* For a live member this is the heartbeat that made it alive, which can be long ago. */}
        {lastHeardAt === undefined || state === "alive" ? (
          "–"
        ) : (
          <Age at={lastHeardAt} now={now} words={words} />
        )}
      </td>
      <td class="number" data-label={t("speaker.roundTrip")}>
        {roundTripMs === undefined ? "–" : t("speaker.ms", { ms: roundTripMs.toFixed(1) })}
      </td>
    </tr>
  );
}
