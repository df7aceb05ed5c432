/** @jsxImportSource hono/jsx */

import type { Instant } from "#core/cluster/mod.ts";
import type { MembershipSummary, Page, SpeakerRow } from "#core/report/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { region } from "./hx.ts";
import { Membership } from "./membership.tsx";
import { Empty } from "./parts/empty.tsx";
import { column, ListTable } from "./parts/list_table.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { Mark } from "./parts/mark.tsx";
import { Quoted } from "./parts/quoted.tsx";
import { SpeakerLink } from "./parts/speaker_link.tsx";
import { Age } from "./parts/time.tsx";
import { type ListQuery, listPath } from "./paths.ts";

interface SpeakersProps {
  speakers: Page<SpeakerRow>;
  membership?: MembershipSummary | undefined;
  query: ListQuery;
  now: Instant;
  words: Words;
}

export function SpeakersRegion({ speakers, membership, query, now, words }: SpeakersProps) {
  return (
    <div {...region("speakers", listPath("/speakers", query), ["speakers"])} class="stack">
      {membership === undefined || speakers.total === 0 ? null : (
        <Membership summary={membership} words={words} />
      )}
      <ListToolbar list="speakers" search={query.search} shown={speakers} words={words} />
      {speakers.total === 0 ? (
        <NoSpeakers words={words} search={query.search} />
      ) : (
        <SpeakerTable speakers={speakers.rows} now={now} words={words} />
      )}
    </div>
  );
}

function NoSpeakers({ words, search }: { words: Words; search: string }) {
  if (search !== "") return <Empty title={words.t("search.nothing", { search })} />;
  return (
    <Empty
      title={words.t("speakers.none")}
      command="kubectl -n metallb-system get pods -l component=speaker -o wide"
    >
      <p>{words.t("speakers.noneHint")}</p>
    </Empty>
  );
}

function SpeakerTable({ speakers, now, words }: { speakers: SpeakerRow[]; now: Instant; words: Words }) {
  const { t } = words;
  return (
    <ListTable<SpeakerRow>
      caption={t("speakers.caption")}
      rows={speakers}
      rowAttributes={({ node }) => ({ id: `speaker:${node}` })}
      columns={[
        column.state(t("column.state"), "rest", (row) => (
          <SpeakerState speaker={row} now={now} words={words} />
        )),
        column.header(t("column.node"), 12, ({ node, isDraining }) => (
          <>
            <SpeakerLink node={node} />
            {isDraining ? (
              <div>
                <span class="tag">{t("speakers.draining")}</span>
              </div>
            ) : null}
          </>
        )),
        column.custom(t("speakers.pod"), 12, ({ pod }) => (
          <td class="clip" title={pod} data-label={t("speakers.pod")}>
            {pod}
          </td>
        )),
        column.address(t("speakers.address"), 12, ({ address }) => address),
        column.number(t("speakers.layer2"), 7, (row) => words.number(row.announcedLayer2)),
        column.number(t("speakers.bgp"), 6, (row) => words.number(row.announcedBgp)),
        column.number(t("speakers.sessions"), 8, (row) => `${row.sessionsUp} / ${row.sessionsTotal}`),
        column.number(t("speakers.members"), 9, (row) => <Members speaker={row} words={words} />),
        column.text(t("speakers.version"), 8, ({ version }) => version ?? "–"),
        column.number(t("speakers.uptime"), 8, (row) => <Age at={row.startedAt} now={now} words={words} />),
      ]}
    />
  );
}

/** Number of other speakers that it considers alive; the title has the source of their state. */
function Members({ speaker: { members, membersBy }, words }: { speaker: SpeakerRow; words: Words }) {
  if (membersBy === undefined) return <>{words.number(members)}</>;
  return <span title={words.t("speakers.by", membersBy)}>{words.number(members)}</span>;
}

interface SpeakerProps {
  speaker: SpeakerRow;
  now: Instant;
  words: Words;
}

/** Whether the speaker answers, or since when it does not and why. */
export function SpeakerState({ speaker, now, words }: SpeakerProps) {
  if (speaker.answers) {
    return (
      <>
        <Mark tone="good" word={words.t("speakers.answers")} />
        {speaker.cachedSince === undefined ? null : (
          <p>
            <Mark tone="warning" word={words.t("speakers.cached")} />{" "}
            <Age at={speaker.cachedSince} now={now} words={words} />
          </p>
        )}
        {speaker.recordOnly ? <p class="muted">{words.t("speakers.recordOnly")}</p> : null}
        {speaker.failsCheck ? (
          <p>
            <Mark tone="critical" word={words.t("speaker.failsCheck")} />
          </p>
        ) : null}
        {speaker.isRingBlocked ? (
          <p>
            <Mark tone="warning" word={words.t("speakers.ringBlocked")} />
          </p>
        ) : null}
      </>
    );
  }
  return (
    <>
      <Mark tone="critical" word={words.t("speakers.silent")} />
      {speaker.lastSeen === undefined ? (
        <span class="muted"> {words.t("speakers.neverSeen")}</span>
      ) : (
        <span class="muted number">
          {" "}
          <Age at={speaker.lastSeen} now={now} words={words} />
        </span>
      )}
      {speaker.error === undefined ? null : (
        <p class="muted">
          <Quoted text={speaker.error} />
        </p>
      )}
    </>
  );
}

export function silentFirst(speakers: readonly SpeakerRow[]): SpeakerRow[] {
  return speakers.toSorted((a, b) => Number(a.answers) - Number(b.answers));
}
