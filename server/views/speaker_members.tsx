/** @jsxImportSource hono/jsx */

import type { SpeakerMember } from "#core/cluster/mod.ts";
import type { SpeakerDetail } from "#core/report/mod.ts";
import { column, ListTable } from "./parts/list_table.tsx";
import { Mark, type Tone } from "./parts/mark.tsx";
import { SpeakerLink } from "./parts/speaker_link.tsx";
import { Age } from "./parts/time.tsx";
import { speakerPath } from "./paths.ts";
import { t } from "./reader.ts";

const tones: Record<SpeakerMember["state"], Tone> = { alive: "good", dead: "critical", left: "idle" };
const harm: Record<SpeakerMember["state"], number> = { dead: 0, left: 1, alive: 2 };

/** Failed speakers come first; the JSON has all of them. */
const shownMax = 50;

/** The other speakers as this one sees them: state, source of the state, and round-trip time. */
export function SpeakerMembers({ speaker: { node, fellows } }: { speaker: SpeakerDetail }) {
  const sorted = fellows.toSorted((a, b) => harm[a.state] - harm[b.state]);
  return (
    <section aria-labelledby="others-title">
      <h2 id="others-title">{t("speaker.others")}</h2>
      {sorted.length === 0 ? (
        <p class="muted">{t("speaker.noOthers")}</p>
      ) : (
        <ListTable<SpeakerMember>
          caption={t("speaker.others")}
          rows={sorted.slice(0, shownMax)}
          rowAttributes={(member) => ({ id: `member:${member.node}` })}
          columns={[
            column.state(t("column.state"), 9, ({ state }) => (
              <Mark tone={tones[state]} word={t(`speaker.member.${state}`)} />
            )),
            column.header(t("speaker.otherNode"), "rest", (member) => <SpeakerLink node={member.node} />),
            column.address(t("speakers.address"), 14, ({ address }) => address),
            column.text(t("speaker.by"), 10, ({ by }) => (by === undefined ? "–" : t(`speaker.by.${by}`))),
            column.number(t("speaker.since"), 7, ({ since }) => <Age at={since} />),
            // For a live member this is the heartbeat that made it alive, which can be long ago.
            column.number(t("speaker.heard"), 8, ({ state, lastHeardAt }) =>
              state === "alive" ? "–" : <Age at={lastHeardAt} />,
            ),
            column.number(t("speaker.roundTrip"), 9, ({ roundTripMs }) =>
              roundTripMs === undefined ? "–" : t("speaker.ms", { ms: roundTripMs.toFixed(1) }),
            ),
          ]}
        />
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
