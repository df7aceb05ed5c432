/** @jsxImportSource hono/jsx */

import type { BgpMessageCounts, BgpSessionRow } from "#core/cluster/mod.ts";
import { Fact, Lines } from "./parts/blocks.tsx";
import { Clock, Quoted } from "./parts/inline.tsx";
import { now, t, words } from "./reader.ts";

const names = {
  opens: "OPEN",
  updates: "UPDATE",
  keepalives: "KEEPALIVE",
  notifications: "NOTIFICATION",
  routeRefreshes: "ROUTE-REFRESH",
};
const kinds = Object.keys(names) as (keyof typeof names)[];

/** The negotiated values, the number of messages each way, and the last messages as text, newest first. */
export function SessionDetails({ session }: { session: BgpSessionRow }) {
  const { messages, log = [], capabilities, peerName } = session;
  if (!messages) return null;
  return (
    <details>
      <summary>{t("bgp.messages", { count: total(messages.sent) + total(messages.received) })}</summary>
      <dl class="facts">
        <Fact name={t("bgp.timers")}>{timersText(session)}</Fact>
        <Fact name={t("bgp.flaps")}>{words.number(session.flaps)}</Fact>
        <Fact name={t("bgp.peerName")}>{peerName}</Fact>
        {kinds
          .filter((kind) => messages.sent[kind] + messages.received[kind] > 0)
          .map((kind) => (
            <Fact name={names[kind]}>
              {words.number(messages.sent[kind])} / {words.number(messages.received[kind])}
            </Fact>
          ))}
        {capabilities.length === 0 ? null : (
          <Fact name={t("bgp.capabilities", { count: capabilities.length })} isWide>
            {capabilities.join(", ")}
          </Fact>
        )}
      </dl>
      <ol class="messages">
        {log.toReversed().map(({ at, direction, text, count = 1 }) => (
          <li>
            <span class="muted">
              <Clock at={at} /> {t("timeline.ago", { duration: words.duration(now() - at) })}
            </span>
            <span>{t(direction === "sent" ? "bgp.messageSent" : "bgp.messageReceived")}</span>
            <div>
              <Quoted text={text} />{" "}
              {count > 1 ? <small class="tag">{`× ${words.number(count)}`}</small> : null}
            </div>
          </li>
        ))}
      </ol>
    </details>
  );
}

function timersText({ holdTimeMs, keepaliveTimeMs }: BgpSessionRow): string {
  return [holdTimeMs, keepaliveTimeMs].map((ms) => (ms === undefined ? "–" : ms / 1_000)).join(" / ");
}

/** Counts for each family, if the session carries two. */
export function FamilyCounts({ session }: { session: BgpSessionRow }) {
  const { families = [] } = session;
  if (families.length < 2) return null;
  const lines = families.map(
    ({ family, sent, received }) =>
      `${family === "ipv4" ? "IPv4" : "IPv6"} ${words.number(sent)} / ${words.number(received)}`,
  );
  return <Lines items={lines} kind="muted" />;
}

function total(counts: BgpMessageCounts): number {
  return kinds.reduce((sum, kind) => sum + counts[kind], 0);
}
