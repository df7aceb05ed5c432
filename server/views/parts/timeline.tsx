/** @jsxImportSource hono/jsx */

import type { Availability, HistoryRow, HistorySubject } from "#core/report/mod.ts";
import { roundedLength } from "../../incident_text.ts";
import { AvailabilityStrip, PastCaption } from "../chart/past_strip.tsx";
import { historyPath, incidentsPath, peerPath, poolPath, safeModePath, speakerPath } from "../paths.ts";
import { t, words } from "../reader.ts";
import { Section } from "./blocks.tsx";
import { Folded } from "./folded.tsx";
import { EditDetails } from "./history_edit.tsx";
import { Ago, Clock, Mark, Quoted, QuotedLine, Sentence, ServiceLink, type Tone } from "./inline.tsx";
import { Prose } from "./prose.tsx";

/** Red is for what is down now. */
const tones: Partial<Record<HistoryRow["kind"], Tone>> = {
  down: "warning",
  "partly-down": "warning",
  lost: "warning",
  conflict: "warning",
  "session-down": "warning",
  "speaker-silent": "warning",
  allocated: "good",
  started: "good",
  returned: "good",
  "session-up": "good",
  "speaker-back": "good",
  moved: "info",
  withdrawn: "warning",
  released: "warning",
  drained: "info",
  "safe-mode-entered": "warning",
};

interface TimelineProps {
  rows: readonly HistoryRow[];
  /** Without a subject, the entries are those of the whole cluster. */
  subject?: HistorySubject;
  availability?: Availability;
  isUnchecked?: boolean;
}

/** The section with the recent past of a subject: when it was down, and its last entries. */
export function Timeline({ rows, subject, availability, isUnchecked }: TimelineProps) {
  if (rows.length === 0 && !availability) return null;
  const service = subject?.is === "service" ? subject.name : undefined;
  const links = (
    <span class="subjects">
      {availability && <a href={incidentsPath({ service })}>{t("nav.incidents")}</a>}
      <a href={historyPath(subject?.is === "node" ? { node: subject.name } : { search: service })}>
        {t("nav.history")}
      </a>
    </span>
  );
  return (
    <Section name="timeline" id="timeline" title={t("nav.past")} aside={links}>
      <div class="timeline">
        {availability && (
          <figure>
            <PastCaption
              availability={availability}
              isUnchecked={isUnchecked}
              hasShare={service !== undefined}
            />
            <AvailabilityStrip availability={availability} isUnchecked={isUnchecked} />
          </figure>
        )}
        {rows.length > 0 && <HistoryList rows={rows} />}
      </div>
    </Section>
  );
}

/** The entries in the given order. */
export function HistoryList({ rows }: { rows: readonly HistoryRow[] }) {
  if (rows.length === 0) return <p class="calm">{t("history.none")}</p>;
  return (
    <ol class="history">
      {rows.map((row) => (
        <li data-tone={tones[row.kind] ?? "idle"}>
          <span class="when number">
            <Clock at={row.at} />
            <Ago at={row.at} />
          </span>
          <Mark tone={tones[row.kind] ?? "idle"} word={t(`history.kind.${row.kind}`)} />
          <div>
            <Subjects row={row} />
            <Cause row={row} />
            {row.edit === undefined ? null : <EditDetails row={row} edit={row.edit} />}
            <Outages row={row} />
          </div>
          <span class="length number muted">{lengthText(row)}</span>
        </li>
      ))}
    </ol>
  );
}

/** What an entry's duration means. For the other kinds it is how long the change took. */
const lengthTexts: Partial<Record<HistoryRow["kind"], "history.lasted" | "history.backAfter">> = {
  down: "history.lasted",
  "partly-down": "history.lasted",
  unobserved: "history.lasted",
  "speaker-silent": "history.lasted",
  returned: "history.backAfter",
  "session-up": "history.backAfter",
  "speaker-back": "history.backAfter",
};

function lengthText({ kind, tookMs }: HistoryRow): string | undefined {
  if (tookMs === undefined) return undefined;
  const length = tookMs < 10_000 ? words.elapsed(tookMs) : roundedLength(tookMs, words);
  return t(lengthTexts[kind] ?? "history.took", { length });
}

/** Subjects shown per entry. */
const subjectsShownMax = 4;

