/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import type { Instant } from "#core/cluster/mod.ts";
import { t } from "../reader.ts";
import { Age, Mark, type Tone } from "./inline.tsx";

export interface EmptyProps {
  title: string;
  hint?: Child;
  command?: string;
  /** If there is one, it is why the list is empty. */
  search?: string;
}

/** Shown for an empty list: what that means and what to do next, with the command. */
export function Empty({ title, hint, command, search }: EmptyProps) {
  if (search) return <Empty title={t("search.nothing", { search })} />;
  return (
    <div class="empty">
      <p class="empty-title">{title}</p>
      {hint && <p>{hint}</p>}
      {command === undefined ? null : <Code text={command} />}
    </div>
  );
}

interface FactProps {
  name: Child;
  kind?: "number" | "address";
  isWide?: boolean;
  children: Child;
}

/** A term and its value, in a `dl`. Nothing if there is no value. */
export function Fact({ name, kind, isWide, children }: FactProps) {
  if (children === undefined) return null;
  return (
    <div class={isWide ? "wide" : undefined}>
      <dt>{name}</dt>
      <dd class={kind}>{children}</dd>
    </div>
  );
}

/** A page's heading, which gets the focus after a navigation. */
export function Heading({ title, children }: { title: string; children?: Child }) {
  return (
    <div class="heading">
      <h1 tabindex={-1}>{title}</h1>
      {children}
    </div>
  );
}

/** The link to the page above this one. */
export function Crumb({ href, label }: { href: string; label: Child }) {
  return (
    <nav class="crumbs" aria-label={t("crumbs.label")}>
      <a href={href}>{label}</a>
    </nav>
  );
}

interface SectionProps {
  /** Unique on the page. */
  name: string;
  title: string;
  hint?: string;
  /** The URL of the whole list, if the section shows a part. */
  all?: string;
  /** Beside the title. */
  aside?: Child;
  id?: string;
  class?: string;
  children: Child;
}

export function Section({ name, title, hint, all, aside, children, ...attributes }: SectionProps) {
  const heading = <h2 id={`${name}-title`}>{title}</h2>;
  const link = all && (
    <a href={all} aria-label={t("overview.allOf", { title })}>
      {t("overview.all")}
    </a>
  );
  return (
    <section {...attributes} aria-labelledby={`${name}-title`}>
      {aside || link ? <div class="title">{[heading, aside, link]}</div> : heading}
      {hint && <p class="muted lead">{hint}</p>}
      {children}
    </section>
  );
}

export function Code({ text }: { text: string }) {
  return (
    <pre>
      <code>{text}</code>
    </pre>
  );
}

export function Lines({ items, kind }: { items: readonly Child[]; kind?: "muted" }) {
  return (
    <>
      {items.map((item) => (
        <div class={kind}>{item}</div>
      ))}
    </>
  );
}

/** A paragraph that begins with a mark. `calm`: it stands for a whole list or section. */
export function MarkLine({ kind, text, ...mark }: { tone: Tone; word: string; text?: Child; kind?: "calm" }) {
  return (
    <p class={kind}>
      <Mark {...mark} />
      {text && [" ", text]}
    </p>
  );
}

/** An item of a list with the class `attention`. */
export function Notice({
  tone,
  since,
  children,
}: {
  tone: "critical" | "info";
  since: Instant;
  children: Child;
}) {
  return (
    <li data-severity={tone === "critical" ? tone : undefined}>
      <Mark tone={tone} word={t(`severity.${tone}`)} />
      <div class="attention-text">{children}</div>
      <span class="number muted">
        <Age at={since} />
      </span>
    </li>
  );
}
