/** @jsxImportSource hono/jsx */

import type { BfdSessionRow, BgpSessionRow } from "#core/cluster/mod.ts";
import { Mark, type Tone } from "./parts/inline.tsx";
import { now, t, words } from "./reader.ts";

/** The state names of RFC 5880 are the same in both languages, as are the diagnostics. */
const tones: Readonly<Record<BfdSessionRow["state"], Tone>> = {
  AdminDown: "idle",
  Down: "critical",
  Init: "warning",
  Up: "good",
};

/** The BFD session of a BGP peer and its last failure; a dash if there is none. */
export function Bfd({ session }: { session: BgpSessionRow }) {
  const bfd = session.bfdSession;
  if (!bfd) return <span class="muted">{session.bfd ?? "–"}</span>;
  const { state, detectionTimeMs, echoIntervalMs, isMultihop } = bfd;
  const traits = [
    detectionTimeMs === undefined ? [] : t("bfd.detection", { ms: words.number(detectionTimeMs) }),
    isMultihop ? t("bfd.multihop") : [],
    echoIntervalMs === undefined ? [] : t("bfd.echo", { ms: words.number(echoIntervalMs) }),
  ].flat();
  return (
    <>
      <Mark tone={tones[state]} word={state} />
      {traits.length === 0 ? null : <div class="muted">{traits.join(" · ")}</div>}
      <details>
        <summary>{t("bfd.details")}</summary>
        <ul class="muted">
          {sentences(bfd).map((sentence) => (
            <li>{sentence}</li>
          ))}
        </ul>
      </details>
    </>
  );
}

function sentences(bfd: BfdSessionRow): string[] {
  const { lastDown, lastDiscard, diagnostic, remoteDiagnostic, problem, counters } = bfd;
  return [
    problem ?? [],
    t("bfd.peerState", { state: bfd.remoteState, duration: words.duration(now() - bfd.since) }),
    diagnostic === undefined ? [] : t("bfd.diagnostic", { why: diagnostic }),
    remoteDiagnostic === undefined ? [] : t("bfd.remoteDiagnostic", { why: remoteDiagnostic }),
    lastDown && t("bfd.lastDown", { why: lastDown.why, duration: words.duration(now() - lastDown.at) }),
    lastDiscard &&
      t("bfd.lastDiscard", { why: lastDiscard.why, duration: words.duration(now() - lastDiscard.at) }),
    bfd.transmitIntervalMs === undefined ? [] : t("bfd.pace", { ms: words.number(bfd.transmitIntervalMs) }),
    t("bfd.events", { up: words.number(counters.up), down: words.number(counters.down) }),
  ].flatMap((sentence) => sentence ?? []);
}
