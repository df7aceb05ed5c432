/** @jsxImportSource hono/jsx */

import type { BgpSessionRow, Instant } from "#core/cluster/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { Bfd } from "./bfd.tsx";
import { Mark } from "./parts/mark.tsx";
import { Quoted } from "./parts/quoted.tsx";
import { sessionTone, stateSince } from "./parts/session_state.ts";
import { Table } from "./parts/table.tsx";
import { Age } from "./parts/time.tsx";
import { peerPath } from "./paths.ts";
import { FamilyCounts, seconds } from "./session_details.tsx";

const shownMax = 40;

interface SessionsProps {
  sessions: readonly BgpSessionRow[];
  now: Instant;
  words: Words;
}

/** All details of each session; those that are not up come first. */
export function SessionTable({ sessions, now, words }: SessionsProps) {
  const { t } = words;
  const sorted = sessions.toSorted((a, b) => Number(isUp(a)) - Number(isUp(b)));
  return (
    <section aria-labelledby="sessions-title">
      <h2 id="sessions-title">{t("bgp.sessions")}</h2>
      <Table
        caption={t("bgp.sessions")}
        columns={[
          { label: t("column.state"), width: 9 },
          { label: t("column.node"), width: 10 },
          { label: t("bgp.peer"), width: 14 },
          { label: t("bgp.asn"), width: 11 },
          { label: t("bgp.since"), width: 7, isNumber: true },
          { label: t("bgp.prefixes"), width: 9, isNumber: true },
          { label: t("bgp.timers"), width: 10, isNumber: true },
          { label: t("bgp.flaps"), width: 5, isNumber: true },
          { label: t("bgp.bfd"), width: 10 },
          { label: t("bgp.lastError") },
        ]}
      >
        {sorted.slice(0, shownMax).map((session) => (
          <Row session={session} now={now} words={words} />
        ))}
      </Table>
      {sorted.length > shownMax ? (
        <p class="more">{t("sessions.moreSearch", { count: sorted.length - shownMax })}</p>
      ) : null}
    </section>
  );
}

function isUp(session: BgpSessionRow): boolean {
  return session.state === "Established";
}

interface RowProps {
  session: BgpSessionRow;
  now: Instant;
  words: Words;
}

function Row({ session, now, words }: RowProps) {
  const { t } = words;
  return (
    <tr id={`session:${session.node}:${session.peer}`} data-state={session.state}>
      <td>
        <Mark tone={sessionTone(session.state)} word={session.state} />
      </td>
      <th scope="row" class="clip" title={session.node}>
        {session.node}
      </th>
      <td data-label={t("bgp.peer")}>
        <div class="clip" title={session.peer}>
          <a href={peerPath(session.peer)}>{session.peer}</a>
        </div>
        <div class="address muted">{endpoint(session)}</div>
        {session.peerName === undefined ? null : (
          <div class="muted clip" title={session.peerName}>
            {session.peerName}
          </div>
        )}
      </td>
      <td data-label={t("bgp.asn")}>
        {session.myASN} <span aria-hidden="true">→</span> {session.peerASN ?? "?"}
      </td>
      <td class="number" data-label={t("bgp.since")}>
        <Age at={stateSince(session)} now={now} words={words} />
      </td>
      <td class="number" data-label={t("bgp.prefixes")}>
        {words.number(session.prefixesSent)} / {words.number(session.prefixesReceived)}
        <FamilyCounts session={session} words={words} />
      </td>
      <td class="number" data-label={t("bgp.timers")}>
        {seconds(session.holdTimeMs)} / {seconds(session.keepaliveTimeMs)}
      </td>
      <td class="number" data-label={t("bgp.flaps")}>
        {words.number(session.flaps)}
      </td>
      <td data-label={t("bgp.bfd")}>
        <Bfd session={session} now={now} words={words} />
      </td>
      <td class="long" data-label={t("bgp.lastError")}>
        <ErrorAgo session={session} now={now} words={words} />
      </td>
    </tr>
  );
}

/** The last error in its original text, and how long ago it was. */
export function ErrorAgo({ session: { lastError }, now, words }: RowProps) {
  if (lastError === undefined) return <span class="muted">–</span>;
  return (
    <>
      <Quoted text={lastError.text} />{" "}
      <span class="muted number">
        {words.t("bgp.errorAgo", { duration: words.duration(now - lastError.at) })}
      </span>
    </>
  );
}

function endpoint({ address, port, isWaiting }: BgpSessionRow): string {
  // An unnumbered peer is shown by its interface until its address is known.
  if (isWaiting) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
