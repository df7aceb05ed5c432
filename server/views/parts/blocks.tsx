/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import { t } from "../reader.ts";
import { Mark, type Tone } from "./inline.tsx";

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
  if (children === undefined || children === false || children === "") return null;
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
  /** Beside the title. */
  aside?: Child;
  /** The section shows only its title until the user opens it, or unless it `isOpen` from the start. */
  isFolded?: boolean;
  isOpen?: boolean;
  id?: string;
  class?: string;
  children: Child;
}

export function Section({
  name,
  title,
  hint,
  aside,
  isFolded,
  isOpen,
  children,
  ...attributes
}: SectionProps) {
  const heading = <h2 id={`${name}-title`}>{title}</h2>;
  const content = [hint && <p class="lead">{hint}</p>, children];
  if (isFolded)
    return (
      <details id={name} class="fold" open={isOpen}>
        <summary>{heading}</summary>
        <div>{content}</div>
      </details>
    );
  return (
    <section {...attributes} aria-labelledby={`${name}-title`}>
      {aside ? <div class="title">{[heading, aside]}</div> : heading}
      {content}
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