function Subjects({ row }: { row: HistoryRow }) {
  const { kind, count, from, to, subjects } = row;
  const isMove = from !== undefined || to !== undefined;
  // A session's name and a move already contain the node.
  const isNodeShown = isMove || subjects.some(({ is }) => is === "peer");
  const shown = subjects.filter(({ is }) => is !== "pool" && !(is === "node" && isNodeShown));
  const move = isMove ? <FromTo row={row} /> : null;
  if (count <= 1) {
    return (
      <>
        <SubjectLinks subjects={shown.slice(0, subjectsShownMax)} /> {move}
      </>
    );
  }
  const isOfServices = kind === "allocated" || kind === "released";
  const isOutage = kind === "down" || kind === "partly-down";
  const hidden =
    count - shown.filter(({ is }) => is === (isOfServices || isOutage ? "service" : "address")).length;
  return (
    <details>
      <summary>
        <strong>
          {t(isOfServices ? `history.${kind}` : isOutage ? "history.services" : "history.addresses", {
            count,
          })}
        </strong>{" "}
        {move}
      </summary>
      <SubjectLinks subjects={shown} />{" "}
      {hidden > 0 ? <span class="muted">{t("policies.more", { count: hidden })}</span> : null}{" "}
      {isOfServices ? (
        <a href={historyPath({ group: row.kind, day: new Date(row.at).toISOString().slice(0, 10) })}>
          {t("history.each")}
        </a>
      ) : null}
    </details>
  );
}

function FromTo({ row: { from, to, protocol } }: { row: HistoryRow }) {
  const nobody = t("announcer.nobody");
  // Each node has a route of its own.
  if (protocol === "bgp" && to === undefined) return <span>{from}</span>;
  // The first announcement has no previous node, and one that returns has the same.
  if (from === undefined || from === to?.join()) return <span>{to?.join(", ")}</span>;
  return (
    <span>
      {from} <span aria-hidden="true">→</span>
      <span class="visually-hidden">{t("moves.to")}</span> {to?.join(", ") ?? nobody}
    </span>
  );
}

function SubjectLinks({ subjects }: { subjects: readonly HistorySubject[] }) {
  return (
    <span class="subjects">
      {subjects.map((subject) => (
        <SubjectLink subject={subject} />
      ))}
    </span>
  );
}

function SubjectLink({ subject: { is, name } }: { subject: HistorySubject }) {
  const [first = "", second = ""] = name.split("/");
  if (is === "service") return <ServiceLink service={name} />;
  if (is === "node") return <a href={speakerPath(name)}>{name}</a>;
  if (is === "address") {
    return (
      <a class="address" href={`/search?q=${encodeURIComponent(name.replace(/\/(32|128)$/, ""))}`}>
        {name}
      </a>
    );
  }
  if (is === "peer") return <a href={peerPath(second)}>{`${first} → ${second}`}</a>;
  if (first === "IPAddressPool") return <a href={poolPath(second)}>{name}</a>;
  return <a href={first === "ConfigMap" ? safeModePath : "/configuration"}>{name}</a>;
}

function Cause({ row: { why, text, user, manager } }: { row: HistoryRow }) {
  if ((why ?? text ?? user ?? manager) === undefined) return null;
  const isToolNamed = manager !== undefined && (user === undefined || manager !== "metallb-console");
  const author = [user && t("history.by", { user }), isToolNamed && t("history.with", { manager })];
  return (
    <>
      <p>
        {why && <Sentence text={words.headline(why)} />}
        {text === undefined || why ? null : <Quoted text={text} />}
        <Prose text={author.filter(Boolean).join(" ")} />
      </p>
      <Folded details={why ? words.details(why) : []} />
      {why && text !== undefined && <Folded details={[<Quoted text={text} />]} title={t("bgp.ownWords")} />}
    </>
  );
}

function Outages({ row: { outages } }: { row: HistoryRow }) {
  if (outages === undefined) return null;
  return (
    <div class="outages">
      <strong>{t("history.followed")}</strong>
      <ul>
        {outages.map(({ kind, at, count, subjects, why, text }) => (
          <li>
            <Clock at={at} /> <Mark tone="warning" word={t(`history.kind.${kind}`)} />{" "}
            {t(kind === "session-down" ? "history.sessions" : "history.services", { count })}{" "}
            <SubjectLinks subjects={subjects} />
            {why === undefined ? (
              <QuotedLine text={text} />
            ) : (
              <p>
                <Sentence text={words.cause(why)} />
              </p>
            )}
          </li>
        ))}
      </ul>
    </div>
  );
}
