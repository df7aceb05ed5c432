/** @jsxImportSource hono/jsx */

import type { BgpSessionRow, Instant } from "#core/cluster/mod.ts";
import { foreignText } from "../../i18n/foreign_text.ts";
import type { Words } from "../../i18n/mod.ts";
import { Mark } from "./mark.tsx";
import { Quoted } from "./quoted.tsx";
import { sessionTone, stateSince } from "./session_state.ts";
import { Age } from "./time.tsx";

const shownMax = 6;

/** Number of sessions in each state, and the last error of those that are not up. */
export function SessionSummary(props: { sessions: BgpSessionRow[]; now: Instant; words: Words }) {
  const { sessions, now, words } = props;
  if (sessions.length === 0) return <p class="muted">{words.t("bgp.none")}</p>;
  const down = sessions.filter((session) => session.state !== "Established");
  return (
    <>
      <p class="counts">
        {countStates(sessions).map(([state, count]) => (
          <span>
            <Mark tone={sessionTone(state)} word={state} /> <span class="number">{words.number(count)}</span>
          </span>
        ))}
      </p>
      {down.length === 0 ? null : (
        <ul class="lines">
          {down.slice(0, shownMax).map((session) => (
            <li>
              <span class="clip" title={`${session.node} → ${session.peer}`}>
                {session.node} → {session.peer}
              </span>
              <Mark tone={sessionTone(session.state)} word={session.state} />
              <span class="number muted">
                <Age at={stateSince(session)} now={now} words={words} />
              </span>
              {session.lastError === undefined ? null : (
                <p class="muted clip" title={foreignText(session.lastError.text)}>
                  <Quoted text={session.lastError.text} />
                </p>
              )}
            </li>
          ))}
        </ul>
      )}
      {down.length > shownMax ? (
        <p class="more">
          <a href="/bgp">{words.t("sessions.more", { count: down.length - shownMax })}</a>
        </p>
      ) : null}
    </>
  );
}

function countStates(sessions: readonly BgpSessionRow[]): [BgpSessionRow["state"], number][] {
  const counts = new Map<BgpSessionRow["state"], number>();
  for (const { state } of sessions) counts.set(state, (counts.get(state) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]);
}
