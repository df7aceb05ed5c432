/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";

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

/** A line for each note: its mark, and then its text. Nothing if there are none. */
export function MarkedNotes({ notes }: { notes: readonly [tone: Tone, word: string, text: Child][] }) {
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
