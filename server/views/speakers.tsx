/** @jsxImportSource hono/jsx */

import type { MembershipSummary, Page, SpeakerRow } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { region } from "./hx.ts";
import { Empty, MarkLine, Section } from "./parts/blocks.tsx";
import { Age, Mark, QuotedLine, Sentence } from "./parts/inline.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { type ListQuery, listPath, speakerPath } from "./paths.ts";
import { ownNamespace, t, words } from "./reader.ts";

interface SpeakersProps {
  speakers: Page<SpeakerRow>;
  membership?: MembershipSummary | undefined;
  query: ListQuery;
}

export function SpeakersRegion({ speakers, membership, query }: SpeakersProps) {
  return (
    <div {...region("speakers", listPath("/speakers", query), ["speakers"])} class="stack">
      <ListToolbar
        list="speakers"
        urlOf={(page) => listPath("/speakers", { ...query, page })}
        shown={speakers}
      />
      {speakers.total === 0 ? (
        <Empty
          title={t("speakers.none")}
          command={shell`kubectl -n ${ownNamespace()} get pods -l component=speaker -o wide`}
          hint={t("speakers.noneHint")}
          search={query.search}
        />
      ) : (
        <SpeakerTable speakers={speakers.rows} />
      )}
      {membership && speakers.total > 0 && <Membership summary={membership} />}
    </div>
  );
}

function SpeakerTable({ speakers }: { speakers: SpeakerRow[] }) {
  return (
    <ListTable<SpeakerRow>
      caption={t("nav.speakers")}
      rows={speakers}
      rowAttributes={({ node }) => ({ id: `speaker:${node}` })}
      columns={[
        column.state(t("column.state"), "rest", (row) => <SpeakerState speaker={row} />),
        column.name(t("column.node"), 12, ({ node }) => node, speakerPath),
        column.custom(t("speakers.pod"), 12, ({ pod }) => (
          <td class="clip" title={pod} data-label={t("speakers.pod")}>
            {pod}
          </td>
        )),
        column.address(t("speakers.address"), 12, ({ address }) => address),
        column.number(t("speakers.layer2"), 8, (row) => reported(row, row.announcedLayer2)),
        column.number(t("speakers.routes"), 7, (row) => reported(row, row.announcedBgp)),
        column.number(t("speakers.sessions"), 9, (row) => reported(row, row.sessionsUp, row.sessionsTotal)),
        column.number(t("speakers.members"), 9, (row) => <Members speaker={row} />),
        column.text(t("speakers.version"), 6, ({ version }) => version ?? "–"),
        column.number(t("speakers.uptime"), 7, (row) => <Age at={row.startedAt} />),
      ]}
    />
  );
}

/** Formats the counts of a speaker's report. They are 0 in the row of a speaker that cannot be read. */
export function reported({ condition }: SpeakerRow, ...counts: number[]): string {
  return condition === "unknown" ? "?" : counts.map(words.number).join(" / ");
}

/** Number of other speakers that it considers alive; the title has the source of their state. */
function Members({ speaker }: { speaker: SpeakerRow }) {
  const { members, membersBy } = speaker;
  if (membersBy === undefined) return <>{reported(speaker, members)}</>;
  return <span title={t("speakers.by", membersBy)}>{words.number(members)}</span>;
}

/** Whether the speaker answers, or since when it does not and why. */
export function SpeakerState({ speaker }: { speaker: SpeakerRow }) {
  if (speaker.isOff) return <Mark tone="idle" word={t("speakers.off")} />;
  if (speaker.isUnread) return <Mark tone="idle" word={t("speakers.unread")} />;
  if (speaker.answers) {
    return (
      <>
        {!speaker.failsCheck && !speaker.networkFault && <Mark tone="good" word={t("speakers.answers")} />}
        {speaker.isDraining && (
          <MarkLine
            tone="info"
            word={t(speaker.stillReceives ? "speakers.stillReceives" : "speakers.draining")}
          />
        )}
        {speaker.cachedSince === undefined ? null : (
          <MarkLine tone="warning" word={t("speakers.cached")} text={<Age at={speaker.cachedSince} />} />
        )}
        {speaker.recordOnly ? <MarkLine tone="warning" word={t("speakers.recordOnly")} /> : null}
        {speaker.failsCheck ? <MarkLine tone="critical" word={t("speaker.failsCheck")} /> : null}
        {speaker.networkFault && (
          <MarkLine
            tone={speaker.networkFault.isShared ? "warning" : "critical"}
            word={t("speaker.networkFault")}
          />
        )}
        {speaker.isRingBlocked ? <MarkLine tone="warning" word={t("speakers.ringBlocked")} /> : null}
      </>
    );
  }
  return (
    <>
      <Mark tone={speaker.condition === "unknown" ? "warning" : "critical"} word={t("speakers.silent")} />
      {speaker.lastSeen === undefined ? (
        <span class="muted"> {t("speakers.neverSeen")}</span>
      ) : (
        <span class="muted number">
          {" "}
          <Age at={speaker.lastSeen} />
        </span>
      )}
      {speaker.isDraining && <MarkLine tone="info" word={t("speakers.draining")} />}
      <QuotedLine text={speaker.error} />
    </>
  );
}

/** How the speakers watch each other: whether failures are detected at once, and whether the extras are in force. */
export function Membership({ summary }: { summary: MembershipSummary }) {
  const { extras, ringBlocked, takeover, unread } = summary;
  const [first] = ringBlocked;
  const well = (text: string) => <MarkLine tone="good" word={text} />;
  const unwell = (tone: "warning" | "info", nodes: readonly string[], text: string) => [
    <MarkLine tone={tone} word={`${t(`severity.${tone}`)}:`} text={text} />,
    <p class="muted">{nodes.join(", ")}</p>,
  ];
  const blocked = ringBlocked.map(({ node }) => node);
  return (
    <Section name="membership" title={t("membership.title")}>
      <div class="calm remarks">
        {first
          ? unwell(
              "warning",
              blocked,
              t("membership.blocked", { count: blocked.length, port: String(first.port) }),
            )
          : unread
            ? unwell("info", unread, t("membership.unread", { count: unread.length }))
            : well(t("membership.calm"))}
        {takeover === undefined ? null : (
          <p>
            <Mark
              tone={takeover.why.code === "takeover.kept" ? "good" : "info"}
              word={t(takeover.delayMs > 0 ? "membership.delayed" : "membership.atOnce", {
                seconds: takeover.delayMs / 1_000,
              })}
            />{" "}
            <Sentence text={words.reason(takeover.why)} />
          </p>
        )}
        {extras.inForce
          ? !unread && well(t("membership.extrasOn"))
          : unwell("info", extras.silent, t("membership.extrasOff", { count: extras.silent.length }))}
      </div>
    </Section>
  );
}
