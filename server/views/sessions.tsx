/** @jsxImportSource hono/jsx */

import type { BgpSessionRow, Instant } from "#core/cluster/mod.ts";
import { hostPort } from "#core/net/mod.ts";
import { type SessionCondition, sessionCondition } from "#core/report/shapes/mod.ts";
import { Bfd } from "./bfd.tsx";
import { Folded } from "./parts/folded.tsx";
import { Age, Mark, Quoted, type Tone } from "./parts/inline.tsx";
import { column, type ListColumn, ListTable } from "./parts/table.tsx";
import { peerPath, speakerPath } from "./paths.ts";
import { now, t, words } from "./reader.ts";
import { FamilyCounts } from "./session_details.tsx";

const shownMax = 40;

/** All details of each session; those that are not up come first. */
export function SessionTable({ sessions }: { sessions: readonly BgpSessionRow[] }) {
  const common = sessionColumns();
  const sorted = sessions.toSorted((a, b) => Number(isUp(a)) - Number(isUp(b)));
  return (
    <ListTable<BgpSessionRow>
      section="sessions"
      caption={t("bgp.sessions")}
      rows={sorted}
      shownMax={shownMax}
      more={(count) => t("sessions.moreSearch", { count })}
      rowAttributes={({ node, peer, state }) => ({ id: `session:${node}:${peer}`, "data-state": state })}
      columns={[
        common.state,
        column.name(t("column.node"), 10, ({ node }) => node, speakerPath),
        column.text(t("bgp.peer"), 14, (session) => (
          <>
            <div class="clip" title={session.peer}>
              <a href={peerPath(session.peer)}>{session.peer}</a>
            </div>
            <div class="address muted">{endpoint(session)}</div>
            {session.peerName === undefined ? null : (
              <div class="muted clip" title={session.peerName}>
                {session.peerName}
              </div>
            )}
          </>
        )),
        column.text(t("bgp.asn"), 11, ({ myASN, peerASN }) => (
          <>
            {myASN} <span aria-hidden="true">→</span> {peerASN ?? "?"}
          </>
        )),
        common.since,
        common.prefixes,
        common.bfd,
        common.lastError,
      ]}
    />
  );
}

function isUp(session: BgpSessionRow): boolean {
  return session.state === "Established";
}

type CommonColumn = "state" | "since" | "prefixes" | "bfd" | "lastError";

/** The columns that a peer's page has too. */
export function sessionColumns(): Record<CommonColumn, ListColumn<BgpSessionRow>> {
  return {
    state: column.state(t("column.state"), 9, (row) => <Mark {...sessionMark(row)} />),
    since: column.number(t("column.since"), 8, (row) => <Age at={stateSince(row)} />),
    prefixes: column.number(t("bgp.prefixes"), 10, (row) =>
      row.isUnknown ? (
        "?"
      ) : (
        <>
          {words.number(row.prefixesSent)} / {words.number(row.prefixesReceived)}
          <FamilyCounts session={row} />
        </>
      ),
    ),
    bfd: column.text(t("bgp.bfd"), 8, (row) => <Bfd session={row} />),
    lastError: column.long(t("bgp.lastError"), "rest", (row) => <ErrorAgo session={row} />),
  };
}

/** The last error, and how long ago it was. Its original text is English. */
function ErrorAgo({ session: { lastError } }: { session: BgpSessionRow }) {
  if (lastError === undefined) return <span class="muted">–</span>;
  const original = <Quoted text={lastError.text} />;
  const isTranslated = words.language !== "en";
  return (
    <>
      {isTranslated ? words.sessionCause(lastError) : original}{" "}
      <span class="muted number">
        {t("bgp.errorAgo", { duration: words.duration(now() - lastError.at) })}
      </span>
      {isTranslated ? <Folded details={[original]} title={t("bgp.ownWords")} /> : null}
    </>
  );
}

function endpoint({ address, port, isWaiting }: BgpSessionRow): string {
  // An unnumbered peer is shown by its interface until its address is known.
  return isWaiting ? address : hostPort(address, port);
}

/** In English, the states have their names from RFC 4271. The shape distinguishes up, connecting and down. */
export function sessionMark(session: BgpSessionRow): { tone: Tone; word: string } {
  const { state } = session;
  const word = t(`bgp.state.${state}`);
  const isConnecting = state === "OpenSent" || state === "OpenConfirm";
  const marks: Record<SessionCondition, { tone: Tone; word: string }> = {
    up: { tone: "good", word },
    down: { tone: isConnecting ? "warning" : "critical", word },
    unknown: { tone: "idle", word: t("state.unknown") },
  };
  return marks[sessionCondition(session)];
}

/** When the session came up, or when it was lost: a failed attempt to connect does not reset the time. */
export function stateSince({ downSince, since }: BgpSessionRow): Instant {
  return downSince ?? since;
}
