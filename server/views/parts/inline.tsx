/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import type { Instant } from "#core/cluster/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { foreignText } from "../../i18n/foreign_text.ts";
import { servicePath, speakerPath } from "../paths.ts";
import { now, t, words } from "../reader.ts";
import { Prose } from "./prose.tsx";

/** Severity of a state. Each tone has its own shape and colour, and always a word next to it. */
export type Tone = "good" | "warning" | "critical" | "idle" | "info";

/** A state as a shape and a word, or the object that has the state. */
export function Mark({ tone, word }: { tone: Tone; word: Child }) {
  return (
    <span class="mark" data-tone={tone}>
      <i aria-hidden="true" />
      {word}
    </span>
  );
}

export type Note = [tone: Tone, word: string, text: Child];

/** A line for each note: its mark, and then its text. Nothing if there are none. */
export function MarkedNotes({ notes = [] }: { notes?: readonly Note[] }) {
  if (notes.length === 0) return null;
  return (
    <ul class="calm">
      {notes.map(([tone, word, text]) => (
        <li>
          <Mark tone={tone} word={word} /> {text}
        </li>
      ))}
    </ul>
  );
}

/** One of our texts as a whole sentence. Reasons and remedies lack the full stop, because a terminal continues them. */
export function Sentence({ text }: { text: string }) {
  return <Prose text={/[.!?:]$/.test(text) ? text : `${text}.`} />;
}

/** Original text of a user, a router or another program. */
export function Quoted({ text }: { text: string }) {
  return <bdi class="quoted">{foreignText(text)}</bdi>;
}

/** The same below our own sentence; nothing without a text. */
export function QuotedLine({ text }: { text: string | undefined }) {
  if (text === undefined) return null;
  return (
    <p class="muted">
      <Quoted text={text} />
    </p>
  );
}

/** `namespace/name`, linked to the Service's page. */
export function ServiceLink({ service }: { service: string }) {
  const { namespace, name } = splitServiceKey(service);
  return <a href={servicePath(namespace, name)}>{service}</a>;
}

/** A node's name, linked to its speaker's page. */
export function SpeakerLink({ node }: { node: string }) {
  return <a href={speakerPath(node)}>{node}</a>;
}

/** Time since then; the page's script keeps it current. */
export function Age({ at }: { at: Instant | undefined }) {
  if (at === undefined) return <>–</>;
  const iso = new Date(at).toISOString();
  return (
    <time datetime={iso} title={iso} data-age={String(at)}>
      {words.duration(now() - at)}
    </time>
  );
}

/** The same where no label says what it is. */
export function Ago(props: { at: Instant | undefined }) {
  const [before, after] = t("timeline.ago", { duration: "\n" }).split("\n");
  return (
    <span>
      {before}
      <Age {...props} />
      {after}
    </span>
  );
}

/** Time of day in UTC, for rows of a log; the page's script shows it in the browser's time zone. */
export function Clock({ at }: { at: Instant }) {
  const iso = new Date(at).toISOString();
  return (
    <time datetime={iso} title={iso} data-clock={String(at)}>
      {iso.slice(11, 19)} UTC
    </time>
  );
}
